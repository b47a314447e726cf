// What becomes of a promise that breaks although `expect` does not list it.

#include <gmock/gmock.h>

#include "tests/cli/story_folder.h"

namespace redeliver::cli {
namespace unlisted_promises_test {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

using UnlistedPromises = StoryFolder;

TEST_F(UnlistedPromises, MustHoldIfThePipelineDeclaresThem) {
    write("stories/twice.json", charge_story("twice", "fresh"));
    for (const std::string start :
         {R"(run stories --set faults.pinned=[{"before":"ack","in":"billing","crash":{}}])",
          "explore stories --only crash", "explore stories/twice.json --only crash"}) {
        const std::string line = start + R"( --set expect.holds=["card_at_least_once"])";
        const Finished unlisted = command(line);
        EXPECT_EQ(unlisted.exit_code, 1) << start << unlisted.err;
        EXPECT_THAT(unlisted.out, HasSubstr("card_exactly_once"));
        const Finished listed = command(line + R"( --set expect.breaks=["card_exactly_once"])");
        EXPECT_EQ(listed.exit_code, 0) << start << listed.out;
    }
}

TEST_F(UnlistedPromises, OfABuiltInSystemAreListedOnlyWithVerbose) {
    const std::string explore = "explore four-promises --only crash --trials 20";
    EXPECT_THAT(command(explore).out, Not(HasSubstr("also broke")));
    EXPECT_THAT(on_one_line(command(explore + " --verbose --no-hints").out),
                ContainsRegex("also broke [a-z_, ]*work_is_executed_once"));
}

}  // namespace unlisted_promises_test
}  // namespace redeliver::cli

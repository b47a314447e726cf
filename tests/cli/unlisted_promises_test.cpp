// What the output says about a promise that breaks although the story does not require it.

#include <gmock/gmock.h>

#include "tests/cli/story_folder.h"

namespace redeliver::cli {
namespace unlisted_promises_test {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

using UnlistedPromises = StoryFolder;

TEST_F(UnlistedPromises, GetALineOfTheirOwnIfThePipelineDeclaresThem) {
    write("stories/twice.json", charge_story("twice", "fresh"));
    const std::string expect = R"( --set expect.holds=["card_at_least_once"])";
    for (const std::string start :
         {R"(run stories --set faults.pinned=[{"before":"ack","in":"billing","crash":{}}])",
          "explore stories --only crash", "explore stories/twice.json --only crash"}) {
        const Finished finished = command(start + expect);
        EXPECT_EQ(finished.exit_code, 0) << start << finished.err;
        EXPECT_THAT(on_one_line(finished.out),
                    AllOf(ContainsRegex("card_exactly_once broke in [0-9]+ of [0-9]+ trials: the "
                                        "pipeline declares it"),
                          Not(HasSubstr("not required, but broke"))));
    }
}

TEST_F(UnlistedPromises, AreInTheSummaryForCi) {
    write("stories/twice.json", charge_story("twice", "fresh"));
    command(R"(run stories --out out --set expect.holds=["card_at_least_once"])"
            R"( --set faults.pinned=[{"before":"ack","in":"billing","crash":{}}])");
    EXPECT_THAT(text("out/summary.md"), HasSubstr("the pipeline declares it"));
}

TEST_F(UnlistedPromises, OfABuiltInSystemAreListedOnlyWithVerbose) {
    const std::string explore = "explore four-promises --only crash --trials 20";
    EXPECT_THAT(command(explore).out,
                AllOf(Not(HasSubstr("also broke")), Not(HasSubstr("declares it"))));
    EXPECT_THAT(on_one_line(command(explore + " --verbose --no-hints").out),
                ContainsRegex("also broke [a-z_, ]*work_is_executed_once"));
}

}  // namespace unlisted_promises_test
}  // namespace redeliver::cli

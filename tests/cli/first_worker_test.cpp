// `redeliver test` from start to end: a right worker passes, and a wrong one is found and replayed.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/workers_fixture.h"

namespace redeliver::cli {
namespace first_worker_test {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

using FirstWorker = WorkersTest;

TEST_F(FirstWorker, FindsNothingWrongWithRightWorkers) {
    const Finished finished = test("none", {"--without", "outage", "--verbose"});
    EXPECT_EQ(finished.exit_code, 0) << finished.err;
    EXPECT_THAT(finished.out, AllOf(HasSubstr("5 steps, 3 effects"), HasSubstr("42 of 42 tried"),
                                    Not(HasSubstr("undecided")), Not(HasSubstr(" broke ")),
                                    HasSubstr("kinds   killed before, killed after,"),
                                    HasSubstr("passed  XREADGROUP, ")));
}

TEST_F(FirstWorker, WritesACaseThatShowsTheFindingAgain) {
    const Finished found = test("no_unique_key", {"--only", "killed-before"});
    EXPECT_EQ(found.exit_code, 1) << found.err;
    EXPECT_THAT(found.out, AllOf(HasSubstr("damage     o-1 is processed again"),
                                 HasSubstr("It must be safe to repeat the work.\n"),
                                 HasSubstr("killed before XACK"), HasSubstr("5 of 5 times"),
                                 HasSubstr("broke   XACK, 3 of 3 trials: killed before\n"),
                                 HasSubstr("redeliver test --case out/twice-o-1.json -- python3")));

    const Finished again = test("no_unique_key", {"--case", "out/twice-o-1.json"});
    EXPECT_EQ(again.exit_code, 1) << again.err;
    EXPECT_THAT(again.out, HasSubstr("TWICE"));
    const Finished repaired = test("none", {"--case", "out/twice-o-1.json"});
    EXPECT_EQ(repaired.exit_code, 0) << repaired.err;

    // What is typed goes before what the case says.
    const Finished renamed =
        test("none", {"--case", "out/twice-o-1.json", "--message", "order=p-{n}"});
    EXPECT_EQ(renamed.exit_code, 0) << renamed.err;
    EXPECT_THAT(renamed.out, HasSubstr("producer  p-"));
    const Finished refused = test("none", {"--case", "out/twice-o-1.json", "--json"});
    EXPECT_EQ(refused.exit_code, 64);
    EXPECT_THAT(refused.err, AllOf(HasSubstr("--case"), HasSubstr("--json")));
}

}  // namespace first_worker_test
}  // namespace redeliver::cli

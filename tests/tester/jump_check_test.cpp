// Which limit on jumps follows from what an idle application does.

#include "tester/trial/decide/jump_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace redeliver::tester {
namespace jump_check_test {

using namespace std::chrono_literals;

/// Watches an application that exits after jumps of `harmful` or more. Returns the number of
/// watches.
int watch(JumpCheck& check, Milliseconds harmful) {
    for (int watches = 1;; ++watches) {
        Symptoms seen = {{"line", {"web prints 'ready'", false}}};
        if (check.limit().value_or(1h) >= harmful) seen["exit"] = {"a process of web exits", true};
        if (!check.needs_new_watch(seen, true)) return watches;
    }
}

TEST(JumpCheck, ChoosesTheLongestJumpsThatProvokeNothing) {
    struct Row {
        Milliseconds harmful;
        int watches;
        std::optional<Milliseconds> limit;
    };
    for (const Row& row : {Row{2h, 1, {}}, Row{30s, 2, 10s}, Row{2s, 3, 1s}, Row{0s, 3, {}}}) {
        SCOPED_TRACE(row.harmful.count());
        JumpCheck check;
        EXPECT_EQ(watch(check, row.harmful), row.watches);
        EXPECT_TRUE(check.is_done());
        EXPECT_EQ(check.limit(), row.limit);
        EXPECT_EQ(check.note().contains("a process of web exits"), row.limit.has_value());
    }
}

TEST(JumpCheck, KeepsTheModerateLimitIfOnlyAnInnocentSymptomRemains) {
    const Symptoms innocent = {{"line", {"cron prints 'tick'", true}}};
    Symptoms both = innocent;
    both["exit"] = {"a process of web exits", true};
    JumpCheck check;
    EXPECT_TRUE(check.needs_new_watch(both, true));
    EXPECT_FALSE(check.needs_new_watch(innocent, false));
    EXPECT_TRUE(check.needs_new_watch(innocent, true));
    EXPECT_FALSE(check.needs_new_watch(innocent, false));
    EXPECT_EQ(check.limit(), 10s);
    EXPECT_NE(check.note().find("a process of web exits"), std::string::npos);
}

TEST(JumpCheck, EndsAWatchOnceItHasShownEverySuspect) {
    const Symptoms seen = {{"line", {"cron prints 'tick'", true}}};
    JumpCheck check;
    EXPECT_TRUE(check.needs_new_watch(seen, true));
    EXPECT_FALSE(check.needs_new_watch({}, false));
    EXPECT_TRUE(check.needs_new_watch(seen, false));
    EXPECT_EQ(check.limit(), 1s);
    EXPECT_FALSE(check.needs_new_watch(seen, false));
    EXPECT_EQ(check.limit(), std::nullopt);
}

}  // namespace jump_check_test
}  // namespace redeliver::tester

#include "reports/campaign/catalogue_screen.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"

namespace redeliver::reports {
namespace catalogue_screen_test {

using testing::ContainsRegex;

TEST(CatalogueScreen, ShowsAHeadlinePromiseThatBrokeAndNoneThatDidNotRun) {
    scenarios::Scenario story = scenarios::find_story("crash-before-xack").value();
    apply_setting(story, "worker.deduplicate=none");
    apply_setting(story, "database.unique_reply=absent");
    const std::vector results = {run_story(story, {.seeds = 2})};

    const std::string text = headline_promises(results, {.width = 40});
    EXPECT_THAT(text, ContainsRegex("exactly one reply +crash-before-xack +FAIL: broke 2/2\n"));
    EXPECT_THAT(text, testing::Not(testing::HasSubstr("Poison")));
    EXPECT_THAT(system_line("chat", results, {}), ContainsRegex("^chat +1 +1 +2 +1 FAIL\n"));
}

}  // namespace catalogue_screen_test
}  // namespace redeliver::reports

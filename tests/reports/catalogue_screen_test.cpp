#include "reports/campaign/catalogue_screen.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "explore/search/enumeration.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"

namespace redeliver::reports {
namespace catalogue_screen_test {

using testing::ContainsRegex;

TEST(CatalogueScreen, ShowsAHeadlinePromiseThatOnlyAnotherCrashBreaks) {
    scenarios::Scenario story = scenarios::find_story(headline_story).value();
    apply_setting(story, "republisher.republish=never");
    story.faults.pinned.pop_back();
    const auto strategy = explore::enumerate(story, {.variants = {scenarios::FaultVariant::crash}});
    const std::string text =
        headline_promises(story, explore::run_story(story, {.seeds = 2}),
                          explore::explore(story, *strategy, {}), {.width = 40});
    EXPECT_THAT(text,
                ContainsRegex("No accepted run is lost +held 2/2 +FAIL: broke [0-9]+/[0-9]+\n"));
    EXPECT_THAT(text, ContainsRegex("consumer group +broke 2/2 +broke [0-9]+/[0-9]+\n"));
}

TEST(CatalogueScreen, CountsTheStoriesOfASystemThatFail) {
    scenarios::Scenario story = scenarios::find_story(headline_story).value();
    apply_setting(story, "database.unique_reply=absent");
    const std::vector results = {explore::run_story(story, {.seeds = 2})};
    EXPECT_THAT(system_line("chat", results, {}), ContainsRegex("^chat +1 +1 +2 +1 FAIL\n"));
}

}  // namespace catalogue_screen_test
}  // namespace redeliver::reports

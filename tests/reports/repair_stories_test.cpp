#include "reports/trial/repair_stories.h"

#include <gtest/gtest.h>

#include "explore/search/campaign.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/catalog/repair_crashes.h"

namespace redeliver::reports {
namespace repair_stories_test {

explore::PromiseResult in_three_seeds(const scenarios::Scenario& story, std::string_view promise) {
    for (const explore::PromiseResult& each : explore::run_story(story, {.seeds = 3}).promises)
        if (each.name == promise) return each;
    return {};
}

TEST(RepairStories, KeepThePromiseThatTheirHeadlineStoryBreaks) {
    for (const RepairStory& each : repair_stories()) {
        SCOPED_TRACE(each.name);
        const scenarios::Scenario broken = scenarios::find_story(each.broken_story).value();
        scenarios::Scenario repair = scenarios::find_story(each.name).value();
        if (repair.kind == broken.kind) {
            repair.workload = broken.workload;
            repair.faults = broken.faults;
        }
        EXPECT_EQ(in_three_seeds(broken, each.broken_promise).violated, 3U);
        EXPECT_EQ(in_three_seeds(repair, each.keeps).held, 3U);
        // So a run of the catalogue checks it in all seeds.
        EXPECT_EQ(explore::expected_of(repair, each.keeps), explore::Expected::holds);
    }
}

// tests/advice/repair_crashes.py checks what the results say.
TEST(RepairStories, EachHasAResultForACrashAtEveryStep) {
    for (const RepairStory& each : repair_stories())
        EXPECT_TRUE(scenarios::crash_result_of(each.name)) << each.name;
    for (const scenarios::Scenario& story : scenarios::all_stories())
        EXPECT_TRUE(!story.repaired_by || scenarios::crash_result_of(story.repaired_by->scenario))
            << story.name;
}

}  // namespace repair_stories_test
}  // namespace redeliver::reports

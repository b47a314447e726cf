#include "reports/trace/effects.h"

#include <gmock/gmock.h>

namespace redeliver::reports {
namespace effects_test {

using testing::ElementsAre;

/// The steps of one sample trace that count as effects under these promises.
std::vector<std::string> effects_under(const std::vector<std::string>& promises) {
    Trace trace;
    for (const std::string& name : promises) trace.promises.emplace_back().name = name;
    for (const auto& [what, how] : {std::pair{"row in sagas", "status=open"},
                                    {"changed row in sagas", "status=done"},
                                    {"changed row in stock", "key=1 version=1 counter=2"},
                                    {"row in orders", ""}}) {
        TraceStep& step = trace.steps.emplace_back();
        step.kind = "RowChanged";
        step.what = what;
        step.how = how;
    }
    derive_effects(trace);
    std::vector<std::string> effects;
    for (const TraceStep& step : trace.steps)
        if (step.meaning == "effect") effects.push_back(step.what);
    return effects;
}

TEST(Effects, IncludeTheUpdatesOfAKeyedRow) {
    EXPECT_THAT(effects_under({"stock_exactly_once"}), ElementsAre("changed row in stock"));
    EXPECT_THAT(effects_under({"stock_newest_wins"}), ElementsAre("changed row in stock"));
}

TEST(Effects, LeaveOutTheStatusChangesOfARowOfTheMessage) {
    EXPECT_THAT(effects_under({"sagas_ends_as"}), ElementsAre("row in sagas"));
}

TEST(Effects, FollowAPromiseThatCountsThemBeforeAnyOther) {
    EXPECT_THAT(effects_under({"stock_never_negative", "orders_at_most_once"}),
                ElementsAre("row in orders"));
}

}  // namespace effects_test
}  // namespace redeliver::reports

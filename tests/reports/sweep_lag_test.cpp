// What the plots of a sweep show after the last change of the lag.

#include "reports/campaign/sweep_lag.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace redeliver::reports {
namespace sweep_lag_test {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;

/// A trial whose lag is 40 from the start, and `last` from `change` on.
explore::Measurement trial_with_lag(sim::Duration change, std::uint64_t last) {
    properties::LagMeter meter;
    meter.on_new_message(sim::at(0s));
    meter.set(sim::at(0s), 40);
    meter.set(sim::at(change), last);
    explore::Measurement measured;
    measured.seeds = 1;
    measured.strain.add(meter);
    return measured;
}

TEST(SweepLag, GoesOnWhereLagIsLeftAndIsUnknownWhereATrialWasCutShort) {
    scenarios::Scenario story;
    story.name = "busy";
    story.story = "Busy.";
    const explore::Grid grid(story, {explore::parse_axis("story=<x>,b,c")});
    Swept swept{.grid = grid,
                .seeds = {},
                .table = {trial_with_lag(59s, 0), trial_with_lag(14s, 5), trial_with_lag(14s, 5)},
                .program = "",
                .story = ""};
    swept.table[2].cut_short = 1;
    const LagPlot plot = lag_plot(swept);
    EXPECT_THAT(lag_text(swept, plot, {.charset = Charset::ascii, .width = 42}),
                testing::EndsWith("story  0s               60s  peak  drain\n"
                                  "  <x>  ####################    40    59s\n"
                                  "    b  #####_______________    40  never\n"
                                  "    c  #####???????????????    40      ?\n"));
    EXPECT_THAT(lag_csv(swept), HasSubstr(R"("b","14.016","5")"));
    EXPECT_THAT(lag_csv(swept), Not(HasSubstr(R"("c","14.016")")));
    EXPECT_THAT(lag_picture(swept, plot),
                testing::AllOf(HasSubstr(">&lt;x&gt;</text>"), Not(HasSubstr("<x>"))));
}

}  // namespace sweep_lag_test
}  // namespace redeliver::reports

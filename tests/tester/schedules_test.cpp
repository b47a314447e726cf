#include <gmock/gmock.h>

#include "tester/verdict/schedules/schedule_check.h"

namespace redeliver::tester {
namespace {

using namespace std::chrono_literals;

/// Trials without a request, written by hand.
class Schedules : public testing::Test {
protected:
    static TrialWrites lasting(Milliseconds length) {
        const TimeOfDay start(1'800'000'000s);
        return {.began = start, .ended = start + length, .host = "box"};
    }

    static void call(TrialWrites& trial, const std::string& place, Milliseconds at, Row cells) {
        trial.writes.push_back({.kind = Write::Kind::call,
                                .place = place,
                                .after = std::move(cells),
                                .clock = trial.began + at});
    }

    /// Each call also has an invoice number of its own.
    static void hourly(TrialWrites& trial, Milliseconds first, Row cells = {},
                       const std::string& place = "POST /charges") {
        for (Milliseconds at = first; at < length_of(trial); at += 1h) {
            cells["invoice"] = std::to_string(trial.writes.size());
            call(trial, place, at, cells);
        }
    }

    std::vector<std::string> damage() {
        const AllSeries recurring = recurring_work_in(watch, {});
        result = check_schedule({recurring, {}, answers}, trial);
        std::vector<std::string> sentences;
        sentences.reserve(result.differences.size());
        for (const TableDifference& each : result.differences) sentences.push_back(each.sentence);
        return sentences;
    }

    /// The baseline charges Ann and Bob at ten past each hour.
    bool excuses_missing_charges(std::size_t count) {
        TrialWrites baseline = lasting(length_of(trial));
        for (const char* const name : {"ann", "bob"}) hourly(baseline, 10min, {{"customer", name}});
        const AllSeries recurring = recurring_work_in(baseline, {});
        result.differences = {
            {.table = "POST /charges", .details = std::vector<RowDifference>(count)}};
        excuse_skipped_runs({recurring, {}, answers}, baseline, trial, result);
        return result.differences.empty();
    }

    TrialWrites watch = lasting(121min);
    TrialWrites trial = lasting(196min);
    UserAnswers answers;
    Comparison result;
};

TEST_F(Schedules, FindThePeriodOfARunThatTakesSeconds) {
    for (int customer = 0; customer < 3; ++customer)
        hourly(watch, 10min + customer * 5s, {{"customer", std::to_string(customer)}});
    call(watch, "POST /once", 20min, {});
    const AllSeries recurring = recurring_work_in(watch, {});
    ASSERT_EQ(recurring.size(), 1U);
    EXPECT_EQ(recurring.front().period, 1h);
    EXPECT_EQ(recurring.front().runs.front().count, 3U);
}

TEST_F(Schedules, ThatRunTwiceAreFoundAtAnyDistance) {
    hourly(watch, 10min);
    for (const Milliseconds second : {10min, 40min, 59min}) {
        trial.writes.clear();
        hourly(trial, 10min);
        hourly(trial, second);
        EXPECT_THAT(damage(), testing::ElementsAre(testing::HasSubstr("due every hour comes")));
    }
}

TEST_F(Schedules, MayCatchUpOnceAtTheStart) {
    hourly(watch, 10min);
    call(trial, "POST /charges", 0s, {{"invoice", "99"}});
    hourly(trial, 10min);
    EXPECT_THAT(damage(), testing::IsEmpty());
}

TEST_F(Schedules, ThatOnlyRunAtTheStartHaveStopped) {
    hourly(watch, 10min);
    call(trial, "POST /charges", 0s, {{"invoice", "99"}});
    EXPECT_THAT(damage(), testing::ElementsAre(testing::HasSubstr("no longer comes")));
}

TEST_F(Schedules, ThatNameTheirProcessOrHostAreNoRepeats) {
    hourly(watch, 10min, {{"from", "pid 12"}});
    hourly(watch, 10min, {{"from", "box"}});
    for (const char* const from : {"pid 13", "pid 14", "box", "box"})
        hourly(trial, 10min, {{"from", from}});
    EXPECT_THAT(damage(), testing::IsEmpty());
    EXPECT_THAT(result.assumptions, testing::IsEmpty());
}

TEST_F(Schedules, WithTheNameOfAHeartbeatAreAQuestionUntilTheAnswerIsNo) {
    for (TrialWrites* const each : {&watch, &trial, &trial}) hourly(*each, 10min, {}, "POST /ping");
    EXPECT_THAT(damage(), testing::IsEmpty());
    ASSERT_EQ(result.assumptions.size(), 1U);
    answers[result.assumptions.begin()->claim] = false;
    EXPECT_EQ(damage().size(), 1U);
}

TEST_F(Schedules, MaySkipAWholeRun) {
    for (const char* const name : {"ann", "bob"}) hourly(trial, 70min, {{"customer", name}});
    EXPECT_TRUE(excuses_missing_charges(2));
}

TEST_F(Schedules, MayCatchUpOnALateRunButNotRepeatOne) {
    for (const Milliseconds extra : {65min, 75min}) {
        trial.writes.clear();
        for (const char* const name : {"ann", "bob"}) {
            if (extra > 70min)
                call(trial, "POST /charges", 10min, {{"customer", name}, {"invoice", "0"}});
            hourly(trial, 70min, {{"customer", name}});
            call(trial, "POST /charges", extra, {{"customer", name}, {"invoice", "99"}});
        }
        EXPECT_EQ(excuses_missing_charges(0), extra < 70min);
    }
}

TEST_F(Schedules, MayNotSkipHalfARun) {
    hourly(trial, 10min, {{"customer", "ann"}});
    hourly(trial, 70min, {{"customer", "bob"}});
    EXPECT_FALSE(excuses_missing_charges(1));
}

TEST_F(Schedules, MayNotSkipAllLaterRuns) {
    for (const char* const name : {"ann", "bob"})
        call(trial, "POST /charges", 10min, {{"customer", name}, {"invoice", "1"}});
    EXPECT_FALSE(excuses_missing_charges(6));
}

}  // namespace
}  // namespace redeliver::tester

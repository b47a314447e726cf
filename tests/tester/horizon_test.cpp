// How trials of an application shorten and share their horizons.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/tester/scripted_job.h"

namespace redeliver::tester {
namespace horizon_test {

using namespace std::chrono_literals;
using recorded::ScriptedJob;
using testing::ElementsAre;
using testing::IsEmpty;

const PlannedFault api_killed = ScriptedJob::fault_in("api", Fault::killed_before);
const PlannedFault api_error = ScriptedJob::fault_in("api", Fault::request_lost);
const PlannedFault api_reply_lost = ScriptedJob::fault_in("api", Fault::answer_lost);

Record with_fault_fired() {
    Record record = recorded::record_of({});
    record.events = {{.kind = Event::Kind::other_fault}};
    return record;
}

void add_step(Record& record, const std::string& command) {
    record.steps.push_back({command, 1});
    record.traits[record.steps.back()] = {};
    record.events.push_back({.what = command});
}

/// Its requests write nothing, so that a trial has the baseline's data at once.
struct QuietJob : testing::Test {
    QuietJob() {
        it.writes = {};
        it.add_baselines();
        it.facts.profile.learn_timers(count_timers(it.pool));
    }

    /// The policy of a trial's last jump, if it asks so often.
    JumpPolicy policy_of(const TrialPlan& plan, int jumps = 1) {
        JumpPolicy last = JumpPolicy::by_plan;
        it.horizon.run(plan, [&](const TrialPlan&, WriteRecorder*, const auto& choose) {
            Record record = with_fault_fired();
            for (int i = 0; i < jumps && last != JumpPolicy::end_trial; ++i) last = choose(record);
            return record;
        });
        return last;
    }
    TrialId store_trial_that_needs_wait() {
        it.shared_wait.set_omission({.processes = {{it.worker("api").client, "api"}}});
        return it.shared_wait.store({{.plan = {.fault = api_error}}, it.next_record({})}).id;
    }
    bool lacks_horizon(TrialId trial) const {
        return it.job.evidence->ask([&](const Verdicts& all) { return all.lacks_horizon(trial); });
    }

    ScriptedJob it;
};
using HorizonTest = QuietJob;
using SharedWaitTest = QuietJob;
using TrialProgressTest = QuietJob;

TEST(WaitHistory, KeepsTheShortestTimeInEachState) {
    WaitHistory history;
    history.note_time_in("pending", 60s);
    history.note_time_in("pending", timing::far_future);
    EXPECT_EQ(history.shortest_time_in("pending"), 60s);
    EXPECT_EQ(history.shortest_time_in("paid"), 0s);
    EXPECT_THROW(history.note_time_in("", 1s), sim::HarnessError);
}

TEST(WaitHistory, SharesPollsInVainOnlyBetweenLikeFaultsOfOneService) {
    WaitHistory history;
    history.note_polls_in_vain_after(api_error);
    EXPECT_TRUE(history.has_polled_in_vain_after(api_reply_lost));
    EXPECT_FALSE(history.has_polled_in_vain_after(api_killed));
    EXPECT_FALSE(
        history.has_polled_in_vain_after(ScriptedJob::fault_in("mailer", Fault::request_lost)));
}

TEST(WaitHistory, TellsAnErrorBeforeTheEffectFromOneAfterIt) {
    WaitHistory history;
    history.note_rounds_after(api_error);
    EXPECT_TRUE(history.has_had_rounds_after(ScriptedJob::fault_in("api", Fault::short_outage)));
    EXPECT_FALSE(history.has_had_rounds_after(api_reply_lost));
}

TEST(WaitHistory, ExpectsAServiceToExitAgain) {
    WaitHistory history;
    EXPECT_TRUE(history.may_end(api_killed, "api"));
    EXPECT_FALSE(history.may_end(api_error, "worker"));
    history.note_exit(api_reply_lost, "worker");
    EXPECT_TRUE(history.may_end(api_error, "worker"));
}

TEST_F(HorizonTest, GivesLongJumpsOnlyToTheSecondTrialInAState) {
    EXPECT_EQ(policy_of({.fault = api_error}), JumpPolicy::fewer_jumps);
    EXPECT_EQ(policy_of({.fault = api_reply_lost}), JumpPolicy::long_jumps);
    EXPECT_EQ(policy_of({.fault = api_killed}), JumpPolicy::fewer_jumps);
}

TEST_F(HorizonTest, EndsATrialWhoseJumpsStayShortAndLeavesItToTheSharedWait) {
    policy_of({.fault = api_error});
    EXPECT_EQ(policy_of({.fault = api_error}, 30), JumpPolicy::end_trial);
    const Observation& trial = it.shared_wait.store({{}, it.next_record({})});
    EXPECT_TRUE(trial.is_cut_short);
    EXPECT_TRUE(trial.needs_shared_wait);
}

TEST_F(HorizonTest, EndsAProbeWithItsWorkUnlessRequestsNeedAPause) {
    EXPECT_EQ(policy_of({.is_probe = true}), JumpPolicy::end_trial);
    it.facts.profile.jumps_of_pause = 20;
    EXPECT_EQ(policy_of({.is_probe = true}, 10), JumpPolicy::long_jumps);
    EXPECT_EQ(policy_of({.is_probe = true}, 30), JumpPolicy::end_trial);
}

TEST_F(HorizonTest, ShortensNoConfirmationAndNoFirstBaseline) {
    EXPECT_TRUE(it.horizon.may_shorten({.fault = api_error}));
    EXPECT_FALSE(it.horizon.may_shorten({.fault = api_error, .confirms = true}));
    EXPECT_FALSE(it.horizon.may_shorten({}));
    const Record first = it.next_record({});
    it.horizon.repeat_baselines(first, first, [&] { EXPECT_TRUE(it.horizon.may_shorten({})); });
    EXPECT_FALSE(it.horizon.may_shorten({}));
}

TEST_F(HorizonTest, StopsWatchingAfterAnException) {
    it.change = [&](const TrialPlan&, Record&) {
        if (it.horizon.is_watching()) throw NotTestable("a service has exited");
    };
    EXPECT_THROW(it.horizon.watch({}), NotTestable);
    EXPECT_FALSE(it.horizon.is_watching());
}

TEST_F(TrialProgressTest, HasNoStateBeforeItsFaultHasFired) {
    const TrialPlan plan = {.fault = api_error};
    TrialProgress progress = it.horizon.progress_of(plan);
    Record record = with_fault_fired();
    record.was_struck = false;
    progress.update(record, true);
    EXPECT_EQ(progress.status().state, "");
    EXPECT_FALSE(progress.status().is_finished);
}

TEST_F(TrialProgressTest, NoticesAStepAfterTheWorkSeemedDone) {
    const TrialPlan plan = {.fault = api_error};
    TrialProgress progress = it.horizon.progress_of(plan);
    Record record = with_fault_fired();
    EXPECT_FALSE(progress.update(record, true));
    EXPECT_TRUE(progress.status().is_finished);
    progress.count_jump();
    it.job.context.shared_time.pass(90s);
    progress.update(record, true);
    add_step(record, "UPDATE");
    EXPECT_TRUE(progress.update(record, true));
    // Later trials in that state must wait at least as long.
    EXPECT_GE(it.job.evidence->waits().shortest_time_in(progress.status().state), 90s);
}

TEST_F(SharedWaitTest, RunsOnceForAllTrialsThatNeedIt) {
    const TrialId first = store_trial_that_needs_wait();
    const TrialId second = store_trial_that_needs_wait();
    EXPECT_TRUE(lacks_horizon(first));
    it.shared_wait.pass();
    it.shared_wait.pass();
    EXPECT_THAT(it.asked, ElementsAre("wait"));
    EXPECT_FALSE(lacks_horizon(first));
    EXPECT_FALSE(lacks_horizon(second));
}

TEST_F(SharedWaitTest, ComesBeforeAKillOfAProcessThatNeedsIt) {
    EXPECT_FALSE(it.shared_wait.must_come_before({.fault = api_killed}));
    store_trial_that_needs_wait();
    EXPECT_TRUE(it.shared_wait.must_come_before({.fault = api_killed}));
    EXPECT_FALSE(it.shared_wait.must_come_before({.fault = api_error}));
    EXPECT_FALSE(it.shared_wait.must_come_before(
        {.fault = ScriptedJob::fault_in("worker", Fault::killed_before)}));
}

TEST_F(SharedWaitTest, CountsForNothingIfItsProcessHasGone) {
    const TrialId trial = store_trial_that_needs_wait();
    it.pool.stop(it.worker("api"));
    it.shared_wait.pass();
    EXPECT_THAT(it.asked, IsEmpty());
    EXPECT_TRUE(lacks_horizon(trial));
}

TEST_F(SharedWaitTest, IsGivenUpAfterTwoWaitsWithWork) {
    it.change = [](const TrialPlan&, Record& record) { add_step(record, "INSERT"); };
    for (int i = 0; i < 2; ++i) {
        EXPECT_TRUE(it.horizon.may_shorten({.fault = api_error}));
        const TrialId trial = store_trial_that_needs_wait();
        it.shared_wait.pass();
        EXPECT_TRUE(lacks_horizon(trial));
    }
    EXPECT_THAT(it.asked, ElementsAre("wait", "discard", "wait", "discard"));
    EXPECT_FALSE(it.horizon.may_shorten({.fault = api_error}));
}

}  // namespace horizon_test
}  // namespace redeliver::tester

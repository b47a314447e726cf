// What comes before and after a trial of an application: its script, its follow-ups, and the repair
// of its processes.

#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/tester/scripted_job.h"

namespace redeliver::tester {
namespace application_trials_test {

using recorded::ScriptedJob;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;
using testing::ThrowsMessage;

const PlannedFault error = ScriptedJob::fault_in("worker", Fault::request_lost);
const Calls twice = {{0}, {0}};

struct JobWithBaselines : testing::Test {
    JobWithBaselines() { it.add_baselines(); }

    /// From now on, the worker takes the second step of a request, unless its process is this one.
    void make_worker_deaf() {
        const std::vector<Step> steps = {{"INSERT", 1, 1, false, "api"}, error.at};
        it.job.evidence->facts().steps = steps;
        const ClientId deaf = it.worker("worker").client;
        const auto is_deaf = [this, deaf] { return it.worker("worker").client == deaf; };
        it.writes = [=](int n) { return is_deaf() ? recorded::Writes() : ScriptedJob::order(n); };
        it.change = [=](const TrialPlan&, Record& record) {
            record.steps = {steps.begin(), steps.end() - (is_deaf() ? 1 : 0)};
            for (const Step& step : record.steps) record.traits[step] = {};
        };
    }

    ScriptedJob it;
};
using KeptProcessesTest = JobWithBaselines;
using FollowUpsTest = JobWithBaselines;

TEST_F(KeptProcessesTest, NeedNoProbeAfterARightTrial) {
    it.processes.note_health({{.plan = {.fault = error}}, it.next_record(it.writes)});
    EXPECT_TRUE(it.processes.recover());
    EXPECT_THAT(it.asked, IsEmpty());
}

TEST_F(KeptProcessesTest, AreProbedAfterWrongData) {
    it.processes.note_health({{.plan = {.fault = error}}, it.next_record({})});
    EXPECT_TRUE(it.processes.have_seen_damage());
    EXPECT_TRUE(it.processes.recover());
    EXPECT_THAT(it.asked, ElementsAre("probe"));
}

TEST_F(KeptProcessesTest, RestartOnlyTheServiceWhoseStepIsMissing) {
    make_worker_deaf();
    it.processes.set_needs_check(true);
    EXPECT_TRUE(it.processes.recover());
    EXPECT_THAT(it.asked, ElementsAre("probe", "restart worker", "no request", "probe"));
}

TEST_F(KeptProcessesTest, DoNotRestoreTheDataUnderANewProcessWithOwnFiles) {
    it.processes.set_own_files_exist(true);
    EXPECT_TRUE(it.processes.restore_data());
    it.pool.stop(it.worker("api"));
    it.start_missing(start_reason::killed);
    EXPECT_FALSE(it.processes.restore_data());
}

TEST_F(FollowUpsTest, RunNothingAfterARightTrialWithoutAnError) {
    const Record verdict = it.follow_ups.conclude({.fault = error}, it.next_record(it.writes));
    EXPECT_EQ(recorded::verdict_of(verdict), "");
    EXPECT_THAT(it.asked, IsEmpty());
}

TEST_F(FollowUpsTest, ProbeAServiceThatHasSeenAnErrorUntilItCountsAsDeaf) {
    Record trial = it.next_record(it.writes);
    it.worker("worker").is_disturbed = true;
    make_worker_deaf();
    const Record verdict = it.follow_ups.conclude({.fault = error}, std::move(trial));
    EXPECT_THAT(it.asked, ElementsAre("probe", "probe", "probe"));
    EXPECT_THAT(verdict.deaf, ElementsAre(testing::Field(&DeafWorker::service, "worker")));
}

TEST_F(FollowUpsTest, RunTheBaselinesOfAnOrderOnceAndInUnharmedProcesses) {
    it.processes.assume_damage();
    it.follow_ups.run_serial_baselines(twice);
    it.follow_ups.run_serial_baselines(twice);
    EXPECT_THAT(it.asked, ElementsAre("start for a control", "request", "request", "request"));
}

std::vector<Observation> baselines_of(const Calls& calls) {
    std::vector<Observation> trials;
    trials.reserve(baseline_count);
    for (std::uint32_t i = 0; i < baseline_count; ++i)
        trials.push_back({{Purpose::baseline, 0, i, {.serial_order = calls}},
                          recorded::record_of(recorded::trial(1, ScriptedJob::order(1)))});
    return trials;
}

TEST(SharedEvidence, LetsASecondJobWaitForTheBaselinesOfAnOrder) {
    SharedEvidence evidence(recorded::setup_of());
    std::atomic<bool> is_waiting = false;
    std::thread second;
    const auto run = [&] {
        second = std::thread([&] {
            evidence.add_order_once(
                twice, {}, [] { return baselines_of(twice); }, [&] { is_waiting = true; });
        });
        while (!is_waiting) std::this_thread::yield();
        return baselines_of(twice);
    };
    evidence.add_order_once(twice, {}, run, [] {});
    second.join();
    EXPECT_THAT(evidence.unlocked().trials(), SizeIs(baseline_count));
}

TEST(SharedEvidence, LetsAnotherJobRunAnOrderThatHasFailed) {
    SharedEvidence evidence(recorded::setup_of());
    const auto fail = [] -> std::vector<Observation> { throw NotTestable("api has exited"); };
    const auto wait = [] { throw std::logic_error("no job runs this order"); };
    EXPECT_THROW(evidence.add_order_once(twice, {}, fail, wait), NotTestable);
    evidence.add_order_once(
        twice, {}, [] { return baselines_of(twice); }, wait);
    EXPECT_THAT(evidence.unlocked().trials(), SizeIs(baseline_count));
}

TEST(SharedEvidence, KeepsTheLateBaselinesOfOnlyOneJob) {
    SharedEvidence evidence(recorded::setup_of());
    const std::shared_ptr<const Evidence> before = evidence.copy();
    for (int job = 0; job < 2; ++job)
        evidence.add_late_baselines({{{Purpose::late_baseline}, recorded::record_of({})}});
    EXPECT_THAT(evidence.unlocked().trials(), SizeIs(1));
    EXPECT_THAT(before->trials(), IsEmpty());
}

Setup with_prepare() {
    Setup setup = ScriptedJob::two_services();
    setup.prepare = "sleep 600";
    return setup;
}

TEST(ScriptRunner, WaitsInLaterTrialsOnlyUntilTheScriptsJobHasWritten) {
    ScriptedJob it(with_prepare());
    it.background.watch_idle();
    int rounds = 0;
    // The script ends in its first round, and a poller sends its mail in the next but one.
    it.change = [&](const TrialPlan& plan, Record& record) {
        it.pool.stop(it.worker(std::string(prepare_name)));
        const int before = rounds;
        rounds += static_cast<int>(plan.staging.settles_for / timing::application_start);
        if (before < 3 && rounds >= 3) record = it.next_record(ScriptedJob::order);
    };
    EXPECT_FALSE(it.scripts.prepare({.number = 1}));
    EXPECT_EQ(std::exchange(rounds, 0), 11);
    EXPECT_FALSE(it.scripts.prepare({.number = 2}));
    EXPECT_EQ(rounds, 3);
}

TEST(ScriptRunner, EndsTheRunOnlyIfTheScriptFailsInNewProcesses) {
    ScriptedJob it(with_prepare());
    it.change = [](const TrialPlan& plan, Record& record) {
        record.skipped = plan.staging.settles_for;
    };
    EXPECT_THAT([&] { it.scripts.prepare({.number = 1}); },
                ThrowsMessage<NotTestable>(
                    HasSubstr("--prepare command failed: it has not ended after 5 minutes")));
    it.processes.note_request();
    EXPECT_TRUE(it.scripts.prepare({.number = 2}));
    EXPECT_EQ(it.asked.back(), "discard");
}

}  // namespace application_trials_test
}  // namespace redeliver::tester

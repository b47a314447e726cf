#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "tester/campaign/baselines/flow_operations.h"
#include "tester/campaign/trials/follow_ups.h"
#include "tester/setup/built_in.h"
#include "tester/trial/state/shared_publisher.h"
#include "tests/cli/program.h"
#include "tests/tester/recorded_writes.h"

namespace redeliver::tester::recorded {

/// The parts that test an application, with a host that runs no trial. It lists what the parts ask
/// for, and answers with records that the test makes up. The services are processes that sleep.
class ScriptedJob final : public TrialHost {
public:
    static Setup two_services() {
        return {.messages = 1,
                // A long sleep would be a timer that appears at some moment after the start.
                .services = {"api: tail -f /dev/null", "worker: tail -f /dev/null"},
                .requests = {"true {key}"}};
    }
    /// The one write of a right request.
    static Writes order(int n) { return {insert("orders", {{"id", key(n)}})}; }
    static PlannedFault fault_in(std::string service, Fault fault) {
        return {{.command = "COMMIT", .message = 1, .service = std::move(service)}, fault};
    }

    explicit ScriptedJob(Setup tested = two_services())
        : setup(without_sandbox(std::move(tested))) {
        job.data.make_seed({});
        prepare({Processes::fresh});
        asked.clear();
    }

    void prepare(const Preparation& wanted) override {
        if (wanted.processes == Processes::kept) return;
        asked.push_back("start " + std::string(wanted.reason));
        for (Worker& each : pool.workers()) pool.stop(each);
        processes.before_start();
        background.before_start();
        start_services(wanted.reason);
        background.after_start(next_record({}));
        processes.after_start();
    }
    Record run_trial(const TrialPlan& plan, std::uint32_t messages) override {
        const bool is_request = messages > 0 && !plan.only_waits;
        asked.emplace_back(plan.only_waits ? "wait"
                           : !is_request   ? "no request"
                           : plan.is_probe ? "probe"
                                           : "request");
        if (is_request) processes.note_request();
        Record record = next_record(is_request ? writes : writes_without_request);
        change(plan, record);
        return record;
    }
    void start_missing(std::string_view reason) override {
        for (const std::string& name : start_services(reason)) asked.push_back("restart " + name);
    }
    void announce(const std::string& /*text*/) override {}
    void discard_processes() override { asked.emplace_back("discard"); }
    bool must_repeat() const override { return false; }
    std::set<std::string> take_refused() override { return refused; }
    void aim_at(const FlowOperation& operation) override { setup.operation = operation; }

    Worker& worker(const std::string& service) {
        return *std::ranges::find(pool.workers(), service, &Worker::service);
    }
    Record next_record(const Script& script) {
        ++trials_;
        Record record = record_of(trial(trials_, script ? script(trials_) : Writes()));
        record.keys = {key(trials_)};
        return record;
    }
    /// Adds three baselines with these `writes` to the evidence.
    void add_baselines() {
        job.evidence->add({{Purpose::idle}, next_record({})});
        for (std::uint32_t i = 0; i < baseline_count; ++i)
            job.evidence->add({{Purpose::baseline, 0, i}, next_record(writes)});
    }

    // What the trials do.
    Script writes = order;
    Script writes_without_request;
    std::function<void(const TrialPlan&, Record&)> change = [](const TrialPlan&, Record&) {};
    std::set<std::string> refused;
    std::vector<std::string> asked;

    Setup setup;

private:
    static Setup without_sandbox(Setup tested) {
        tested.is_isolated = false;
        return tested;
    }

    std::vector<std::string> start_services(std::string_view reason) {
        std::vector<std::string> started;
        for (Worker& each : pool.workers()) {
            if (each.child || each.is_spare) continue;
            pool.start_service(each, reason);
            started.push_back(each.service);
        }
        return started;
    }

    int trials_ = 0;
    cli::TemporaryFolder folder_;
    Topology topology_ = topology_of({.setup = setup});
    MessageTemplate message_{setup.message};
    std::optional<MessageTemplate> poison_;
    ServerSet servers_{topology_, setup, nullptr, [] {}, {}};
    SharedTime time_;
    Gate gate_{time_};
    PrivateNetwork network_{gate_, topology_, servers_, setup, nullptr};
    EffectCounter effects_{setup, {}, servers_.all()};
    MessageNumbers numbers_{message_, folder_.path()};
    SharedPublisher publisher_;
    Calibration calibration_;
    Shortcuts shortcuts_;
    RecoveryHistory recoveries_;
    Observations seen_;
    std::function<void(std::string_view)> attend_ = [](std::string_view) {};

public:
    WorkerPool pool{time_, gate_, topology_, servers_, network_, {.is_application = true}};
    ApplicationJob job{
        *this,
        {setup, topology_, message_, poison_, servers_, time_, gate_, pool, effects_, numbers_,
         calibration_, shortcuts_, recoveries_, seen_, attend_, publisher_}};
    BaselineFacts facts;
    SharedWait shared_wait{job};
    Horizon horizon{job, facts.profile, shared_wait};
    KeptProcesses processes{job, facts.own_files, facts.roles, shared_wait};
    ScriptRunner scripts{job, facts.script_targets, processes, horizon};
    BackgroundWork background{job, {facts.roles, processes, horizon, shared_wait, scripts}};
    ApplicationBaselines baselines{
        job, {facts.profile, facts.roles, processes, horizon, shared_wait, scripts, background}};
    FlowOperations operations{job, {facts, processes, shared_wait, scripts, background, baselines}};
    FollowUps follow_ups{job, facts.profile, processes, horizon, shared_wait};
};

}  // namespace redeliver::tester::recorded

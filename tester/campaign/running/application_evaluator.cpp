// Collects the evidence on an application. This file connects the parts, and records one trial.

#include <unistd.h>
#include <algorithm>
#include <climits>
#include <iterator>

#include "sim/ensure.h"
#include "tester/campaign/baselines/flow_operations.h"
#include "tester/campaign/baselines/only_sqlite.h"
#include "tester/campaign/running/application_gaps.h"
#include "tester/campaign/running/user_commands.h"
#include "tester/campaign/trials/follow_ups.h"
#include "tester/plan/plans.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

std::string machine_name() {
    std::array<char, HOST_NAME_MAX + 1> name = {};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

class ApplicationEvaluator final : public Evaluator {
public:
    ApplicationEvaluator(TrialHost& host, const TrialContext& context, ServerSet& servers,
                         const Sandbox* sandbox)
        : servers_(servers), job_{host, context, sandbox} {}

    void copy_baseline(const Evaluator& other) override;
    void set_up() override;
    void before_start() override;
    void after_start(const Record& start) override;
    Record learn(const TrialPlan& plan, std::uint32_t messages) override;
    void before_trial(const TrialPlan& plan) override;
    Record observe(const TrialPlan& wanted, std::uint32_t messages, const Loop& loop) override;

    FlowOperations& operations() override { return operations_; }
    const std::map<Call, HttpCall>* prepared_calls() const override {
        return &scripts_.prepared_calls();
    }
    std::optional<Record> take_baseline(Processes which) override {
        return baselines_.take_spare(which);
    }
    Record assessed(const TrialPlan& plan, const Record& record) const override {
        return job_.evidence->assessed(plan, record);
    }
    Record conclude(const TrialPlan& plan, Record record) override {
        return follow_ups_.conclude(plan, std::move(record));
    }
    void complete(TrialId trial) override { follow_ups_.complete(trial); }
    bool clean_up(std::map<std::size_t, std::vector<model::Place>> /*used*/) override {
        return processes_.recover();
    }
    void pass_shared_wait() override { shared_wait_.pass(); }
    void abandon_trial() override { shared_wait_.cancel(); }
    std::vector<Gap> gaps(const Baseline& baseline, const Usage& usage) const override {
        return application_gaps(job_, facts_.roles, baseline, usage);
    }
    std::shared_ptr<const Evidence> evidence() const override {
        return {job_.evidence, &job_.evidence->unlocked()};
    }
    std::shared_ptr<const Evidence> copy_of_evidence() const override {
        return job_.evidence->copy();
    }

private:
    void choose_entry(const Record& start);
    Staging staging_for(const TrialPlan& plan) const;
    void observe_end(const TrialPlan& plan, Record& record);

    ServerSet& servers_;
    ApplicationJob job_;
    std::shared_ptr<const ApplicationData::Seed> seed_;
    bool has_loaded_seed_ = false;
    BaselineFacts facts_;
    // Each part uses only those above it.
    SharedWait shared_wait_{job_};
    Horizon horizon_{job_, facts_.profile, shared_wait_};
    KeptProcesses processes_{job_, facts_.own_files, facts_.roles, shared_wait_};
    ScriptRunner scripts_{job_, facts_.script_targets, processes_, horizon_};
    BackgroundWork background_{job_, {facts_.roles, processes_, horizon_, shared_wait_, scripts_}};
    ApplicationBaselines baselines_{
        job_,
        {facts_.profile, facts_.roles, processes_, horizon_, shared_wait_, scripts_, background_}};
    FlowOperations operations_{
        job_, {facts_, processes_, shared_wait_, scripts_, background_, baselines_}};
    FollowUps follow_ups_{job_, facts_.profile, processes_, horizon_, shared_wait_};
};

void ApplicationEvaluator::copy_baseline(const Evaluator& other) {
    const auto& first = dynamic_cast<const ApplicationEvaluator&>(other);
    facts_ = first.facts_;
    seed_ = first.seed_;
    job_.evidence = first.job_.evidence;
    scripts_.copy_flows(first.scripts_);
    background_.copy_scheduled_runs(first.background_);
    // The last operation may have harmed a service that only this one needs.
    processes_.set_needs_check(true);
}

void ApplicationEvaluator::set_up() {
    if (std::exchange(has_loaded_seed_, true)) return;
    const auto attend = [&] { job_.context.attend("the --set-up command"); };
    job_.data.copy_originals();
    seed_ = job_.data.make_seed(
        job_.setup.set_up ? run_set_up(job_.setup, servers_, job_.context.gate, job_.pool, attend)
                          : std::vector<Gate::Input>());
}

void ApplicationEvaluator::before_start() {
    sim::ensure(seed_ != nullptr, "a job sets up the data or copies it before its first start");
    if (!std::exchange(has_loaded_seed_, true)) job_.data.use_seed(seed_);
    processes_.before_start();
    background_.before_start();
}

void ApplicationEvaluator::after_start(const Record& start) {
    choose_entry(start);
    background_.after_start(start);
    processes_.after_start();
}

/// The entry is a broker that the application uses, and without a request one that it reads.
void ApplicationEvaluator::choose_entry(const Record& start) {
    const auto fits = [&](model::Server* broker) {
        return job_.setup.has_own_work()
                   ? job_.context.seen.servers.contains(std::string(broker->name()))
                   : broker->inbox()->can_publish();
    };
    if (!fits(&servers_.entry())) {
        const auto broker = std::ranges::find_if(servers_.brokers(), fits);
        if (broker != servers_.brokers().end() && !job_.setup.broker)
            servers_.choose_entry(**broker);
        else if (!job_.setup.has_own_work() && job_.pool.network().ports().empty() &&
                 job_.setup.compares_data() && !job_.setup.prepare && job_.pool.has_clock())
            throw HasOnlySchedule();
        else if (!job_.setup.has_own_work())
            throw NotTestable(
                "no service reads a topic, queue or stream to which redeliver can publish: give "
                "the application its work with --request, or test its scheduled runs with "
                "--scheduled",
                telling_log(start));
    }
}

/// Two starts serve all purposes. Each has a baseline, so that a process's own values vary.
Record ApplicationEvaluator::learn(const TrialPlan& /*plan*/, std::uint32_t /*messages*/) {
    job_.evidence = std::make_shared<SharedEvidence>(job_.setup);
    baselines_.set_spares({});
    job_.setup.is_scheduled ? background_.find_scheduled_runs() : background_.watch_idle();
    if (job_.host.must_repeat()) return {};
    if (job_.setup.has_flows()) scripts_.record_flows();
    const Record first = baselines_.run_first();
    if (!job_.host.must_repeat() && !job_.setup.is_scheduled) {
        if (std::optional<Record> watch = background_.watch_schedule())
            shared_wait_.store({{Purpose::schedule}, std::move(*watch)});
        else if (!job_.setup.has_flows())
            stop_if_only_sqlite(job_, {&first});
    }
    if (job_.host.must_repeat()) return {};
    background_.start_second_time();
    return job_.setup.compares_data() ? baselines_.learn_by_data(first) : baselines_.learn_by_key();
}

void ApplicationEvaluator::before_trial(const TrialPlan& plan) {
    if (!plan.fault || job_.setup.is_scheduled) return;
    // An earlier fault may have ended the scheduler's thread, which no request shows.
    if (plan.only_watches_schedule() &&
        (plan.has(Fault::second_replica) || plan.processes == Processes::fresh)) {
        processes_.start_at_schedule_watch();
        job_.host.discard_processes();
    }
    if (plan.fault->has_rival()) {
        Calls calls = calls_of(plan, job_.setup.request_count());
        calls.push_back(rival_of(plan.fault.value()));
        follow_ups_.run_serial_baselines(calls);
        // No mirror gives the other order, and asking for it after a trial would cost a start.
        if (plan.fault->rival == Rival::other_operation && !job_.host.must_repeat())
            follow_ups_.run_serial_baselines({calls.rbegin(), calls.rend()});
    }
    // Only a new process has the steps that fill its caches.
    const auto has_step = [&](std::uint32_t index) {
        const Observation* const baseline = job_.evidence->find(Purpose::baseline, index);
        return baseline != nullptr && baseline->record.traits.contains(plan.fault.value().at);
    };
    if (plan.processes == Processes::kept && !processes_.are_new() && has_step(0) && has_step(1) &&
        !has_step(2))
        job_.host.prepare({Processes::fresh});
}

Record ApplicationEvaluator::observe(const TrialPlan& wanted, std::uint32_t messages,
                                     const Loop& loop) {
    if (messages == 0 && !horizon_.is_watching()) return loop(wanted, nullptr, {});
    if (shared_wait_.must_come_before(wanted)) {
        shared_wait_.pass();
        job_.host.prepare({});
    }
    const Moment began = real_now();
    TrialPlan plan = wanted;
    // Another replica must be there to take a slow job over.
    if (!plan.replicated && plan.has(Fault::slow_work) &&
        job_.evidence->facts().replicable.contains(plan.fault.value().at.service))
        plan.replicated = plan.fault.value().at.service;
    if (messages > 0 && plan.staging == Staging()) plan.staging = staging_for(plan);
    const bool only_watches = plan.only_watches_schedule() || plan.only_waits;
    if (messages > 0 && job_.setup.has_preparation() && !only_watches) {
        plan.number = job_.context.numbers.reserve(needs_other_key(plan) ? 2 : 1);
        std::optional<Record> failed = scripts_.prepare(plan);
        if (failed && plan.is_probe) return *failed;
        if (failed) {
            job_.host.prepare({Processes::fresh, start_reason::not_kept});
            failed = scripts_.prepare(plan);
        }
        if (failed) {
            failed->ending = Record::Ending::undecided;
            failed->why = job_.setup.has_flows() ? "the flow failed before this request"
                                                 : "the --prepare command failed";
            return *failed;
        }
    }
    if (messages > 0) processes_.note_request();
    if (plan.fault) processes_.note_fault();
    shared_wait_.set_omission({});
    if (plan.only_tries_request) return loop(plan, nullptr, {});
    for (Worker& worker : job_.pool.workers())
        if (worker.stack_log) messages > 0 ? worker.stack_log->resume() : worker.stack_log->stop();
    const bool compares = job_.setup.compares_data();
    if (compares) job_.recorder.begin();
    Record record =
        plan.staging.watch_for.count() > 0 ? background_.run(plan, loop) : horizon_.run(plan, loop);
    if (compares) {
        TrialWrites writes = job_.recorder.finish(record);
        if (only_watches) writes.host = machine_name();
        if (job_.setup.is_scheduled) number_runs(writes);
        std::ranges::move(job_.data.file_writes(job_.setup.compared_files),
                          std::back_inserter(writes.writes));
        record.application.value().writes = std::make_shared<const TrialWrites>(std::move(writes));
    }
    if (messages > 0 && !only_watches && record.ending != Record::Ending::undecided)
        observe_end(plan, record);
    record.took = std::chrono::ceil<std::chrono::microseconds>(real_now() - began);
    return record;
}

void ApplicationEvaluator::observe_end(const TrialPlan& plan, Record& record) {
    ApplicationResult& result = record.application.value();
    if (!plan.fault && !plan.is_probe && plan.serial_order.empty()) baselines_.describe(record);
    if (plan.confirms) result.files = job_.data.written_files();
    result.leftovers = job_.data.leftovers();
    if (!plan.fault && !plan.is_probe &&
        !std::ranges::all_of(result.leftovers, &Leftover::is_in_log))
        job_.host.discard_processes();
    if (!plan.is_probe)
        result.failed_checks = run_user_checks(job_.context, job_.sandbox, record.keys.front());
}

Staging ApplicationEvaluator::staging_for(const TrialPlan& plan) const {
    if (plan.only_watches_schedule()) {
        const AllSeries recurring = job_.evidence->ask(
            [](const Verdicts& all) { return all.references().schedule().recurring; });
        return {.watch_for = plan.has(Fault::second_replica)
                                 ? time_to_see_repeats(recurring)
                                 : time_to_see_a_stop(recurring, job_.horizon_length()),
                .replicas = facts_.roles.may_run_twice(job_.context)};
    }
    if (const ScheduledRuns* const runs = background_.runs())
        return runs->staging(job_.horizon_length());
    const std::vector<const Observation*> baselines =
        job_.evidence->ask([](const Verdicts& all) { return all.references().baselines_of({}); });
    if (!plan.fault || baselines.empty()) return {.strikes_after = timing::margin};
    // The plan was made from the second baseline.
    return staging_of(*plan.fault, baselines.at(1)->record);
}

}  // namespace

std::unique_ptr<Evaluator> application_evaluator(TrialHost& host, const TrialContext& context,
                                                 ServerSet& servers, const Sandbox* sandbox) {
    return std::make_unique<ApplicationEvaluator>(host, context, servers, sandbox);
}

}  // namespace redeliver::tester

#include "tester/campaign/running/process_runner.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/campaign/baselines/flow_operations.h"
#include "tester/campaign/running/user_commands.h"
#include "tester/campaign/state/internal_error.h"
#include "tester/evidence/delayed_work.h"
#include "tester/trial/effects/shown_order.h"
#include "tester/trial/trial.h"
#include "tester/verdict/checks.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

std::vector<std::uint16_t> allowed_ports(const Setup& setup) {
    std::vector<std::uint16_t> ports;
    ports.reserve(setup.allowed_ports.size());
    for (const std::string& port : setup.allowed_ports)
        ports.push_back(static_cast<std::uint16_t>(std::stoul(port)));
    return ports;
}

std::unique_ptr<Sandbox> make_sandbox(const ProcessRunner::Options& options) {
    if (!options.setup.has_sandbox()) return {};
    sim::ensure(options.view != nullptr, "a test has a plan for its sandbox");
    std::vector<std::uint16_t> ports = allowed_ports(options.setup);
    for (const std::string& port : options.setup.relays)
        ports.push_back(static_cast<std::uint16_t>(std::stoul(port)));
    return std::make_unique<Sandbox>(*options.view, ports, [&] { options.attend("the sandbox"); });
}

}  // namespace

ProcessRunner::ProcessRunner(Options options)
    : options_(std::move(options)),
      message_(options_.setup.message, options_.setup.key),
      poison_(options_.setup.poison),
      sandbox_(make_sandbox(options_)),
      servers_(
          options_.topology, options_.setup, sandbox_.get(),
          [this] { options_.attend("the servers"); },
          [this](std::uint16_t route) { return pool_.connect_to_service(route); }),
      effects_(options_.setup,
               effects_command(options_.setup, options_.topology, servers_, sandbox_.get()),
               servers_.all()),
      pool_(time_, gate_, options_.topology, servers_, network_,
            {.on_line = options_.setup.effects_output
                            ? [this](std::string_view line) { effects_.add_output_line(line); }
                            : std::function<void(std::string_view)>(),
             .why_real_time = options_.setup.is_real_time ? "--real-time is given" : "",
             .allowed_ports = allowed_ports(options_.setup),
             .is_application = options_.setup.is_application(),
             .start_log = options_.start_log}),
      numbers_(message_, options_.folder) {
    evaluator_ = options_.setup.is_application()
                     ? application_evaluator(*this, context(), servers_, sandbox_.get())
                     : message_evaluator(*this, context());
    options_.attend = [this, attend = options_.attend](std::string_view waiting_for) {
        if (sandbox_) report_refusals();
        if (!options_.setup.is_application()) return attend(waiting_for);
        std::string text = starting_text();
        const std::string& operation = options_.setup.operation.label;
        if (text.empty() && !operation.empty() && !calibration_.has_baseline)
            text = "the baseline of " + operation;
        if (waiting_for.empty()) waiting_for = "the processes to finish their work";
        attend(text.empty() ? waiting_for : text);
    };
    for (model::Server* const broker : servers_.brokers()) {
        if (broker->has_own_clock()) continue;
        const std::string description = broker->inbox()->description();
        if (servers_.style_of(*broker).is_tracked)
            throw NotTestable(fmt::format(
                "{} ignores the clock that redeliver preloads, probably because it is linked "
                "statically: install a dynamically linked one, or use the built-in broker",
                description));
        if (pool_.has_clock()) pool_.use_real_time(description + " ignores the preloaded clock");
    }
}

TrialContext ProcessRunner::context() {
    return {options_.setup,
            options_.topology,
            message_,
            poison_,
            servers_,
            time_,
            gate_,
            pool_,
            effects_,
            numbers_,
            calibration_,
            shortcuts_,
            *recoveries_,
            seen_,
            options_.attend,
            shared_publisher_,
            options_.is_exhaustive,
            options_.may_add_replicas,
            options_.tests_schedule,
            options_.may_share_wait};
}

void ProcessRunner::copy_baseline(const ProcessRunner& other) {
    aim_at(other.options_.setup.operation);
    calibration_ = other.calibration_;
    shortcuts_ = other.shortcuts_;
    recoveries_ = other.recoveries_;
    seen_ = other.seen_;
    // A plan calls the entry `idle`, so all jobs must mean the same broker by that.
    servers_.choose_entry(servers_.at(servers_.index_of(other.servers_.entry().name())));
    effects_.copy_choice(other.effects_);
    numbers_.start_after(other.numbers_);
    shared_publisher_.copy_baseline(other.shared_publisher_);
    has_checked_clock_ = true;
    late_services_ = other.late_services_;
    evaluator_->copy_baseline(*other.evaluator_);
}

FlowSurvey ProcessRunner::survey(const ChooseOperation& choose) {
    evaluator_->set_up();
    while (true) {
        must_repeat_ = false;
        first_stacks_.reset();
        start_first_time();
        FlowSurvey found = evaluator_->operations().survey(choose);
        if (must_repeat_) continue;
        calibration_.has_baseline = true;
        return found;
    }
}

const Record& ProcessRunner::first_baseline(const std::string& operation) const {
    return evaluator_->operations().first_baseline(operation);
}

void ProcessRunner::add_baselines(FlowSurvey& survey, std::size_t operation) {
    const std::string what = "the baseline of " + survey.operations.at(operation).operation.label;
    repeat_after_internal_error(what, [&] {
        for (must_repeat_ = true; std::exchange(must_repeat_, false);) {
            evaluator_->operations().add_baselines(survey, operation);
            if (must_repeat_) stop();
        }
    });
}

void ProcessRunner::turn_to(const FlowOperation& operation) {
    must_repeat_ = false;
    evaluator_->operations().park();
    aim_at(operation);
    calibration_.has_free_sleep =
        first_stacks_.emplace(evaluator_->operations().turn_to_operation()).has_free_sleep;
}

void ProcessRunner::end_baseline() {
    if (!before_faults_) before_faults_ = {calibration_, shortcuts_, seen_.requests};
}

Record ProcessRunner::run(const TrialPlan& plan) {
    if (plan.fault) {
        end_baseline();
        gate_.tolerate_violations();
    }
    Record record;
    const auto work = [&] {
        std::optional<Record> spare;
        if (plan == TrialPlan{.processes = plan.processes})
            spare = evaluator_->take_baseline(plan.processes);
        record = spare           ? evaluator_->conclude(plan, std::move(*spare))
                 : plan.confirms ? confirm(plan)
                                 : run_until_unspoilt(plan);
    };
    // The first trial also sets up the data, so only a new runner can repeat it.
    calibration_.has_baseline ? repeat_after_internal_error(trial_name(plan), work) : work();
    return record;
}

void ProcessRunner::complete(std::size_t trial) {
    repeat_after_internal_error("a control", [&] {
        must_repeat_ = false;
        evaluator_->complete(trial);
    });
}

void ProcessRunner::pass_shared_wait() {
    repeat_after_internal_error("the horizon that trials share", [&] {
        must_repeat_ = false;
        evaluator_->pass_shared_wait();
        if (must_repeat_) can_keep_ = false;
    });
}

void ProcessRunner::repeat_after_internal_error(const std::string& trial,
                                                const std::function<void()>& work) {
    const std::optional<std::string> error = internal_error_in(work);
    if (!error) return;
    const std::string note = repeated_trial_note(trial, *error);
    options_.on_notice("warning", note);
    const std::optional<std::string> again = internal_error_in([&] {
        // The trial may have learnt half of something, or have changed what it meant to restore.
        if (before_faults_) {
            calibration_ = before_faults_->calibration;
            const RequestHistory history = std::exchange(seen_.requests, before_faults_->requests);
            for (const auto& [name, reason] : history.skipped())
                seen_.requests.add_skipped(name, reason);
        }
        evaluator_->abandon_trial();
        stop();
        work();
    });
    if (again) throw InternalError(fmt::format("internal error in {}, twice: {}", trial, *again));
    seen_.internal_errors.insert(note);
}

/// Other trials neither teach this one anything nor learn from it.
Record ProcessRunner::confirm(const TrialPlan& plan) {
    Knowledge other = before_faults_.value_or(Knowledge{calibration_, shortcuts_, seen_.requests});
    auto recoveries = std::make_shared<RecoveryHistory>();
    const auto exchange = [&] {
        std::swap(calibration_, other.calibration);
        std::swap(shortcuts_, other.shortcuts);
        std::swap(seen_.requests, other.requests);
        std::swap(recoveries_, recoveries);
    };
    exchange();
    try {
        const Moment began = real_now();
        Record record = run_until_unspoilt(plan);
        // Whether it is worth another repeat depends most on its start.
        if (record.application)
            record.took = std::chrono::ceil<std::chrono::microseconds>(real_now() - began);
        exchange();
        return record;
    } catch (...) {
        exchange();
        throw;
    }
}

Record ProcessRunner::run_until_unspoilt(const TrialPlan& plan) {
    while (true) {
        must_repeat_ = false;
        Record record = run_once(plan);
        if (!must_repeat_ && !plan.logs_stacks)
            record = evaluator_->conclude(plan, std::move(record));
        // A worker may handle its first error differently from later ones.
        if (options_.is_exhaustive && plan.fault) can_keep_ = false;
        // It may also keep a job that has failed for a later attempt.
        if (plan.has(Fault::always_fails)) {
            evaluator_->pass_shared_wait();
            can_keep_ = false;
        }
        if (!must_repeat_) return record;
    }
}

Record ProcessRunner::run_once(const TrialPlan& plan) {
    if (plan.logs_stacks) {
        crew_ = 0;
        pool_.log_stacks(true);
        prepare({Processes::fresh});
        Record record = run_trial(plan, message_count_of(options_.setup));
        pool_.log_stacks(false);
        can_keep_ = false;
        return record;
    }
    if (plan.idle_for.count() > 0) {
        prepare({});
        return run_trial(plan, 0);
    }
    std::uint32_t messages = message_count_of(options_.setup);
    if (plan.messages > 0) messages = std::min(messages, plan.messages);
    if (std::exchange(crew_, plan.workers) != plan.workers) can_keep_ = false;
    if (!calibration_.has_baseline) return run_first(plan, messages);
    if (strikes_at_start(plan)) return run_with_faults_at_start(plan, messages);
    evaluator_->before_trial(plan);
    const bool needs_empty_caches = std::ranges::any_of(servers_.all(), [&](const auto* server) {
        return plan.fault && server->is_cached_by_clients() &&
               plan.fault->at.command == idle_step_of(server->name());
    });
    prepare({needs_empty_caches ? Processes::fresh : plan.processes,
             plan.confirms ? start_reason::confirmation : start_reason::fresh_trial});
    const bool were_worn = are_worn_;
    const bool were_used = have_had_fault_;
    Record record = run_until_fired(plan, messages);
    // A fault that lasts for a horizon adds to the age that earlier trials have given the
    // processes. Faust's standby, for example, leaves its group 1000 s after its start, whatever
    // the fault is.
    if (were_worn || (were_used && record.lasting))
        check_with_new_processes(plan, messages, record);
    if (record.application)
        for (const Breach& breach : judge(evaluator_->assessed(plan, record), expected()))
            seen_.violations.insert(breach);
    return record;
}

/// What is left of an earlier fault must not be blamed on this one. A race needs several attempts.
void ProcessRunner::check_with_new_processes(const TrialPlan& plan, std::uint32_t messages,
                                             Record& record) {
    constexpr int attempts = 4;
    const auto has_trouble = [&] {
        const Record seen = evaluator_->assessed(plan, record);
        return seen.ending == Record::Ending::undecided ||
               std::ranges::any_of(judge(seen, expected()), [&](const Breach& breach) {
                   return !options_.known.has(breach, plan) && !seen_.violations.contains(breach);
               });
    };
    // A job that is retried at the very step that keeps failing owes nothing to an earlier fault.
    const bool is_own_loop = plan.has(Fault::always_fails) && record.is_cut_short;
    if (must_repeat_ || is_own_loop || !has_trouble()) return;
    const bool was_undecided = record.ending == Record::Ending::undecided;
    for (int i = 0; i < attempts; ++i) {
        prepare({Processes::fresh});
        record = run_until_fired(plan, messages);
        if (was_undecided || has_trouble()) return;
    }
    seen_.has_failed_when_worn = true;
}

Record ProcessRunner::run_until_fired(const TrialPlan& plan, std::uint32_t messages) {
    Record record = run_trial(plan, messages);
    // Timers and races can keep a step away, and some steps come only in a new process.
    for (const Processes which : {plan.processes, Processes::kept, Processes::fresh}) {
        if (!plan.fault || must_repeat_ || record.was_struck) break;
        const Record seen = evaluator_->assessed(plan, record);
        if (seen.was_struck || seen.ending == Record::Ending::undecided) break;
        // Another attempt would hide a violation that needed no fault.
        if (plan.then.empty() && plan.messages == 0 && !judge(seen, expected()).empty()) break;
        prepare({which});
        record = run_trial(plan, messages, true);
    }
    return record;
}

Record ProcessRunner::run_first(const TrialPlan& plan, std::uint32_t messages) {
    evaluator_->set_up();
    const std::string existing =
        effects_.existing_effects([&] { options_.attend("the --effects command"); });
    numbers_.start_after(existing, message_);
    for (const std::string& input : options_.setup.inputs)
        numbers_.start_after(existing, input_template(input));
    start_first_time();
    Record record = evaluator_->learn(plan, messages);
    if (must_repeat_) return record;
    calibration_.needs_single_messages |= effects_.needs_single_messages(record);
    const bool has_several = record.unpublished.empty() && messages > 1;
    if (calibration_.needs_single_messages && (has_several || record.effects.empty())) {
        prepare({Processes::fresh});
        record = run_trial(plan, messages);
    }
    refuse_broken_baseline(record);
    // The poison message may keep the workers from ever showing an effect.
    if (must_repeat_ || (poison_ && !record.deaf.empty() && record.effects.empty())) return record;
    try {
        if (!options_.setup.compares_data()) effects_.choose(record);
    } catch (const NotTestable& error) {
        const bool is_silence = std::string_view(error.what()).starts_with("no effect");
        throw NotTestable(error.what(), is_silence ? telling_log(record) : nullptr);
    }
    if (!message_.is_ordered() && !record.order.empty())
        set_order_aside(expected(), options_.setup.claims, record);
    calibration_.has_baseline = true;
    calibration_.has_free_sleep = record.has_free_sleep;
    calibration_.middle_of_wait = middle_of_wait_in(record).value_or(Milliseconds());
    for (const TrialPlan& further : evaluator_->further_baselines(record)) {
        // Its pace says nothing about that of other trials.
        Knowledge before = {calibration_, shortcuts_, seen_.requests};
        run_until_unspoilt(further);
        calibration_ = std::move(before.calibration);
        seen_.requests = std::move(before.requests);
    }
    return record;
}

/// The messages come when all workers have started as well as they can.
Record ProcessRunner::run_with_faults_at_start(const TrialPlan& plan, std::uint32_t messages) {
    start_all({});
    Record before = run_trial(plan, 0);
    if (before.ending == Record::Ending::undecided) return before;
    // The fault cannot fire again, but it keeps this trial from counting as a baseline.
    Record record = run_trial({.fault = plan.fault,
                               .processes = plan.processes,
                               .clock = plan.clock,
                               .confirms = plan.confirms},
                              messages);
    can_keep_ = false;
    record.was_struck = before.was_struck;
    record.ended.insert(record.ended.begin(), before.ended.begin(), before.ended.end());
    record.logs = std::move(before.logs);
    for (Event& event : record.events) event.at += before.lasted + before.skipped;
    record.events.insert(record.events.begin(), before.events.begin(), before.events.end());
    for (OutputLine& line : record.output) line.at += before.lasted + before.skipped;
    record.output.insert(record.output.begin(), before.output.begin(), before.output.end());
    record.lasted += before.lasted;
    record.took += before.took;
    return record;
}

Record ProcessRunner::run_trial(const TrialPlan& plan, std::uint32_t messages,
                                bool matches_batches) {
    sim::ensure(!plan.fault || plan.logs_stacks || !pool_.logs_stacks(),
                "no fault that gets a verdict runs under the hooks");
    Record record = evaluator_->observe(
        plan, messages,
        [&](const TrialPlan& exact, WriteRecorder* writes, const auto& jump_policy) {
            TrialContext parts = context();
            parts.writes = writes;
            parts.worker_writes = evaluator_->worker_writes();
            parts.jump_policy = jump_policy;
            parts.prepared_calls = evaluator_->prepared_calls();
            Trial trial(parts, exact, messages);
            if (matches_batches) trial.match_batches();
            // NOLINTNEXTLINE(misc-const-correctness): the return moves it.
            Record result = trial.run();
            if (exact.fault) last_fault_ = trial_name(exact);
            if (!gate_.violation().empty())
                seen_.bad_input.emplace(gate_.violation(), "after " + last_fault_);
            must_repeat_ |= trial.must_be_repeated();
            if (messages > 0) used_places_ = trial.used_places();
            if (messages > 0 && trial.has_marked_workers()) can_keep_ = false;
            return result;
        });
    have_had_fault_ |= plan.fault.has_value();
    are_worn_ |= has_stale_connections();
    if (are_worn_ && (seen_.has_failed_when_worn || !pool_.has_clock())) can_keep_ = false;
    if (sandbox_) report_refusals();
    describe_servers(record);
    if (!message_.is_ordered()) set_order_aside(expected(), options_.setup.claims, record);
    if (messages == 0 || plan.only_waits) return record;
    if (!before_faults_ && !plan.fault && plan.clock == Clock::stands) effects_.check_total(record);
    record.start = start_;
    if (options_.logs_first_stacks && pool_.logs_stacks() && !plan.only_tries_request &&
        !plan.fault && !must_repeat_)
        first_stacks_ = record;
    if (has_outrun_a_timer(plan, record, messages)) {
        must_repeat_ = true;
        can_keep_ = false;
    }
    return record;
}

void ProcessRunner::describe_servers(Record& record) {
    seen_.other_servers.insert(pool_.other_servers().begin(), pool_.other_servers().end());
    seen_.other_servers.merge(network_.unserved());
    seen_.unparsed.merge(gate_.unparsed());
    record.broker = servers_.entry().name();
    record.uses_broker = !record.application || seen_.servers.contains(record.broker);
    record.broker_redelivers = servers_.style_of(servers_.entry()).redelivers;
    record.idle_faults = servers_.idle_faults();
    record.is_of_producer = options_.setup.is_producer;
    for (const Service& service : options_.topology.services)
        if (service.replicas > 1) record.with_replicas.insert(service.name);
    for (model::Server* const server : servers_.all()) {
        if (servers_.can_go_silent(*server) && seen_.servers.contains(std::string(server->name())))
            record.silenced_servers.emplace(server->name());
        if (server->is_cached_by_clients() && seen_.servers.contains(std::string(server->name())))
            record.cached_servers.emplace(server->name());
        if (const model::Inbox* const inbox = server->inbox())
            for (std::string& input : inbox->inputs())
                seen_.inputs.emplace(std::move(input), server == &servers_.entry());
    }
}

/// A worker may begin a wait that the clock does not know only after a fault. Skipping past that
/// wait makes a right worker look wrong, so the workers get the machine's clock from then on.
bool ProcessRunner::has_outrun_a_timer(const TrialPlan& plan, const Record& record,
                                       std::uint32_t messages) {
    Effects published = expected();
    published.erase(published.upper_bound(messages), published.end());
    if (!pool_.has_clock() || record.skipped.count() == 0 ||
        judge(evaluator_->assessed(plan, record), published).empty())
        return false;
    pool_.check_waits();
    return !pool_.has_clock();
}

Effects ProcessRunner::expected() const {
    Effects all;
    for (std::uint32_t i = poison_ ? 2 : 1; i <= message_count_of(options_.setup); ++i) all[i] = 1;
    return all;
}

bool ProcessRunner::claims_too_early() const {
    return !options_.setup.publish && !servers_.style_of(servers_.entry()).has_groups &&
           calibration_.shortest_threshold && calibration_.hold >= *calibration_.shortest_threshold;
}

}  // namespace redeliver::tester

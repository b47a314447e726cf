#include "tester/campaign/ending_evaluator.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "tester/campaign/set_up_command.h"
#include "tester/campaign/user_checks.h"
#include "tester/endings/comparison.h"
#include "tester/endings/failed_jobs.h"
#include "tester/process/not_testable.h"

namespace redeliver::tester {

std::unique_ptr<Evaluator> ending_evaluator(TrialHost& host, const TrialContext& context,
                                            ServerSet& servers, const Sandbox* sandbox) {
    return std::make_unique<EndingEvaluator>(host, context, servers, sandbox);
}

void EndingEvaluator::copy_baseline(const Evaluator& other) {
    const auto& first = dynamic_cast<const EndingEvaluator&>(other);
    facts_ = first.facts_;
    shared_ = first.shared_;
}

void EndingEvaluator::set_up() {
    if (std::exchange(has_loaded_seed_, true)) return;
    const auto attend = [&] { context_.attend("the --set-up command"); };
    data_.copy_originals();
    facts_.seed =
        data_.make_seed(setup_.set_up ? run_set_up(setup_, servers_, context_.gate, pool_, attend)
                                      : std::vector<Gate::Input>());
}

void EndingEvaluator::before_start() {
    if (!std::exchange(has_loaded_seed_, true)) data_.use_seed(facts_.seed);
    data_.reset();
    are_processes_new_ = true;
}

/// The entry is a broker that the application uses, and without a request one that it reads.
void EndingEvaluator::after_start(const Record& start) {
    const auto fits = [&](model::Server* broker) {
        return setup_.has_request() ? context_.seen.servers.contains(std::string(broker->name()))
                                    : broker->inbox()->can_publish();
    };
    if (!fits(&servers_.entry())) {
        const auto broker = std::ranges::find_if(servers_.brokers(), fits);
        if (broker != servers_.brokers().end() && !setup_.broker)
            servers_.choose_entry(**broker);
        else if (!setup_.has_request())
            throw NotTestable(
                "no service reads a topic, queue or stream to which redeliver can publish: give "
                "the "
                "application its work with --request",
                telling_log(start));
    }
    begin_data();
}

void EndingEvaluator::begin_data() {
    data_.begin();
    starts_at_begin_ = pool_.starts();
}

bool EndingEvaluator::restore_data() {
    if (facts_.has_files_per_process && pool_.starts() != starts_at_begin_) return false;
    return data_.restore(context_.seen.servers, pool_.processes());
}

bool EndingEvaluator::clean_up(std::map<std::size_t, std::vector<model::Place>> /*used*/) {
    const auto has_ended = [](const Worker& each) { return !each.child && !each.is_spare; };
    return !facts_.needs_fresh_processes && std::ranges::none_of(pool_.workers(), has_ended) &&
           restore_data();
}

Record EndingEvaluator::run_again(const TrialPlan& plan, Milliseconds ahead) {
    host_.prepare(plan.processes, ahead);
    return host_.run_trial(plan, 1);
}

std::optional<Record> EndingEvaluator::run_prepare_command(std::uint64_t number) {
    Worker& command = *std::ranges::find(pool_.workers(), prepare_name, &Worker::service);
    context_.message.begin_anew(number);
    const std::string key = context_.message.key(number);
    pool_.start(command, {{"{key}", key}, {"{keys}", key}});
    command.state = Worker::State::working;
    command.is_ready = true;
    const std::shared_ptr<const WorkerLog> log = command.log;
    // Each round lets the time pass that services get to settle after their start.
    constexpr int most_rounds = 10;
    Record record;
    for (int i = 0; i < most_rounds && command.child && record.ended.empty() && record.why.empty();
         ++i)
        record = host_.run_trial({}, 0);
    std::string& failure = record.application.value().request_failure;
    if (command.child) failure = "it never ends";
    if (!record.ended.empty()) failure = record.ended.front().name + " exits";
    pool_.stop(command);
    if (failure.empty()) {
        data_.skip_writes();
        return {};
    }
    if (are_processes_new_ && !context_.calibration.has_baseline && !host_.must_repeat())
        throw NotTestable(
            fmt::format("the --prepare command failed: {}{}", failure, pool_.port_hint()), log);
    host_.discard_processes();
    return record;
}

/// The trial's own key comes last, so that its files, such as a cookie jar, are the ones that stay.
std::optional<Record> EndingEvaluator::run_prepare_commands(const TrialPlan& plan) {
    if (needs_other_key(plan))
        if (std::optional<Record> failed = run_prepare_command(plan.number + 1)) return failed;
    return run_prepare_command(plan.number);
}

Record EndingEvaluator::observe(const TrialPlan& wanted, std::uint32_t messages, const Loop& loop) {
    if (messages == 0 && !is_watching_background_) return loop(wanted, nullptr, {});
    TrialPlan plan = wanted;
    if (!plan.replicated) plan.replicated = replica_for(plan);
    if (messages > 0 && setup_.prepare) {
        plan.number = context_.numbers.reserve(needs_other_key(plan) ? 2 : 1);
        std::optional<Record> failed = run_prepare_commands(plan);
        if (failed && plan.is_probe) return *failed;
        if (failed) {
            host_.prepare(Processes::fresh, {});
            failed = run_prepare_commands(plan);
        }
        if (failed) {
            failed->ending = Record::Ending::undecided;
            failed->why = "the --prepare command failed";
            return *failed;
        }
    }
    if (messages > 0) are_processes_new_ = false;
    if (plan.only_tries_request) return loop(plan, nullptr, {});
    const bool compares = setup_.compares_data();
    if (compares) recorder_.begin();
    Record record = compares ? run_with_haste(plan, loop) : loop(plan, nullptr, {});
    if (compares) {
        writes_ = recorder_.finish(plan, record);
        std::ranges::move(data_.file_writes(setup_.compared_files),
                          std::back_inserter(writes_.writes));
    }
    if (messages > 0 && record.ending != Record::Ending::undecided) conclude(plan, record);
    return record;
}

EndingEvaluator::ReferencePointer EndingEvaluator::reference(bool is_late) const {
    const std::scoped_lock lock(shared_->mutex);
    return is_late ? shared_->late_reference : shared_->reference;
}

void EndingEvaluator::compare_writes(const TrialWrites& writes, Record& record,
                                     bool is_late) const {
    const ReferencePointer known = reference(is_late);
    if (!known) return;
    ApplicationResult& result = record.application.value();
    if (has_baseline_order(result))
        static_cast<Comparison&>(result) = compare(*known, writes, !result.request_failure.empty());
    else if (const std::vector<SerialOrder> orders = known_orders(result); !orders.empty())
        compare_with_orders(orders, writes, compares_outcomes(result), result);
    // A failed request may leave nothing behind, but one before it or beside it has succeeded.
    if (result.changes.empty() && !result.differences.empty() &&
        !succeeded_calls(result.calls).empty())
        result.request_failure.clear();
    const bool is_undone = result.lacks_writes && result.request_failure.empty();
    result.stranded = is_undone ? stranded_rows(*known, writes) : std::vector<ChangedRow>();
    if (result.has_replica_exited)
        result.tolerated.insert(
            "a second replica exits at its start, so its service has run only once");
    {
        const std::scoped_lock lock(shared_->mutex);
        shared_->random_cells.mask(result);
    }
    // The timeline and the page end with the tables that differ.
    std::erase_if(record.events,
                  [](const Event& event) { return event.kind == Event::Kind::compared; });
    for (const TableDifference& difference : result.differences) {
        const Event last = record.events.back();
        record.events.push_back({.kind = Event::Kind::compared,
                                 .at = last.at + timing::event_gap,
                                 .message = 1,
                                 .what = difference_text(difference),
                                 .broker_time = last.broker_time});
    }
}

void EndingEvaluator::describe_baseline(Record& record) {
    ApplicationResult& result = record.application.value();
    const ReferencePointer known = reference();
    for (const Change& change : known ? known->changes_of(writes_) : std::vector<Change>())
        for (const std::size_t position : change.writes)
            if (const Write& write = writes_.writes[position];
                write.cause == Write::Cause::step && write.step > 0)
                record.traits.at(record.steps.at(write.step - 1)).is_work = true;
    for (std::uint32_t request = 0; request < setup_.requests.size(); ++request)
        if (setup_.has_key(request) && setup_.compares_data())
            result.keyed_requests.insert(request);

    std::set<std::string> seen;
    std::chrono::microseconds last_work{0};
    for (const Event& event : record.events) {
        if (event.message == 0) continue;
        const bool reacts =
            event.at - std::exchange(last_work, event.at) <= timing::prompt_reaction ||
            event.kind == Event::Kind::delivered;
        if (event.connection == 0 ||
            (!seen.insert(event.service).second && event.kind != Event::Kind::delivered))
            continue;
        const auto service =
            std::ranges::find(context_.topology.services, event.service, &Service::name);
        // A user who asks for one replica by name means it.
        const bool is_pinned = service->name.empty() ||
                               std::ranges::any_of(setup_.replicas, [&](const std::string& each) {
                                   return each.starts_with(service->name + "=");
                               });
        if (reacts && service->replicas == 1 && !is_pinned && setup_.has_sandbox())
            result.scalable.insert(service->name);
    }
}

/// A job that keeps failing cannot do its work. It must not repeat any, and nothing may wait for
/// it.
void EndingEvaluator::excuse_failed_job(const TrialPlan& plan, const TrialWrites& writes,
                                        Record& record) const {
    ApplicationResult& result = record.application.value();
    const bool may_drop_job = plan.has(Fault::always_fails);
    const bool has_kept_failing =
        record.was_struck &&
        (may_drop_job || (plan.has(Fault::killed_twice) && record.fault_positions.size() > 1));
    if (!has_kept_failing || record.is_cut_short) return;
    const ReferencePointer known = reference();
    if (!known) {
        // Only the effects are known, so a record of the failure cannot be seen.
        if (may_drop_job && !record.effects.contains(1)) record.given_up[1] = "";
        return;
    }
    using Kind = TableDifference::Kind;
    if (std::ranges::count(result.differences, Kind::repeated, &TableDifference::kind) > 0) {
        // What the fault itself prevents is not lost.
        if (may_drop_job) {
            std::erase_if(result.differences,
                          [](const TableDifference& each) { return each.kind == Kind::lost; });
            result.lacks_writes = false;
        }
        return;
    }
    if (result.differences.empty() ||
        (!may_drop_job && !result.lacks_writes && result.other_values.empty()))
        return;
    const FailedJob job = failed_job_in(*known, writes, record.fault_positions.back());
    if (job.marked_in.empty() && !may_drop_job) return;
    if (!job.awaited_in.empty()) {
        record.left = {1};
        record.last_seen_in[1] = *job.awaited_in.begin();
        record.ending = Record::Ending::unfinished;
        return;
    }
    result.stranded.clear();
    record.given_up[1] = listed(job.marked_in);
    static_cast<Comparison&>(result) = {.changes = std::move(result.changes)};
    std::erase_if(record.events,
                  [](const Event& event) { return event.kind == Event::Kind::compared; });
}

void EndingEvaluator::conclude(const TrialPlan& plan, Record& record) {
    ApplicationResult& result = record.application.value();
    if (setup_.compares_data()) record.effects = {{1, 1}};
    compare_writes(writes_, record, plan.awaits_later_timers);
    conclude_calls(plan, record);
    if (!plan.fault && !plan.is_probe && plan.serial_order.empty()) describe_baseline(record);
    excuse_failed_job(plan, writes_, record);
    if (plan.confirms) result.files = data_.written_files();
    const bool is_missing =
        result.lacks_writes || (!record.effects.contains(1) && record.given_up.empty());
    for (const auto& [place, is_in_log] : data_.leftovers()) {
        if (is_in_log && !is_missing) continue;
        record.left = {1};
        record.last_seen_in[1] = place;
        record.ending = Record::Ending::unfinished;
        host_.discard_processes();
    }
    if (!plan.is_probe)
        result.failed_checks = run_user_checks(context_, sandbox_, record.keys.front());
    const bool is_refused = !result.request_failure.empty() && result.changes.empty();
    if (is_missing && !is_refused && !record.has_worker_clock && record.ended.empty()) {
        record.ending = Record::Ending::undecided;
        record.why = fmt::format(
            "work is missing after {} s, and in real time redeliver cannot tell whether a timer "
            "would do it later",
            setup_.patience.count());
    }
}

}  // namespace redeliver::tester

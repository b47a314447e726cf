#include "tester/campaign/ending_evaluator.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "tester/campaign/set_up_command.h"
#include "tester/campaign/user_checks.h"
#include "tester/process/not_testable.h"
#include "tester/sandbox/restore_files.h"

namespace redeliver::tester {

std::unique_ptr<Evaluator> ending_evaluator(TrialHost& host, const TrialContext& context,
                                            ServerSet& servers, const Sandbox* sandbox) {
    return std::make_unique<EndingEvaluator>(host, context, servers, sandbox);
}

void EndingEvaluator::copy_baseline(const Evaluator& other) {
    const auto& first = dynamic_cast<const EndingEvaluator&>(other);
    facts_ = first.facts_;
    shared_ = first.shared_;
    // The last operation may have harmed a service that only this one needs.
    health_.needs_check = true;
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
    health_ = {};
    if (!files_before_restart_) return;
    data_.restore_servers(context_.seen.servers);
    if (sandbox_) files_before_restart_ = sandbox_->files().list();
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
    start_time_ = start.took;
    if (files_before_restart_) {
        add({{Purpose::idle, 0, 1}, start});
        facts_.has_files_per_process =
            sandbox_ &&
            have_left_files(sandbox_->files(), *files_before_restart_, pool_.processes());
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

bool EndingEvaluator::restore_for_probe() {
    if (restore_data()) return true;
    const std::scoped_lock lock(shared_->mutex);
    if (!data_.undo_failure().empty())
        seen().own_failures.insert(
            "redeliver could not undo the writes of a trial, and so cannot tell whether services "
            "go deaf: " +
            data_.undo_failure());
    return false;
}

Record EndingEvaluator::observe(const TrialPlan& wanted, std::uint32_t messages, const Loop& loop) {
    if (messages == 0 && !is_watching_background_) return loop(wanted, nullptr, {});
    TrialPlan plan = wanted;
    if (!plan.replicated) plan.replicated = replica_for(plan);
    if (messages > 0 && setup_.has_preparation()) {
        plan.number = context_.numbers.reserve(needs_other_key(plan) ? 2 : 1);
        std::optional<Record> failed = run_prepare_commands(plan);
        if (failed && plan.is_probe) return *failed;
        if (failed) {
            host_.prepare({Processes::fresh, start_reason::not_kept});
            failed = run_prepare_commands(plan);
        }
        if (failed) {
            failed->ending = Record::Ending::undecided;
            failed->why = setup_.has_flows() ? "the flow failed before this request"
                                             : "the --prepare command failed";
            return *failed;
        }
    }
    if (messages > 0) are_processes_new_ = false;
    if (plan.only_tries_request) return loop(plan, nullptr, {});
    for (Worker& worker : pool_.workers())
        if (worker.stack_log) messages > 0 ? worker.stack_log->resume() : worker.stack_log->stop();
    const bool compares = setup_.compares_data();
    if (compares) recorder_.begin();
    Record record = run_with_haste(plan, loop);
    if (compares) {
        TrialWrites writes = recorder_.finish(record);
        std::ranges::move(data_.file_writes(setup_.compared_files),
                          std::back_inserter(writes.writes));
        record.application.value().writes = std::make_shared<const TrialWrites>(std::move(writes));
    }
    if (messages > 0 && record.ending != Record::Ending::undecided) observe_end(plan, record);
    return record;
}

void EndingEvaluator::observe_end(const TrialPlan& plan, Record& record) {
    ApplicationResult& result = record.application.value();
    if (!plan.fault && !plan.is_probe && plan.serial_order.empty()) describe_baseline(record);
    if (plan.confirms) result.files = data_.written_files();
    result.leftovers = data_.leftovers();
    if (!plan.fault && !plan.is_probe &&
        !std::ranges::all_of(result.leftovers, &Leftover::is_in_log))
        host_.discard_processes();
    if (!plan.is_probe)
        result.failed_checks = run_user_checks(context_, sandbox_, record.keys.front());
}

Record EndingEvaluator::assessed(const TrialPlan& plan, const Record& record) const {
    const std::scoped_lock lock(shared_->mutex);
    return shared_->verdicts.assessed(plan, record);
}

References::Pointer EndingEvaluator::reference() const {
    const std::scoped_lock lock(shared_->mutex);
    return shared_->verdicts.references().baseline();
}

void EndingEvaluator::describe_baseline(Record& record) {
    ApplicationResult& result = record.application.value();
    const References::Pointer known = reference();
    for (const Change& change : known ? known->changes_of(*result.writes) : std::vector<Change>())
        for (const std::size_t position : change.writes)
            if (const Write& write = result.writes->writes[position];
                write.cause == Write::Cause::step && write.step > 0)
                record.traits.at(record.steps.at(write.step - 1)).is_work = true;
    // The end of a long loop matters as much as its beginning.
    for (auto& [step, traits] : record.traits) {
        Step next = step;
        ++next.occurrence;
        if (traits.leaves_trace && !record.traits.contains(next)) traits.is_incidental = false;
    }
    for (std::uint32_t request = 0; request < setup_.requests.size(); ++request)
        if (setup_.has_key(request) && setup_.compares_data())
            result.keyed_requests.insert(request);
    if (setup_.operation.has_second_customer) result.keyed_requests.insert(0);

    std::set<std::string> active;
    std::chrono::microseconds last_work{0};
    for (const Event& event : record.events) {
        if (event.message == 0) continue;
        const bool reacts =
            event.at - std::exchange(last_work, event.at) <= timing::prompt_reaction ||
            event.kind == Event::Kind::delivered;
        if (event.connection == 0 ||
            (!active.insert(event.service).second && event.kind != Event::Kind::delivered))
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

std::optional<std::string> EndingEvaluator::replica_for(const TrialPlan& plan) const {
    if (!plan.fault || !seen().replicable.contains(plan.fault->at.service)) return {};
    // Somebody must be there to take the job over.
    return plan.has(Fault::slow_work) ? std::optional(plan.fault->at.service) : std::nullopt;
}

}  // namespace redeliver::tester

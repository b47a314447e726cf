#include "tester/campaign/baselines/flow_operations.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/campaign/baselines/only_sqlite.h"
#include "tester/campaign/coverage/evidence_gaps.h"
#include "tester/trial/flows/candidates.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

using OperationState = FoundOperation::State;

constexpr std::size_t most_candidates = 100;
constexpr std::size_t most_other_operations = 3;

std::string label_of(const std::string& name, std::ptrdiff_t namesakes) {
    return namesakes == 0 ? name : fmt::format("{} ({})", name, namesakes + 1);
}

std::set<std::string> step_names_in(const Record& record) {
    std::set<std::string> names;
    for (const Step& step : record.steps) names.insert(step.name());
    return names;
}

/// Which places a baseline changes, and how: it adds, removes, or updates certain columns.
std::set<std::string> kinds_of_change_in(const Reference& reference) {
    const TrialWrites& writes = reference.evidence().baselines.front();
    std::set<std::string> kinds;
    for (const Change& change : reference.changes_of(writes)) {
        std::string kind = fmt::format("{} {}", change.place, static_cast<int>(change.operation));
        for (const auto& [column, cell] : change.cells)
            if (cell.old) kind += " " + column;
        kinds.insert(std::move(kind));
    }
    for (const OlderKeys& keys : writes.older_keys)
        if (keys.replaced > 0) kinds.insert(keys.place);
    return kinds;
}

/// `PUT /pages/{id} (call 3)`
std::string numbered_name(const FlowRequest& request) {
    return fmt::format("{} (call {})", request.name, request.occurrence);
}

/// A route that never succeeds is more likely a mistake in the flow than a negative test.
void list_refused(FlowSurvey& survey) {
    std::erase_if(survey.refused, [&](const std::string& text) {
        const std::string name = text.substr(0, text.rfind(" ("));
        const auto has_it = [&](const FoundOperation& each) {
            return each.operation.label == name;
        };
        if (survey.read_only.contains(name) || std::ranges::any_of(survey.operations, has_it))
            return false;
        survey.operations.push_back({{.label = name},
                                     OperationState::refused,
                                     "it fails in its flow" + text.substr(name.size())});
        return true;
    });
}

/// A queue for replies has another random name at each start.
bool is_named_in(const std::string& requests, const std::string& queue) {
    if (ids_in(queue).empty()) return requests.contains(" " + queue + " ");
    return masked(requests).contains(" " + masked(queue) + " ");
}

std::set<std::string> tables_updated_in(const Reference& reference) {
    std::set<std::string> tables;
    for (const RowPattern& row : reference.required())
        if (row.operation != Operation::insert) tables.insert(row.place);
    return tables;
}

/// The rows that were there before, and that this call of a trial has changed.
std::set<std::string> rows_changed_by(std::size_t call, const TrialWrites& trial) {
    std::set<std::string> rows;
    for (const Write& write : trial.writes) {
        // A store without a log does not say whose write it was.
        if (!write.before || write.cause == Write::Cause::timer ||
            (write.call != call && write.call != 0))
            continue;
        Row key = *write.before;
        std::erase_if(
            key, [&](const auto& cell) { return std::ranges::count(write.key, cell.first) == 0; });
        rows.insert(write.place + " " + cells_text(key));
    }
    return rows;
}

}  // namespace

void FlowOperations::take_up(const FlowOperation& operation, const Parked& parked) {
    job_.host.aim_at(operation);
    parts_.facts = parked.facts;
    job_.evidence = parked.evidence;
    parts_.baselines.set_spares(parked.spares);
}

void FlowOperations::add_common_idle_trial(std::uint32_t index) {
    const Observation* const idle = common_.evidence->find(Purpose::idle, index);
    sim::ensure(idle != nullptr, "the survey runs the idle trials for all operations");
    job_.evidence->add(*idle);
}

void FlowOperations::park() {
    parts_.shared_wait.pass();
    for (auto& [label, parked] : parked_)
        if (parked.evidence == job_.evidence) {
            parked.facts = parts_.facts;
            parked.spares = parts_.baselines.spares();
        }
}

FlowOperations::Parked FlowOperations::first_baseline_of(const FlowOperation& operation,
                                                         std::size_t changes) {
    take_up(operation, common_);
    job_.evidence = std::make_shared<SharedEvidence>(job_.setup);
    job_.evidence->facts() = common_.evidence->facts();
    add_common_idle_trial(0);
    parts_.processes.restore_or_restart();
    Record first = parts_.baselines.run_first();
    // A service may drop a request that it has seen, although the data was taken back.
    const auto traces = std::ranges::count_if(
        first.traits, [](const auto& each) { return each.second.leaves_trace; });
    if (std::cmp_less(traces, changes) && !job_.host.must_repeat() &&
        first.application.value().writes->writing_steps.empty())
        first = parts_.baselines.run_first_again();
    return {parts_.facts, job_.evidence, first};
}

/// Only baselines show how many operations a request's name has, so none of them may be wanted.
bool FlowOperations::is_left_out(const std::string& name, const ChooseOperation& choose) const {
    std::ptrdiff_t calls = 0;
    for (const FlowRun& run : parts_.scripts.flow_runs())
        calls += std::ranges::count_if(run.calls,
                                       [&](const HttpCall& each) { return each.has_name(name); });
    for (std::ptrdiff_t namesakes = 0; namesakes < calls; ++namesakes)
        if (choose(label_of(name, namesakes), 0) != OperationState::left_out) return false;
    return true;
}

void FlowOperations::find_operations(std::uint32_t flow, const ChooseOperation& choose,
                                     FlowSurvey& survey) {
    parts_.processes.restore_or_restart();
    const FlowRun& run = parts_.scripts.flow_runs().at(flow);
    std::vector<Candidate> candidates = candidates_of(flow, run, parts_.scripts.record_flow(flow));
    for (const Candidate& each : candidates)
        if (each.is_later_round && !each.call->has_failed())
            survey.repeats.insert(each.request.name + " (later calls)");
    std::erase_if(candidates, [](const Candidate& each) { return each.is_later_round; });
    if (candidates.size() > most_candidates)
        throw NotTestable(
            fmt::format("{} has {} different requests that may write, and the limit is {}: split "
                        "it into shorter flows",
                        parts_.scripts.flow_text(flow), candidates.size(), most_candidates));
    bool writes = false;
    std::string advice;
    for (const Candidate& candidate : candidates) {
        const std::string& name = candidate.request.name;
        const HttpCall& call = *candidate.call;
        if (call.has_failed()) {
            survey.refused.insert(
                fmt::format("{} ({})", name, call.reply ? status_text(*call.reply) : "no reply"));
            continue;
        }
        const auto has_its_name = [&](const FoundOperation& each) {
            return each.operation.requests.at(0).name == name;
        };
        const auto namesakes = std::ranges::count_if(survey.operations, has_its_name);
        FoundOperation found = {{.label = label_of(name, namesakes),
                                 .requests = {candidate.request},
                                 .is_idempotent = is_idempotent(call, run.key)}};
        if (is_left_out(name, choose)) {
            writes = true;
            found.state = OperationState::left_out;
            if (namesakes == 0) survey.operations.push_back(std::move(found));
            continue;
        }
        try {
            Parked parked = first_baseline_of(found.operation, call.is_safe() ? 0 : call.changes);
            if (job_.host.must_repeat()) return;
            const Reference reference = job_.evidence->reference_of(parked.first, parked.first);
            if (!why_nothing_is_compared(reference, job_.evidence->facts(), job_.setup).empty()) {
                const TrialWrites& own = reference.evidence().baselines.front();
                if (!call.is_safe() || !own.writing_steps.empty()) survey.read_only.insert(name);
                // A request with a step can be tested with --sqlite, so its advice wins.
                if (std::string text = advice_on_sqlite(job_, parked.first);
                    !text.empty() && (advice.empty() || !parked.first.steps.empty()))
                    advice = std::move(text);
                continue;
            }
            writes = true;
            const auto is_same = [&](const FoundOperation& each) {
                const auto other = parked_.find(each.operation.label);
                if (!has_its_name(each) || other == parked_.end()) return false;
                const Record& first = other->second.first;
                return step_names_in(first) == step_names_in(parked.first) &&
                       kinds_of_change_in(job_.evidence->reference_of(first, first)) ==
                           kinds_of_change_in(reference) &&
                       (each.operation.is_idempotent || !found.operation.is_idempotent);
            };
            if (std::ranges::any_of(survey.operations, is_same)) {
                survey.repeats.insert(numbered_name(candidate.request));
                continue;
            }
            parked_.emplace(found.operation.label, std::move(parked));
        } catch (const NotTestable& error) {
            writes = true;
            found.state = OperationState::untestable;
            found.why = error.what();
            job_.host.prepare({Processes::fresh, start_reason::not_kept, job_.idle_watch_length()});
        }
        survey.operations.push_back(std::move(found));
    }
    if (writes || job_.host.must_repeat()) return;
    throw NotTestable(fmt::format(
        "{} writes nothing that redeliver compares, so it has no operation to test{}{}",
        parts_.scripts.flow_text(flow), advice.empty() ? "" : ": " + advice,
        survey.refused.empty() ? "" : "; these requests fail: " + listed(survey.refused)));
}

/// The other request goes first. The operation must then change one of its rows, or no row at all.
bool FlowOperations::shares_row(FlowOperation operation, const FlowRequest& other) {
    operation.requests = {operation.requests.at(0), other};
    job_.host.aim_at(operation);
    parts_.processes.restore_or_restart();
    const Record record = job_.host.run_trial({.is_probe = true, .serial_order = {{1}, {0}}}, 1);
    const ApplicationResult& result = record.application.value();
    if (record.ending == Record::Ending::undecided || result.calls.size() < 2 ||
        !result.calls.front().failure.empty() ||
        plain_bytes(parts_.scripts.prepared_calls().at({1}).request) ==
            plain_bytes(parts_.scripts.prepared_calls().at({}).request))
        return false;
    const std::set<std::string> theirs = rows_changed_by(1, *result.writes);
    const std::set<std::string> own = rows_changed_by(2, *result.writes);
    return !theirs.empty() && (own.empty() || std::ranges::find_first_of(own, theirs) != own.end());
}

void FlowOperations::add_overlaps(FlowOperation& operation, FlowSurvey& survey) {
    const auto tables_of = [&](const FlowOperation& each) {
        const Record& first = parked_.at(each.label).first;
        return tables_updated_in(job_.evidence->reference_of(first, first));
    };
    take_up(operation, parked_.at(operation.label));
    operation.has_second_customer = parts_.scripts.has_second_customer();
    const std::set<std::string> tables = tables_of(operation);
    std::vector<const FlowOperation*> others;
    const auto may_share_row = [&](const FoundOperation& other) {
        if (!parked_.contains(other.operation.label))
            return other.state == OperationState::left_out && !tables.empty();
        return std::ranges::find_first_of(tables, tables_of(other.operation)) != tables.end();
    };
    for (const FoundOperation& each : survey.operations)
        if (&each.operation != &operation && may_share_row(each)) others.push_back(&each.operation);
    // Every request may update the same session, so those with a similar path come first.
    const std::vector<std::string> path = segments_of(operation.label);
    std::ranges::stable_sort(others, std::greater(), [&](const FlowOperation* each) {
        const std::vector<std::string> its_path = segments_of(each->label);
        return std::ranges::mismatch(path, its_path).in1;
    });
    for (std::size_t i = 0; i < others.size() && !job_.host.must_repeat(); ++i) {
        const FlowRequest& other = others[i]->requests.at(0);
        const bool has_room =
            operation.requests.size() <= most_other_operations && i < 2 * most_other_operations;
        if (has_room && shares_row(operation, other))
            operation.requests.push_back(other);
        else if (parked_.contains(others[i]->label))
            survey.apart.insert(fmt::format("{} during {}", others[i]->label, operation.label));
    }
    // The key makes an identical copy harmless, and a second customer has rows of its own.
    const FlowRequest own = operation.requests.at(0);
    if (!operation.is_idempotent || tables.empty() || job_.host.must_repeat()) return;
    if (shares_row(operation, own))
        operation.requests.push_back(own);
    else
        survey.apart.insert(fmt::format("{0} with a new key during {0}", operation.label));
}

/// Works on a copy of the evidence until it has succeeded, so that it can be repeated.
void FlowOperations::finish_baselines(const FlowOperation& operation) {
    Parked& parked = parked_.at(operation.label);
    take_up(operation, parked);
    parts_.facts.own_files.exist = common_.facts.own_files.exist;
    job_.evidence = std::make_shared<SharedEvidence>(job_.setup);
    job_.evidence->facts() = parked.evidence->facts();
    for (const Observation& trial : parked.evidence->unlocked().trials()) job_.evidence->add(trial);
    add_common_idle_trial(1);
    parts_.processes.forget_health();
    parts_.processes.restore_or_restart();
    const Record second = parts_.baselines.learn_by_data(parked.first);
    if (job_.host.must_repeat()) return;
    // The campaign asks for this one first.
    ApplicationBaselines::Spares spares = parts_.baselines.spares();
    spares.emplace_hint(spares.lower_bound(Processes::fresh), Processes::fresh, second);
    parts_.baselines.set_spares(std::move(spares));
    parked.evidence = job_.evidence;
}

void FlowOperations::add_baselines(FlowSurvey& survey, std::size_t operation) {
    park();
    FoundOperation& found = survey.operations.at(operation);
    found.operation.requests.resize(1);
    take_up(found.operation, parked_.at(found.operation.label));
    if (parts_.processes.have_had_fault() || job_.pool.processes().empty())
        job_.host.prepare({Processes::fresh, start_reason::baseline});
    try {
        add_overlaps(found.operation, survey);
        if (!job_.host.must_repeat()) finish_baselines(found.operation);
    } catch (const NotTestable& error) {
        found.state = OperationState::untestable;
        found.why = error.what();
        job_.host.prepare({Processes::fresh, start_reason::not_kept});
    }
}

const Record& FlowOperations::first_baseline(const std::string& operation) const {
    return parked_.at(operation).first;
}

std::set<std::string> FlowOperations::unreached() const {
    std::set<std::string> services = job_.pool.called_services();
    std::string requests;
    for (const auto& [label, parked] : parked_)
        for (const Event& event : parked.first.events) {
            if (event.connection != 0) services.insert(event.service);
            if (event.kind == Event::Kind::delivered || event.server == "Redis")
                requests += fmt::format(" {} {} ", event.what, event.reply);
        }
    std::set<std::string> names;
    for (const Service& service : job_.context.topology.services)
        if (!service.is_request && !services.contains(service.name))
            names.insert("the service " + service.name);
    for (const auto& [input, is_in_entry] : job_.context.seen.inputs)
        if (!is_named_in(requests, input)) names.insert(fmt::format("'{}'", input));
    return names;
}

FlowSurvey FlowOperations::survey(const ChooseOperation& choose) {
    job_.host.aim_at({});
    parts_.facts = {};
    job_.evidence = std::make_shared<SharedEvidence>(job_.setup);
    parked_.clear();
    parts_.background.watch_idle();
    if (!job_.host.must_repeat()) parts_.scripts.record_flows();
    common_ = {parts_.facts, job_.evidence, {}};
    FlowSurvey survey;
    for (std::uint32_t flow = 0; flow < job_.setup.flows.size() && !job_.host.must_repeat(); ++flow)
        find_operations(flow, choose, survey);
    const auto lacks_baseline = [](const FoundOperation& each) {
        return each.state == OperationState::left_out;
    };
    if (std::ranges::none_of(survey.operations, lacks_baseline)) survey.unreached = unreached();
    for (std::size_t i = 0; i < survey.operations.size(); ++i) {
        FoundOperation& found = survey.operations[i];
        if (const OperationState state = choose(found.operation.label, i);
            state != OperationState::chosen)
            found.state = state;
    }
    list_refused(survey);
    if (job_.host.must_repeat()) return {};
    take_up({}, common_);
    // The recurring work is the same for all operations, so only one of them tests it.
    if (const auto first =
            std::ranges::find(survey.operations, OperationState::chosen, &FoundOperation::state);
        first != survey.operations.end()) {
        if (std::optional<Record> watch = parts_.background.watch_schedule()) {
            parked_.at(first->operation.label)
                .evidence->add({{Purpose::schedule}, std::move(*watch)});
        } else if (std::ranges::none_of(survey.operations, lacks_baseline)) {
            std::vector<const Record*> baselines;
            baselines.reserve(parked_.size());
            for (const auto& [label, parked] : parked_) baselines.push_back(&parked.first);
            stop_if_only_sqlite(job_, baselines);
        }
    }
    parts_.background.start_second_time();
    common_.facts = parts_.facts;
    return survey;
}

Record FlowOperations::turn_to_operation() {
    const Parked& parked = parked_.at(job_.setup.operation.label);
    take_up(job_.setup.operation, parked);
    // The last operation may have harmed a service that only this one needs.
    if (parts_.processes.have_had_fault()) parts_.processes.set_needs_check(true);
    return parked.first;
}

}  // namespace redeliver::tester

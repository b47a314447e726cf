#include "tester/causes/actions.h"

#include <algorithm>
#include <map>
#include <sstream>
#include <utility>

#include "sim/ascii.h"
#include "tester/causes/harmless.h"
#include "tester/causes/step_labels.h"
#include "tester/endings/best_effort.h"
#include "tester/endings/job_libraries.h"
#include "tester/endings/questions.h"

namespace redeliver::tester {
namespace {

using RowsByStep = std::map<std::size_t, std::vector<const Write*>>;

std::string word_at(const std::string& text, int index) {
    std::istringstream words(text);
    std::string word;
    for (int i = 0; i <= index; ++i)
        if (!(words >> word)) return {};
    return word;
}

bool has_word(const std::string& text, const std::string& word) {
    return !word.empty() && contains_text(" " + text + " ", " " + word + " ");
}

bool pops(std::string_view verb) {
    return contains_text(verb, "POP") || contains_text(verb, "LMOVE");
}

/// Redis is a store and a broker at once, and a library's script does not say which it means.
Action::Kind kind_on_redis(const Action& action, const KnownPlaces& places, bool is_application) {
    using Kind = Action::Kind;
    const std::string verb = action.verb();
    // A pop that finds nothing only looks, as for a flag that would cancel the job.
    if (pops(verb) && is_application) return action.found_nothing() ? Kind::read : Kind::fetch;
    // Only its reply has made this script a step, so it has brought the job.
    if (is_application && action.traits.is_late && action.traits.is_job &&
        action.traits.changes_broker && !action.found_nothing())
        return Kind::fetch;
    if (action.is_enqueue) return Kind::publish;
    if (!action.traits.leaves_trace) return Kind::read;
    for (const auto& [key, service] : places.queues)
        if (has_word(action.event->request, key) &&
            (service != action.step.service || !action.traits.is_job || verb.ends_with("PUSH")))
            return action.traits.changes_broker ? Kind::publish : Kind::other;
    const auto is_compared = [&](const Write* row) { return places.compared.contains(row->place); };
    if (action.traits.is_work || std::ranges::any_of(action.rows, is_compared)) return Kind::write;
    // A mark that expires has no row.
    if (action.rows.empty() && is_one_of(verb, {"SET", "SETNX", "SETEX", "SADD", "HSETNX"}))
        return Kind::write;
    const bool removes = contains_text(action.step.command, "ZREM ") || verb == "LREM";
    return removes && is_application && action.traits.is_job ? Kind::ack : Kind::other;
}

Action::Kind kind_of(const Action& action, const KnownPlaces& places, bool is_application) {
    using Kind = Action::Kind;
    const Event& event = *action.event;
    const std::string verb = action.verb();
    if (event.kind == Event::Kind::delivered || event.kind == Event::Kind::claimed)
        return Kind::fetch;
    if (is_one_of(verb, {"BASIC.NACK", "BASIC.REJECT"})) return Kind::reject;
    if (event.kind == Event::Kind::acknowledged) return Kind::ack;
    if (is_one_of(verb, {"ROLLBACK", "ABORTTRANSACTION"})) return Kind::rollback;
    if (is_one_of(verb, {"XADD", "PUBLISH", "BASIC.PUBLISH", "PRODUCE", "SENDMESSAGE",
                         "SENDMESSAGEBATCH"}))
        return Kind::publish;
    const model::Access access = action.traits.access;
    if (access == model::Access::commits) return Kind::commit;
    if (event.server == "Redis") return kind_on_redis(action, places, is_application);
    if (access == model::Access::reads) return Kind::read;
    if (event.server == "HTTP" || event.server == "SMTP") return Kind::call;
    if (action.traits.is_for_broker) return Kind::other;
    // A statement that is not known, such as the call of a function, may be any of these.
    if (access == model::Access::writes) return Kind::write;
    return verb == "SELECT" ? Kind::read : Kind::other;
}

/// No request says whose it is, so a process counts as doing one thing at a time. Only an attempt
/// that a fault holds lets another one pass.
void number_attempts(const Record& record, std::vector<Action>& actions) {
    std::map<std::string, std::size_t> current;
    std::map<std::string, const Action*> previous;
    std::map<std::string, std::size_t> at_fault;
    std::size_t last = 0;
    std::size_t before_request = 0;
    auto action = actions.begin();
    for (const Event& event : record.events) {
        if (event.kind == Event::Kind::published) before_request = last;
        if (event.kind == Event::Kind::started) current.erase(event.who);
        if (event.kind == Event::Kind::resumed) {
            current[event.who] = at_fault[event.who];
            before_request = 0;
        }
        if (action == actions.end() || action->event != &event) continue;
        std::size_t& attempt = current[event.who];
        // An ORM may find a job with one query, and load it with a second.
        const Action* const before = std::exchange(previous[event.who], &*action);
        const bool loads_job = before != nullptr && before->is(Action::Kind::read) &&
                               before->is_poll() && before->shares_target(*action) &&
                               before->event->connection == event.connection &&
                               before->statement() != action->statement();
        const bool takes_work = action->kind == Action::Kind::fetch ||
                                (record.application && action->is_poll() && !loads_job);
        const bool is_new_request = !action->traits.is_job && attempt <= before_request;
        if (attempt == 0 || is_new_request || (takes_work && !action->is_fault())) attempt = ++last;
        if (action->is_fault()) at_fault[event.who] = attempt;
        (action++)->attempt = attempt;
    }
}

bool is_refused(const Action& action, const std::vector<Action>& actions) {
    return std::ranges::any_of(actions, [&](const Action& each) {
        return each.is_fault() && each.step == action.step &&
               is_one_of(each.event->fault->name, {"failed", "memory full", "always fails"});
    });
}

/// The COMMIT or ROLLBACK that comes next, even if a fault has kept it from arriving.
const Action* end_of_transaction(const Action& write, const std::vector<Action>& actions) {
    const Action* end = nullptr;
    for (std::size_t i = write.index + 1; i < actions.size(); ++i) {
        const Action& each = actions[i];
        if (each.event->connection != write.event->connection ||
            (each.kind != Action::Kind::commit && each.kind != Action::Kind::rollback))
            continue;
        end = &each;
        if (!each.is_fault()) break;
    }
    return end;
}

/// `rows` is null unless the trial has recorded its writes.
void find_commit(Action& action, const std::vector<Action>& actions, const RowsByStep* rows) {
    using Kind = Action::Kind;
    const bool may_last =
        action.is(Kind::write) || action.is(Kind::call) || action.is(Kind::publish);
    if (!may_last || is_refused(action, actions)) return;
    if (action.kind != Kind::write || action.event->server == "Redis") {
        if (action.kind != Kind::write || action.traits.changes_broker ||
            (!action.traits.is_for_broker && !action.found_nothing()))
            action.commit = action.index;
        return;
    }
    const auto take_rows = [&](std::size_t step) {
        if (rows != nullptr && rows->contains(step))
            for (const Write* const row : rows->at(step))
                if (action.touches(row->place)) action.rows.push_back(row);
        return !action.rows.empty();
    };
    const Action* const end = end_of_transaction(action, actions);
    const bool is_committed = end != nullptr && end->is(Kind::commit);
    if (action.traits.leaves_trace && take_rows(action.steps_begun)) {
        action.commit = action.index;
    } else if (is_committed && take_rows(end->steps_begun)) {
        action.commit = end->index;
    } else if (rows == nullptr || take_rows(0)) {
        // Without a log of writes, only PostgreSQL's replies say whether a transaction is open.
        if (action.traits.leaves_trace && (end == nullptr || action.event->server == "PostgreSQL"))
            action.commit = action.index;
        else if (is_committed)
            action.commit = end->index;
    }
}

/// Such a step adds a row to a place for jobs, and takes none from there.
std::set<std::string> enqueues_in(const Record& baseline) {
    const std::shared_ptr<const TrialWrites>& writes = baseline.application.value().writes;
    if (!writes) return {};
    std::vector<std::string> commands;
    commands.reserve(baseline.steps.size());
    for (const Step& step : baseline.steps) commands.push_back(step.command);
    ColumnRoles roles;
    recognise_libraries({writes.get()}, commands, roles);
    std::set<std::string> adding;
    std::set<std::string> taking;
    for (const Write& write : writes->writes) {
        const JobLibrary* const library = library_of(roles, write.place);
        if (library == nullptr || !write.place.starts_with("Redis ") ||
            write.cause != Write::Cause::step || write.step == 0 ||
            write.step > baseline.steps.size())
            continue;
        const std::string name = baseline.steps[write.step - 1].name();
        if (!write.after) taking.insert(name);
        if (!write.before && is_ignored(library->jobs, write.place)) adding.insert(name);
    }
    // A worker notes the job that it has just taken in the same way.
    std::set<std::string> at_work;
    std::set<std::string> enqueues;
    for (const Step& step : baseline.steps) {
        const StepTraits& traits = baseline.traits.at(step);
        if (traits.is_work || !traits.is_job) at_work.insert(step.service);
        if (adding.contains(step.name()) && !taking.contains(step.name()) &&
            at_work.contains(step.service))
            enqueues.insert(step.name());
    }
    return enqueues;
}

}  // namespace

bool contains_text(std::string_view text, std::string_view part) { return text.contains(part); }

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
}

bool Action::is_poll() const {
    return traits.is_late && !traits.is_for_broker && (kind == Kind::read || kind == Kind::write);
}

bool Action::found_nothing() const {
    return !is_fault() && !is_effect() &&
           is_one_of(event->reply, {"", "0", "f", "(nil)", "(integer) 0"});
}

std::string Action::verb() const { return sim::upper_case(word_at(step.command, 0)); }

std::string Action::statement() const {
    return sim::lower_case(event->request.substr(0, event->request.find("' with ")));
}

bool Action::may_share_row(const Action& other) const {
    const auto key_of = [](const Write* write) {
        Row key = write->after ? *write->after : write->before.value();
        std::erase_if(
            key, [&](const auto& cell) { return std::ranges::count(write->key, cell.first) == 0; });
        return key;
    };
    return rows.empty() || other.rows.empty() ||
           std::ranges::find_first_of(rows, other.rows, {}, key_of, key_of) != rows.end();
}

bool Action::touches(std::string_view table) const {
    if (std::ranges::any_of(rows, [&](const Write* row) { return row->place == table; }))
        return true;
    if (target.empty() ||
        holds_messages(table) != (kind == Kind::publish && event->server != "Redis"))
        return false;
    // Either name may have a database or a schema before it.
    return table == target || table == step.command || table == event->server + " " + target ||
           table.ends_with("." + target) || target.ends_with("." + std::string(table));
}

KnownPlaces places_in(const Record& baseline, const Record& trial) {
    KnownPlaces places;
    if (!baseline.application || !trial.application) return places;
    for (const Record* const record : {&baseline, &trial})
        for (const ChangedRow& row : record->application.value().changes)
            places.compared.insert(row.table);
    const ApplicationResult& result = trial.application.value();
    for (const TableDifference& each : result.differences) places.damaged.insert(each.table);
    if (!result.request_failure.empty() && !result.differences.empty() &&
        std::ranges::all_of(result.changes, is_named_like_bookkeeping, &ChangedRow::table))
        for (const ChangedRow& row : result.changes) places.damaged.insert(row.table);
    for (const Assumption& each : result.assumptions)
        if (claim_in(each.claim)->claim == Claim::best_effort)
            places.best_effort.push_back(each.table);
    places.enqueues = enqueues_in(baseline);
    for (const Event& event : baseline.events) {
        if (event.server != "Redis" || !pops(word_at(event.what, 0))) continue;
        // A pop from several lists names the one in its reply.
        const std::string replied = word_at(event.reply, 0);
        places.queues.emplace(
            has_word(event.request, replied) ? replied : word_at(event.request, 1), event.service);
    }
    return places;
}

/// Steps are listed as they begin, and events as they end. A step that a fault has held or cut
/// belongs to its connection, so an equal request from another connection takes the next one.
std::vector<Action> executed_steps(const Record& record, std::uint32_t message) {
    std::map<std::string, std::set<std::size_t>> waiting;
    for (std::size_t i = 0; i < record.steps.size(); ++i)
        if (record.steps[i].message == message) waiting[record.steps[i].name()].insert(i);
    std::map<std::pair<std::uint64_t, std::string>, std::size_t> held;
    std::vector<Action> actions;
    std::size_t faults = 0;
    std::size_t begun = 0;
    for (const Event& event : record.events) {
        // The step that waits for a lock has begun, and has no event yet.
        if (event.kind == Event::Kind::resumed && record.application &&
            record.application->has_lock_wait)
            ++begun;
        if (event.connection == 0 || (event.message != message && !event.fault)) continue;
        const std::string name = Step{.command = event.what, .service = event.service}.name();
        std::size_t position = record.steps.size();
        if (event.fault) {
            if (faults < record.fault_positions.size())
                position = record.fault_positions[faults++] - 1;
            if (position < record.steps.size() &&
                waiting[record.steps[position].name()].erase(position) > 0)
                held[{event.connection, record.steps[position].name()}] = position;
        } else if (const auto own = held.extract({event.connection, name})) {
            position = own.mapped();
        } else if (std::set<std::size_t>& left = waiting[name]; !left.empty()) {
            position = left.extract(left.begin()).value();
        } else if (!record.application) {
            // A batch is a step of its first message only.
            position = static_cast<std::size_t>(std::ranges::find(record.steps, name, &Step::name) -
                                                record.steps.begin());
        }
        if (position >= record.steps.size() || !record.traits.contains(record.steps[position]))
            continue;
        begun = std::max(begun, position + 1);
        actions.push_back({.event = &event,
                           .step = record.steps[position],
                           .traits = record.traits.at(record.steps[position]),
                           .index = actions.size(),
                           .steps_begun = begun,
                           .columns = columns_of(event)});
        // A job that comes again for ever shows its pattern early.
        if (actions.size() == most_actions) break;
    }
    return actions;
}

std::vector<Action> actions_of(const Record& record, std::uint32_t message,
                               const KnownPlaces& places) {
    std::vector<Action> actions = executed_steps(record, message);
    RowsByStep rows;
    const bool knows_rows = record.application && record.application->writes;
    if (knows_rows)
        for (const Write& write : record.application->writes->writes)
            rows[write.step].push_back(&write);
    for (Action& action : actions) {
        action.is_enqueue = places.enqueues.contains(action.step.name());
        const bool is_on_redis = action.event->server == "Redis";
        const bool has_key_in_name = !is_on_redis || record.application;
        action.target = word_at(has_key_in_name ? action.step.command : action.event->request, 1);
        if (is_on_redis && action.traits.changes_broker && !action.is_fault())
            for (const Write* const row : rows[action.steps_begun])
                if (row->place.starts_with("Redis ")) action.rows.push_back(row);
        action.kind = kind_of(action, places, record.application.has_value());
    }
    number_attempts(record, actions);
    for (Action& action : actions) find_commit(action, actions, knows_rows ? &rows : nullptr);
    mark_harmless(actions, places, record.application.has_value());
    return actions;
}

}  // namespace redeliver::tester

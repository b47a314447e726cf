// The repairs that guard a status change with the expected previous status, as in `UPDATE orders
// SET status = 'sent' WHERE status = 'pending'`.

#include <fmt/format.h>

#include <ranges>
#include <set>
#include <utility>

#include "scenarios/pipeline/reading.h"
#include "scenarios/pipeline/repairs.h"
#include "scenarios/pipeline/step_lists.h"

namespace redeliver::pipeline {

namespace {

using json::text_value;
using EarlierSteps = std::vector<const Step*>;

bool sets_status(const Step& step, const Table& table) {
    return is_write(step) && step.name == table.name && !step.status.empty();
}

bool changes_something(const Step& step) {
    return is_write(step) || step.verb == Verb::call || step.verb == Verb::publish;
}

/// Whether the step sends a message to the handler, directly or as a dead letter.
bool leads_to(const Design& design, const Step& step, const Handler& handler) {
    if (handler.trigger == Trigger::rows)
        return step.verb == Verb::insert && step.name == handler.poll.table;
    if (handler.trigger != Trigger::queue || step.verb != Verb::publish) return false;
    return step.target == handler.queue ||
           design.queues[step.target].dead == design.queues[handler.queue].name;
}

/// The status that the row has after the handler's steps in `path`, if no other message interferes.
/// Searches upstream handlers if these steps set none. Empty if there is no row yet. `seen` stops
/// the search if the queues form a cycle.
std::string status_after(const Design& design, const Table& table, const Handler& handler,
                         const EarlierSteps& path, std::set<const Handler*>& seen) {
    for (const Step* const step : path | std::views::reverse)
        if (sets_status(*step, table)) return step->status;
    if (handler.poll.table == table.name && !handler.poll.where.empty()) return handler.poll.where;
    seen.insert(&handler);
    for (const Handler& sender : design.handlers) {
        bool sends = false;
        for_each_step(sender, [&](const Step& step) { sends |= leads_to(design, step, handler); });
        if (!sends || seen.contains(&sender)) continue;
        // If the sender reaches this handler only from a branch, its main steps may not have run.
        EarlierSteps main;
        if (std::ranges::any_of(sender.steps,
                                [&](const Step& step) { return leads_to(design, step, handler); }))
            for (const Step& step : sender.steps) main.push_back(&step);
        return status_after(design, table, sender, main, seen);
    }
    return table.is_keyed ? "new" : "";
}

/// Adds a `from` condition to the updates of one table's status in one list of steps.
class Guard {
public:
    Guard(const Design& design, const Table& table, const StepList& list,
          scenarios::Redesign& repair)
        : design_(design),
          table_(table),
          list_(list),
          steps_(list.steps),
          written_(list.written),
          repair_(repair) {}

    std::optional<WrittenSteps> run() {
        bool has_changed = false;
        // Go backwards, so that an edit does not shift the positions that are still to be visited.
        for (std::size_t at = steps_.size(); at-- > 0;) has_changed |= guard(at);
        return has_changed ? std::optional(written_) : std::nullopt;
    }

private:
    bool guard(std::size_t at) {
        const Step& step = steps_[at];
        if (step.verb != Verb::update || !sets_status(step, table_)) return false;
        if (has_branch(step) || step.add != 0) return false;
        EarlierSteps path = list_.earlier;
        for (std::size_t each = 0; each < at; ++each) path.push_back(&steps_[each]);
        std::set<const Handler*> seen;
        const std::string from = !step.where.empty()
                                     ? step.where
                                     : status_after(design_, table_, list_.handler, path, seen);
        if (from.empty()) return remove_reset(at);
        if (from == step.status || !add_condition(at, from, path)) return false;
        say(step.where.empty()
                ? fmt::format("{} sets {} only from {}", list_.handler.name, step.status, from)
                : fmt::format("{} does nothing unless it can set {}", list_.handler.name,
                              step.status));
        return true;
    }

    /// Removes the update from an upsert of the initial status, so that a duplicate cannot reset
    /// the row. There is no previous status to guard it with.
    bool remove_reset(std::size_t at) {
        const bool is_upsert = std::ranges::any_of(list_.handler.steps, [&](const Step& each) {
            return sets_status(each, table_) && each.status == steps_[at].status &&
                   each.if_exists && &*each.if_exists == &steps_;
        });
        if (!is_upsert) return false;
        written_.erase(written_.begin() + static_cast<std::ptrdiff_t>(at));
        untouched_ = at;
        say(fmt::format("{} sets {} only if the row is missing", list_.handler.name,
                        steps_[at].status));
        return true;
    }

    /// Makes the update at `at` conditional on the status `from`. If the condition fails, the
    /// neighboring writes and the later effects are skipped too.
    bool add_condition(std::size_t at, const std::string& from, const EarlierSteps& path) {
        const auto [first, last] = unit_around(at);
        if (last > untouched_) return false;
        const bool is_alone = last == first + 1;
        const bool has_later_effects = std::any_of(
            steps_.begin() + static_cast<std::ptrdiff_t>(last), steps_.end(), changes_something);
        const bool drops = !is_alone || has_later_effects;
        if (drops && !may_drop(path)) return false;
        if (!drops && !steps_[at].where.empty()) return false;
        set_option(written_[at], "from", text_value(from));
        untouched_ = first;
        if (!drops) return true;

        repair_.drops_messages = true;
        const std::string key = table_.is_keyed ? "else" : "if_missing";
        const WrittenSteps later = slice(written_, last, written_.size());
        WrittenSteps missed = is_alone ? WrittenSteps{} : one_step("rollback");
        // The row may already have the new status from this handler's attempt before a crash. Read
        // it, and still run the later steps in that case.
        if (has_later_effects) {
            json::Value& read = missed.emplace_back(text_value("read " + table_.name));
            set_option(read, "where", text_value(steps_[at].status));
            set_option(read, key, json::list_value(answer_of(list_.handler)));
        }
        set_option(written_[at], key, json::list_value(missed + later));
        if (!is_alone && !list_.is_in_transaction(at))
            written_ = slice(written_, 0, first) + one_step("begin") +
                       slice(written_, first, last) + one_step("commit") + later;
        return true;
    }

    /// The range of steps that must commit together with the update: the rest of its transaction,
    /// or else the adjacent writes to other tables, as long as they have no branches.
    std::pair<std::size_t, std::size_t> unit_around(std::size_t at) const {
        std::size_t first = at;
        std::size_t last = at + 1;
        if (list_.is_in_transaction(at)) {
            while (last < steps_.size() && list_.is_in_transaction(last)) ++last;
            return {first, last};
        }
        const auto joins = [&](const Step& step) {
            return is_write(step) && step.name != table_.name && !has_branch(step) &&
                   !has_error_branch(step);
        };
        while (first > 0 && joins(steps_[first - 1])) --first;
        while (last < untouched_ && joins(steps_[last])) ++last;
        return {first, last};
    }

    bool may_drop(const EarlierSteps& path) const {
        // A poller of another table must not drop its message, because the polled row would stay
        // and be polled forever.
        if (list_.handler.trigger == Trigger::rows && list_.handler.poll.table != table_.name)
            return false;
        // Do not drop a message after a call. A charge, for example, would need a refund, which
        // only the design's author can write.
        return std::ranges::count(path, Verb::call, &Step::verb) == 0;
    }

    void say(const std::string& clause) {
        if (!repair_.says.contains(clause))
            repair_.says += (repair_.says.empty() ? "" : ", and ") + clause;
    }

    const Design& design_;
    const Table& table_;
    const StepList& list_;
    const Steps& steps_;
    WrittenSteps written_;
    /// Before this position, `written_` still matches `steps_`.
    std::size_t untouched_ = steps_.size();
    scenarios::Redesign& repair_;
};

/// Adds a repair that guards the table's status in the handler `only`, or in all handlers if `only`
/// is null.
void add_guards(const Design& design, const Table& table, const Handler* only,
                std::vector<scenarios::Redesign>& all) {
    scenarios::Redesign repair{.settings = {}, .says = {}, .guards = {table.name}};
    repair.settings = rewrite_lists(design, [&](const StepList& list) {
        return only == nullptr || only == &list.handler ? Guard(design, table, list, repair).run()
                                                        : std::nullopt;
    });
    repair.says = fmt::format("guard the status of {}: {}", table.name, repair.says);
    if (!repair.settings.empty() &&
        std::ranges::count(all, repair.says, &scenarios::Redesign::says) == 0)
        all.push_back(std::move(repair));
}

}  // namespace

std::vector<scenarios::Redesign> status_repairs(const Design& design, const Promise& broken) {
    std::vector<scenarios::Redesign> all;
    for (const Table& table : design.tables) {
        // On a keyed table, only the first message of a key would find the row in its initial
        // status. So guard such a table only for a violated `ends_as` promise about it.
        if (table.is_keyed &&
            (broken.kind != Promise::Kind::ends_as || table.name != broken.effect.name))
            continue;
        for (const Handler& handler : design.handlers) add_guards(design, table, &handler, all);
        add_guards(design, table, nullptr, all);
    }
    // `never_with` wants one of its two rows to be missing. So mark both tables as ones whose
    // writes a repair may skip on purpose.
    if (broken.kind == Promise::Kind::never_with)
        for (const std::string& name : {broken.effect.name, broken.other.name})
            for (scenarios::Redesign& each : all)
                if (find_named(design.tables, name) != nullptr) each.guards.push_back(name);
    return all;
}

}  // namespace redeliver::pipeline

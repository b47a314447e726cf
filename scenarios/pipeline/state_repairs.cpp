// The repairs for races on keyed rows, and for a compensation that runs before the insert that it
// should undo.

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "scenarios/pipeline/reading.h"
#include "scenarios/pipeline/repairs.h"
#include "scenarios/pipeline/step_lists.h"

namespace redeliver::pipeline {

namespace {

using json::text_value;
using enum Promise::Kind;

bool has_condition(const Step& step) {
    return step.condition.kind != Condition::Kind::none || !step.where.empty();
}

/// Whether all writes to the table set the same status and add the same amount. "if newer" is safe
/// only then: all updates by one message have the same version, so only its first would be applied.
bool has_one_kind_of_write(const Design& design, const Table& table) {
    std::set<std::pair<std::string, std::int64_t>> kinds;
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) {
            if (is_write(step) && step.name == table.name) kinds.emplace(step.status, step.add);
        });
    return kinds.size() == 1;
}

/// Returns a warning if a call or publish after the write still runs for an older message. The
/// repair cannot skip that step: after a crash, the redelivered message is not newer than its own
/// update, so the step would never run.
std::string stale_effects(const Design& design, const Table& table) {
    for (const Handler& handler : design.handlers) {
        bool has_written = false;
        for (const Step& step : handler.steps) {
            if (has_written && (step.verb == Verb::call || step.verb == Verb::publish))
                return fmt::format(
                    "; '{}' still runs for an older message, so its receiver must compare versions "
                    "too",
                    words_of(step));
            has_written |= is_write(step) && step.name == table.name;
        }
    }
    return {};
}

/// How one list of steps uses one table: its first write, and the last read before that.
class Use {
public:
    Use(const StepList& list, const Table& table)
        : list_(list), handler_(list.handler), steps_(list.steps), written_(list.written) {
        for (std::size_t at = 0; at < written_.size() && !write_; ++at) {
            if (!is_statement(steps_[at]) || steps_[at].name != table.name) continue;
            (is_write(steps_[at]) ? write_ : read_) = at;
        }
    }

    /// Merges the read's check and the write into one conditional `update`, at the write's
    /// position. Like the other repairs in this class, it returns no steps if it does not apply.
    WrittenSteps in_one_statement() const {
        if (!is_racy()) return {};
        const bool checks = has_condition(steps_[*read_]);
        // The check moves later. So if it fails, a rollback must be able to undo every step between
        // the read and the write.
        for (std::size_t at = *read_ + 1; checks && at < *write_; ++at)
            if (steps_[at].verb != Verb::work && steps_[at].verb != Verb::begin &&
                !(is_statement(steps_[at]) && is_in_transaction(at)))
                return {};
        json::Value update = merged();
        if (is_in_transaction(*write_) && !is_in_transaction(*read_) && checks)
            update = rolling_back(update);
        if (checks && is_in_transaction(*read_) && has_writes_between() &&
            (steps_[*read_].if_missing->empty() ||
             steps_[*read_].if_missing->front().verb != Verb::rollback))
            return {};
        return part(0, *read_) + part(*read_ + 1, *write_) + WrittenSteps{update} + rest(*write_);
    }

    /// Merges the check and the write into one conditional `update` at the read's position. Applies
    /// only if a call comes between the two, so that the row is claimed before the call.
    WrittenSteps claimed_first() const {
        if (!is_racy() || !has_condition(steps_[*read_]) || count_between(Verb::call) == 0)
            return {};
        for (std::size_t at = *read_ + 1; at < *write_; ++at)
            if ((steps_[at].verb != Verb::work && steps_[at].verb != Verb::call) ||
                has_error_branch(steps_[at]))
                return {};
        return part(0, *read_) + WrittenSteps{merged()} + part(*read_ + 1, *write_) + rest(*write_);
    }

    WrittenSteps locked() const {
        if (!is_racy() || count_between(Verb::commit) > 0) return {};
        json::Value read = written_[*read_];
        set_option(read, "lock", {.kind = json::Value::Kind::boolean, .text = "true"});
        if (is_in_transaction(*read_)) return part(0, *read_) + WrittenSteps{read} + rest(*read_);
        WrittenSteps steps = part(0, *read_) + one_step("begin") + WrittenSteps{rolling_back(read)};
        const bool begins = is_in_transaction(*write_);
        for (std::size_t at = *read_ + 1; at <= *write_; ++at) {
            if (!is_in_transaction(at) && has_branch(steps_[at])) return {};
            if (steps_[at].verb != Verb::begin) steps.push_back(written_[at]);
        }
        return steps + (begins ? WrittenSteps{} : one_step("commit")) + rest(*write_);
    }

    WrittenSteps only_if_newer() const {
        // Do not make the write conditional if it adds to the counter, because a skipped message
        // would lose its amount.
        if (!write_ || has_condition(steps_[*write_]) || steps_[*write_].add != 0) return {};
        WrittenSteps steps = written_;
        set_option(steps[*write_], "if", text_value("newer"));
        return steps;
    }

    WrittenSteps only_if_enough() const {
        if (!write_ || read_ || has_condition(steps_[*write_]) || steps_[*write_].add >= 0 ||
            handler_.trigger == Trigger::rows)
            return {};
        // The repair drops the message if the counter is too low. So no earlier step may have an
        // effect that a rollback cannot undo.
        for (std::size_t at = 0; at < *write_; ++at)
            if (steps_[at].verb != Verb::work && steps_[at].verb != Verb::begin &&
                !(is_statement(steps_[at]) && is_in_transaction(at) && is_in_transaction(*write_)))
                return {};
        WrittenSteps steps = written_;
        json::Value& update = steps[*write_];
        set_option(update, "if", text_value(fmt::format("at least {}", -steps_[*write_].add)));
        set_option(update, "else", json::list_value(answer_of(handler_)));
        if (is_in_transaction(*write_)) update = rolling_back(update);
        return steps;
    }

    /// Makes both the insert and its compensating delete first insert a unique row into `barrier`.
    /// An insert that arrives after the compensation then does nothing.
    WrittenSteps behind(const std::string& barrier) const {
        if (!write_ || handler_.trigger == Trigger::rows) return {};
        const Step& step = steps_[*write_];
        const WrittenSteps mark = one_step("insert " + barrier);
        if (step.undoes) return part(0, *write_) + mark + part(*write_, written_.size());
        if (step.verb != Verb::insert || has_branch(step)) return {};
        // An existing barrier row may be this handler's own, from before a crash. So the steps
        // after the transaction must still run in that case.
        std::size_t last = *write_;
        while (last < written_.size() && is_in_transaction(last + 1)) ++last;
        if (last == written_.size()) return {};
        WrittenSteps later = rest(last);
        if (later.size() > 1) {
            json::Value read = text_value("read " + step.name);
            set_option(read, "if_missing", json::list_value(answer_of(handler_)));
            later.insert(later.begin(), std::move(read));
        }
        const WrittenSteps guard = guarded(mark.front(), one_step("rollback") + later);
        if (is_in_transaction(*write_))
            return part(0, *write_) + guard + part(*write_, written_.size());
        return part(0, *write_) + one_step("begin") + guard + part(*write_, *write_ + 1) +
               one_step("commit") + rest(*write_);
    }

private:
    /// Whether another message can change the row between the read and the write that relies on it.
    bool is_racy() const {
        return read_ && write_ && !steps_[*read_].locks && !has_condition(steps_[*write_]) &&
               (steps_[*write_].verb == Verb::write || has_condition(steps_[*read_]));
    }

    bool is_in_transaction(std::size_t position) const { return list_.is_in_transaction(position); }

    std::ptrdiff_t count_between(Verb verb) const {
        return std::count_if(steps_.begin() + static_cast<std::ptrdiff_t>(*read_),
                             steps_.begin() + static_cast<std::ptrdiff_t>(*write_),
                             [=](const Step& step) { return step.verb == verb; });
    }

    bool has_writes_between() const {
        return std::any_of(steps_.begin() + static_cast<std::ptrdiff_t>(*read_),
                           steps_.begin() + static_cast<std::ptrdiff_t>(*write_), is_write);
    }

    /// An `update` with the changes of the write and the condition of the read.
    json::Value merged() const {
        json::Value update = as_object(written_[*write_]);
        for (json::Value& member : update.children)
            if (member.key == "write") member.key = "update";
        const json::Value read = as_object(written_[*read_]);
        for (const json::Value& member : read.children)
            if (member.key == "if" || member.key == "else" || member.key == "where")
                set_option(update, member.key == "where" ? "from" : member.key, member);
        return update;
    }

    WrittenSteps part(std::size_t first, std::size_t last) const {
        return slice(written_, first, last);
    }
    WrittenSteps rest(std::size_t after) const { return part(after + 1, written_.size()); }

    const StepList& list_;
    const Handler& handler_;
    const Steps& steps_;
    WrittenSteps written_;
    std::optional<std::size_t> read_;
    std::optional<std::size_t> write_;
};

}  // namespace

std::vector<scenarios::Redesign> state_repairs(const Design& design) {
    std::vector<scenarios::Redesign> all;
    // Apply each repair to all handlers at once. A race remains as long as one handler of the table
    // is unchanged.
    const auto add = [&](const Table& table, const std::function<WrittenSteps(const Use&)>& change,
                         const std::string& says, const std::vector<std::string>& new_table = {}) {
        // Propose the repair for the main steps alone first, because that is the smaller change.
        for (const bool with_branches : {false, true}) {
            std::size_t lists = 0;
            bool changes_a_branch = false;
            auto settings =
                rewrite_lists(design, [&](const StepList& list) -> std::optional<WrittenSteps> {
                    if (!list.is_main() && !with_branches) return {};
                    WrittenSteps steps = change(Use(list, table));
                    if (steps.empty()) return {};
                    ++lists;
                    changes_a_branch |= !list.is_main();
                    return steps;
                });
            // A repair that adds a barrier table must change at least two lists: the insert's and
            // the compensation's.
            if (lists < (new_table.empty() ? 1U : 2U) || changes_a_branch != with_branches)
                continue;
            settings.insert(settings.begin(), new_table.begin(), new_table.end());
            all.push_back({.settings = std::move(settings),
                           .says = says + (with_branches ? " (branches included)" : ""),
                           .guards = {table.name}});
        }
    };
    for (const Table& table : design.tables) {
        const std::string& name = table.name;
        if (!table.is_keyed) {
            const std::string barrier = free_name(design, "barrier");
            if (promises(design, name, {only_if, never_with}))
                add(table, [&](const Use& use) { return use.behind(barrier); },
                    fmt::format(
                        "use a barrier: the insert into {} and its compensation both insert "
                        "one unique row first, so a late insert does nothing",
                        name),
                    {"tables." + barrier + "=unique"});
            continue;
        }
        if (promises(design, name, {newest_wins, in_order}) && has_one_kind_of_write(design, table))
            add(table, &Use::only_if_newer,
                "use a conditional update: change " + name + " only if the message is newer" +
                    stale_effects(design, table));
        add(table, &Use::in_one_statement,
            "use a conditional update: check and change " + name + " in one statement");
        add(table, &Use::locked, "lock the row of " + name + " from the read to the commit");
        add(table, &Use::claimed_first,
            fmt::format("record before acting: check and change {} in one statement before the "
                        "call; a failure can then skip the call",
                        name));
        const std::size_t first_that_drops = all.size();
        if (promises(design, name, {never_negative}))
            add(table, &Use::only_if_enough,
                fmt::format("use a conditional update: take from {} only if there is enough, and "
                            "drop the message otherwise",
                            name));
        for (std::size_t each = first_that_drops; each < all.size(); ++each)
            all[each].drops_messages = true;
    }
    return all;
}

}  // namespace redeliver::pipeline

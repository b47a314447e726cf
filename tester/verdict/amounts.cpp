#include "tester/verdict/amounts.h"

#include <algorithm>
#include <vector>

#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/values/changes.h"

namespace redeliver::tester {
namespace {

using MeasureKind = Measure::What;

bool is_empty_cell(const std::string& value) { return value.empty() || value == "NULL"; }

/// Also `{a,b}` after `{a}`, and `[1, 2]` after `[1]`.
bool extends(std::string_view after, std::string_view before) {
    const bool is_list = before.ends_with('}') || before.ends_with(']');
    return after.size() > before.size() &&
           after.starts_with(before.substr(0, before.size() - (is_list ? 1 : 0)));
}

/// What the writes of one trial do to one cell.
class CellSteps {
public:
    void apply(const std::string& before, const std::string& after, const TrialWrites& trial) {
        ++writes;
        const double end = seconds_since_1970(trial.ended);
        const auto time = time_in(after, end);
        const auto number = time ? std::nullopt : number_in(after);
        if (number) {
            add_step(*number - number_in(before).value_or(0));
        } else if (is_empty_cell(before) || is_empty_cell(after)) {
            additions += is_empty_cell(after) ? (is_empty_cell(before) ? 0 : -1) : 1;
        } else if (time) {
            // A deadline that is only set again moves no further than the trial is long.
            constexpr double rounding = 60;
            const double length = end - seconds_since_1970(trial.began);
            const double old = time_in(before, end).value_or(*time);
            additions += *time > end + rounding && *time - old > length + rounding ? 1 : 0;
        } else {
            additions += extends(after, before) ? 1 : 0;
        }
    }

    int writes = 0;
    int additions = 0;
    int moves = 0;
    Number total = 0;
    bool is_number = false;

private:
    /// A duration that is measured again moves by another amount, and repeated work by the same.
    void add_step(Number step) {
        is_number = true;
        if (step == 0) return;
        total += step;
        moves += step > 0 ? 1 : -1;
        if (steps_.empty() || steps_.contains(number_text(step)))
            ++additions;
        else if (steps_.contains(number_text(-step)))
            --additions;
        steps_.insert(number_text(step));
    }

    std::set<std::string> steps_;
};

class AmountCounter {
public:
    AmountCounter(const TrialWrites& trial, const AmountScope& scope)
        : trial_(trial), scope_(scope) {}

    Amounts count() && {
        const std::vector<std::size_t> firsts = first_writes(trial_.writes);
        std::map<std::size_t, std::vector<const Write*>> rows;
        for (std::size_t i = 0; i < firsts.size(); ++i)
            if (const Write& write = trial_.writes[i];
                !trial_.writes[firsts[i]].messages.empty() || counts(write))
                rows[firsts[i]].push_back(&write);
        for (const auto& [first, writes] : rows) add_row(trial_.writes[first], writes);
        std::erase_if(amounts_, [](const auto& each) { return each.second == 0; });
        return std::move(amounts_);
    }

private:
    /// A write that was found only at the end may belong to any message.
    bool counts(const Write& write) const {
        if (write.cause == Write::Cause::unknown)
            return scope_.published == AmountScope().published;
        return write.call <= scope_.published &&
               (scope_.has_timers || write.cause != Write::Cause::timer);
    }

    bool is_left_out(const std::string& name) {
        const auto [known, is_new] = left_out_.try_emplace(name);
        if (is_new) known->second = scope_.is_left_out && scope_.is_left_out(name);
        return known->second;
    }

    void add_row(const Write& origin, const std::vector<const Write*>& writes) {
        const bool is_named = !origin.messages.empty();
        // One row or call may carry a whole batch.
        const auto messages =
            is_named ? std::ranges::count_if(
                           origin.messages,
                           [&](std::uint32_t message) { return scope_.messages.contains(message); })
                     : 1;
        const Write& first = *writes.front();
        const Write& last = *writes.back();
        if (messages == 0 || is_left_out(origin.place)) return;
        const Measure row = {.place = origin.place, .kind = origin.kind, .is_named = is_named};
        const auto amount = static_cast<Number>(messages);
        if (!last.after) {
            amounts_[row.with(first.before ? MeasureKind::removed : MeasureKind::cleared)] +=
                amount;
            return;
        }
        if (!first.before) amounts_[row] += amount;
        add_cells(row, amount, writes);
    }

    void add_cells(Measure measure, Number messages, const std::vector<const Write*>& writes) {
        const Write& first = *writes.front();
        // In a trial with one message, only its kind shows that a new key may be shared.
        const bool is_shared =
            first.before || first.call != writes.back()->call ||
            (scope_.messages.size() == 1 && !first.columns && !first.key.empty());
        const Row& last = writes.back()->after.value();
        for (const auto& [column, steps] : steps_of(writes)) {
            measure.column = masked(column);
            const auto add = [&](MeasureKind what, Number amount) {
                amounts_[measure.with(what)] += amount;
            };
            add(MeasureKind::writes, messages * steps.writes);
            add(MeasureKind::additions, messages * steps.additions);
            if (steps.is_number && !measure.is_named) {
                add(MeasureKind::total, steps.total);
                add(MeasureKind::moves, steps.moves);
                add(MeasureKind::carries, is_shared ? 1 : 0);
                if (is_shared) continue;
            }
            constexpr std::size_t longest_value = 64;
            Measure value = measure.with(MeasureKind::value);
            value.value = last.contains(column) ? last.at(column) : "NULL";
            if (value.value.size() <= longest_value) amounts_[value] += messages;
        }
    }

    std::map<std::string, CellSteps> steps_of(const std::vector<const Write*>& writes) {
        static const std::string null = "NULL";
        const auto cell_of = [](const Row& row, const std::string& column) -> const std::string& {
            return row.contains(column) ? row.at(column) : null;
        };
        std::map<std::string, CellSteps> cells;
        Row deleted;
        for (const Write* const write : writes) {
            if (!write->after) {
                deleted = write->before.value();
                continue;
            }
            // Deleting a row and inserting it again is an update.
            const Row& before = write->before ? *write->before : deleted;
            for (const std::string& column : changed_columns(*write)) {
                const Column& known = declared(*write, column);
                if (cell_of(before, column) != cell_of(*write->after, column) &&
                    !known.is_generated && known.references.empty() &&
                    !std::ranges::contains(write->key, column) &&
                    !is_left_out(write->place + "." + column))
                    cells[column].apply(cell_of(before, column), cell_of(*write->after, column),
                                        trial_);
            }
        }
        return cells;
    }

    const TrialWrites& trial_;
    const AmountScope& scope_;
    std::map<std::string, bool> left_out_;
    Amounts amounts_;
};

}  // namespace

Measure Measure::with(What other) const {
    const bool is_about_rows =
        other == What::added || other == What::removed || other == What::cleared;
    return {place, other, kind, is_named, is_about_rows ? "" : column};
}

Amounts amounts_in(const TrialWrites& trial, const AmountScope& scope) {
    return AmountCounter(trial, scope).count();
}

}  // namespace redeliver::tester

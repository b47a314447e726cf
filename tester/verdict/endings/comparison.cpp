#include "tester/verdict/endings/comparison.h"

#include <algorithm>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/evidence/values/matching.h"
#include "tester/verdict/endings/attempt_records.h"
#include "tester/verdict/endings/bookkeeping.h"
#include "tester/verdict/endings/real_values.h"

namespace redeliver::tester {
namespace {

using How = RowDifference::How;

int rows_gained(Operation operation) {
    return operation == Operation::insert ? 1 : operation == Operation::remove ? -1 : 0;
}

ChangedRow shown(const Change& change) {
    ChangedRow row = {change.place, change.operation};
    for (const auto& [column, cell] : change.cells) {
        row.cells[column] = cell.value;
        if (cell.old) row.old[column] = *cell.old;
    }
    return row;
}

/// A date that all baselines agree on is another one tomorrow, and the set-up may draw new ids.
std::string lasting_text(const CellPattern& cell) {
    return general_text({.value = cell.text(), .span = cell.example().span});
}

RowDifference row_of(How how, const RowPattern& pattern, bool needs_cells) {
    RowDifference row = {.how = how,
                         .operation = pattern.operation,
                         .table = pattern.place,
                         .needs_cells = needs_cells};
    for (const auto& [column, cell] : pattern.cells) row.cells[column] = lasting_text(cell);
    return row;
}

class Comparer {
public:
    Comparer(const Reference& reference, const TrialWrites& trial,
             const std::vector<Change>& changes, const Circumstances& circumstances)
        : reference_(reference), trial_(trial), circumstances_(circumstances) {
        for (const RowPattern& pattern : reference.required())
            tables_[pattern.place].wanted.push_back(&pattern);
        for (const Change& change : changes) tables_[change.place].found.push_back(&change);
    }

    Comparison finish() && {
        for (const Reference::Link& link : reference_.links()) check(link);
        for (auto& [name, table] : tables_) {
            match(table);
            explain(table);
        }
        leave_out_best_effort();
        if (circumstances_.has_failed || circumstances_.was_retried) excuse_failed_attempt();
        excuse_attempt_records();
        for (auto& [name, table] : tables_) {
            for (const Change* const change : table.found)
                result_.changes.push_back(shown(*change));
            if (!table.missing.empty() || !table.extra.empty() || !table.broken_links.empty())
                result_.differences.push_back(difference_of(name, table));
        }
        if (circumstances_.has_failed) excuse_failed_request();
        for (const auto& [rule, what] : explained_.rules) excuse(result_, rule, what);
        result_.assumptions = std::move(explained_.assumptions);
        result_.assumptions.merge(best_effort_);
        for (const DetailDifference& hash : wrong_hashes_)
            add_detail(result_, reference_.roles().ignored, hash);
        return std::move(result_);
    }

private:
    struct Table {
        std::vector<const RowPattern*> wanted;
        std::vector<const Change*> found;
        std::vector<const RowPattern*> missing;
        std::vector<const Change*> extra;
        std::vector<RowDifference> broken_links;
        /// One entry for each copy of a mail that may still come.
        std::multimap<const RowPattern*, Rule> repeatable;

        const RowPattern* pattern_of(const Change& change) const {
            const auto at = std::ranges::find_if(
                wanted, [&](const RowPattern* each) { return each->matches(change); });
            return at == wanted.end() ? nullptr : *at;
        }
    };

    /// An earlier attempt may have sent a value that is replaced by now, but the last one must not.
    void check(const Reference::Link& link) {
        const RowPattern& row = reference_.required()[link.row];
        const RowPattern& sent = reference_.required()[link.sent];
        const std::vector<const Change*>& rows = tables_[row.place].found;
        Table& table = tables_[sent.place];
        const auto is_sent = [&](const Change* each) { return sent.matches(*each); };
        const auto last = std::find_if(table.found.rbegin(), table.found.rend(), is_sent);
        // With several like it, nothing shows which of them must have the value.
        if (last == table.found.rend() ||
            std::ranges::count_if(
                table.wanted, [&](const RowPattern* each) { return each->matches(**last); }) > 1)
            return;
        bool is_stored = false;
        for (const Change* const each : rows) {
            if (!row.matches(*each)) continue;
            if (link.holds(*each, **last)) return;
            is_stored = true;
        }
        if (!is_stored) return;
        const std::string source = fmt::format("{}.{}", row.place, link.row_column);
        if (link.is_hashed)
            return wrong_hashes_.push_back(
                {table_of(Detail::hash, row.place), link.row_column, "<of another value>",
                 "<of the value sent>",
                 fmt::format(
                     "{} is not the hash of the value in the last {}", source,
                     sent.kind == Write::Kind::message ? "message to " + sent.place : sent.place)});
        table.broken_links.push_back(
            {.how = How::different,
             .table = sent.place,
             .cells = {{link.sent_column, fmt::format("<lacks the stored {}>", source)}},
             .baseline = {{link.sent_column, "<has it>"}}});
    }

    void match(Table& table) {
        const auto owners = largest_matching(
            table.wanted.size(), table.found.size(), [&](std::size_t pattern, std::size_t change) {
                return table.wanted[pattern]->matches(*table.found[change]);
            });
        for (const Change* const change : table.found)
            for (const auto& [position, rule] : circumstances_.repeatable_mails)
                if (position == change->writes.front())
                    table.repeatable.emplace(table.pattern_of(*change), rule);
        table.missing = table.wanted;
        for (std::size_t i = 0; i < owners.size(); ++i) {
            const Change& change = *table.found[i];
            if (const auto owner = owners[i]) {
                note_varying(*std::exchange(table.missing[*owner], nullptr), change);
                continue;
            }
            if (const std::optional<Rule> rule = rule_for_extra(table, change)) {
                excuse(result_, *rule, change.place);
                table.found[i] = nullptr;
            } else if (table.wanted.empty() && library_of(reference_.roles(), change.place)) {
                result_.unfinished_jobs.push_back(shown(change));
                table.found[i] = nullptr;
            } else {
                table.extra.push_back(&change);
            }
        }
        std::erase(table.missing, nullptr);
        std::erase(table.found, nullptr);
        sim::ensure(
            table.found.size() - table.extra.size() == table.wanted.size() - table.missing.size(),
            "each change is matched, excused or extra");
    }

    std::optional<Rule> rule_for_extra(Table& table, const Change& change) const {
        if (const RowPattern* const original = table.pattern_of(change)) {
            if (const auto mail = table.repeatable.extract(original)) return mail.mapped();
            if (change.kind == Write::Kind::message) return Rule::repeated_message;
        }
        const auto allows = [&](const RowPattern& each) { return each.matches(change); };
        if (std::ranges::any_of(reference_.optional(), allows)) return Rule::optional_row;
        // Nothing tells a recurring job from that of the request.
        if (table.wanted.empty() && library_of(reference_.roles(), change.place) &&
            reference_.background().adds_rows_to(change.place))
            return Rule::job_library;
        return {};
    }

    /// Drops the differences that are only bookkeeping.
    void explain(Table& table) {
        // Of several rows for attempts, the last is the one that has succeeded as the baseline's
        // has.
        std::ranges::reverse(table.extra);
        const auto owners = largest_matching(
            table.missing.size(), table.extra.size(), [&](std::size_t pattern, std::size_t change) {
                return bookkeeping_.of_row(*table.missing[pattern], *table.extra[change])
                    .has_value();
            });
        for (std::size_t i = 0; i < owners.size(); ++i)
            if (const auto owner = owners[i])
                explained_.add(bookkeeping_.of_row(*std::exchange(table.missing[*owner], nullptr),
                                                   *std::exchange(table.extra[i], nullptr)));
        std::erase(table.missing, nullptr);
        std::erase(table.extra, nullptr);
        std::ranges::reverse(table.extra);
        std::erase_if(table.missing, [&](const RowPattern* row) {
            return explained_.add(bookkeeping_.of_missing(*row));
        });
        const auto matched = std::ranges::find_if(table.wanted, [&](const RowPattern* row) {
            return std::ranges::find(table.missing, row) == table.missing.end();
        });
        if (matched != table.wanted.end())
            result_.same.push_back(row_of(How::same, **matched, false));
        // Beside a missing row, an extra one is that row with wrong values.
        if (!table.missing.empty()) return;
        std::erase_if(table.extra, [&, count = table.extra.size()](const Change* change) {
            return explained_.add(bookkeeping_.of_extra(*change, count));
        });
    }

    void leave_out_best_effort() {
        const BestEffort& places = circumstances_.best_effort;
        const bool lacks_work = std::ranges::any_of(tables_, [&](const auto& each) {
            return !places.contains(each.first) && !each.second.missing.empty();
        });
        // A request that fails before its work is done should have written nothing here either.
        const bool should_be_empty = circumstances_.has_failed && lacks_work;
        for (auto [place, assumption] : places) {
            const auto found = tables_.find(place);
            if (found == tables_.end()) continue;
            const Table& table = found->second;
            if (!should_be_empty && table.missing.empty() && table.extra.empty()) continue;
            assumption.seen = fmt::format("{} {}", place,
                                          should_be_empty         ? "is written by a failed request"
                                          : table.extra.empty()   ? "lacks a write of the baseline"
                                          : table.missing.empty() ? "has an extra write"
                                                                  : "has other values");
            std::erase_if(explained_.assumptions,
                          [&](const Assumption& each) { return each.table == found->first; });
            std::erase_if(result_.same,
                          [&](const RowDifference& row) { return row.table == found->first; });
            if (!should_be_empty || !table.found.empty())
                best_effort_.insert(std::move(assumption));
            tables_.erase(found);
        }
    }

    std::vector<const Change*> all_of(std::vector<const Change*> Table::*list) const {
        std::vector<const Change*> all;
        for (const auto& [name, table] : tables_)
            all.insert(all.end(), (table.*list).begin(), (table.*list).end());
        return all;
    }

    /// One attempt has done all the work, and another has left something, such as an expired hold.
    void excuse_failed_attempt() {
        for (const auto& [name, table] : tables_) {
            if (!table.missing.empty()) return;
            // A copy of a finished row is work that was done twice.
            for (const Change* const change : table.extra)
                for (const RowPattern* const row : table.wanted)
                    if (bookkeeping_.of_row(*row, *change)) return;
        }
        if (!explained_.add(bookkeeping_.of_leftovers(all_of(&Table::extra)))) return;
        for (auto& [name, table] : tables_) table.extra.clear();
    }

    /// The rows of failed attempts, or finished jobs, beside the baseline's rows.
    std::optional<Explanation> explain_attempts(const std::string& name, const Table& table) const {
        std::vector<const Change*> others = table.extra;
        const std::size_t records = std::erase_if(others, [&](const Change* change) {
            return records_failure(reference_, *change) || is_finished_job(reference_, *change);
        });
        // If every copy has a mark of failure, then that is a note on the work itself.
        const auto unmarked = std::ranges::count_if(table.found, [&](const Change* change) {
            return !records_failure(reference_, *change);
        });
        if (records == 0 || others.size() != table.missing.size() ||
            unmarked < std::ssize(table.wanted))
            return {};
        std::optional<Explanation> all = bookkeeping_.of_attempt_rows(name, records);
        for (std::size_t i = 0; all && i < others.size(); ++i)
            if (!all->add(bookkeeping_.of_later_attempt(*table.missing[i], *others[i]))) return {};
        return all;
    }

    /// The work itself was done once, so all that differs records attempts, or belongs to such a
    /// record.
    void excuse_attempt_records() {
        Explanation all;
        std::set<std::string> recording;
        for (const auto& [name, table] : tables_)
            if (all.add(explain_attempts(name, table))) recording.insert(name);
        if (recording.empty()) return;
        const auto is_part = [&](const Change* change) {
            return refers_to(recording, *change, trial_.writes[change->writes.front()]);
        };
        for (const auto& [name, table] : tables_) {
            if (recording.contains(name) || (table.missing.empty() && table.extra.empty()))
                continue;
            if (!table.missing.empty() || !std::ranges::all_of(table.extra, is_part) ||
                !all.add(bookkeeping_.of_attempt_rows(name, table.extra.size())))
                return;
        }
        explained_.add(std::move(all));
        for (auto& [name, table] : tables_) {
            table.missing.clear();
            table.extra.clear();
        }
    }

    void excuse_failed_request() {
        if (result_.differences.empty() || circumstances_.has_success) return;
        std::optional<Explanation> leftovers = bookkeeping_.of_leftovers(all_of(&Table::found));
        if (!leftovers) return;
        explained_ = std::move(*leftovers);
        const auto is_record = [](const auto& each) {
            return each.first == Rule::recorded_failure;
        };
        // With a record of its failure, the request is not lost even if every retry is refused.
        if (std::ranges::any_of(explained_.rules, is_record))
            result_.differences.clear();
        else
            result_.changes.clear();
    }

    void note_varying(const RowPattern& pattern, const Change& change) {
        for (const auto& [column, found] : change.cells) {
            const auto cell = pattern.cells.find(column);
            if (cell == pattern.cells.end()) {
                excuse(result_, Rule::optional_column, change.place + "." + masked(column));
                continue;
            }
            const CellPattern& wanted = cell->second;
            if (wanted.is_exact()) continue;
            if (found.value != wanted.example().value)
                excuse(result_, Rule::varying_value, change.place + "." + column);
            // A refund has no pattern, but its amount varies just as that of the charge does.
            if (!found.old) varying_.emplace(std::pair(column, found.value), wanted.text());
        }
    }

    std::string text_of(const Table& table, const std::string& column, const Cell& cell) const {
        for (const RowPattern* const row : table.wanted)
            if (row->cells.contains(column) && row->cells.at(column).matches(cell))
                return lasting_text(row->cells.at(column));
        for (const auto& [source, text] : varying_)
            if (source.second == cell.value && (source.first == column || text.starts_with('~')))
                return text;
        return general_text(cell);
    }

    TableDifference difference_of(const std::string& name, Table& table) {
        TableDifference difference = {.table = name, .details = table.broken_links};
        for (const RowPattern* const row : table.wanted)
            difference.baseline_rows += rows_gained(row->operation);
        for (const Change* const row : table.found) difference.rows += rows_gained(row->operation);
        const auto is_insert = [](const Change* row) {
            return row->operation == Operation::insert;
        };
        const auto is_copy = [&](const Change* row) {
            return is_insert(row) && table.pattern_of(*row) != nullptr;
        };
        if (difference.rows > difference.baseline_rows && std::ranges::any_of(table.extra, is_copy))
            difference.kind = TableDifference::Kind::repeated;
        else if ((table.extra.empty() && !table.missing.empty()) ||
                 (difference.rows < difference.baseline_rows &&
                  std::ranges::all_of(table.extra, is_insert)))
            difference.kind = TableDifference::Kind::lost;

        const RealRows real(trial_, table.wanted);
        for (const Change* const change : table.extra) {
            if (const RowPattern* const wanted = take_nearest(table, *change)) {
                RowDifference& row =
                    difference.details.emplace_back(other_values(table, *wanted, *change));
                row.real = real.of_different(*wanted, *change, row.baseline);
                continue;
            }
            RowDifference& row =
                difference.details.emplace_back(RowDifference{How::extra, change->operation, name});
            for (const auto& [column, cell] : change->cells)
                row.cells[column] = text_of(table, column, cell);
            row.real = real.of_extra(*change);
            result_.has_new_values |= !is_copy(change);
        }
        for (const RowPattern* const wanted : table.missing) {
            difference.details.push_back(
                row_of(How::missing, *wanted, table.missing.size() < table.wanted.size()));
            difference.details.back().real = real.of_missing(*wanted);
            result_.lacks_writes = true;
        }
        std::ranges::sort(difference.details);
        return difference;
    }

    /// A missing row and an extra one are most likely the same row with other values.
    static const RowPattern* take_nearest(Table& table, const Change& change) {
        constexpr std::ptrdiff_t most_candidates = 100;
        const auto end =
            table.missing.begin() + std::min(std::ssize(table.missing), most_candidates);
        const auto nearest =
            std::ranges::min_element(table.missing.begin(), end, {}, [&](const RowPattern* each) {
                return std::pair(!each->is_for(change), each->differing_columns(change).size());
            });
        if (nearest == end || !(*nearest)->is_for(change)) return nullptr;
        const RowPattern* const pattern = *nearest;
        table.missing.erase(nearest);
        return pattern;
    }

    RowDifference other_values(const Table& table, const RowPattern& pattern,
                               const Change& change) {
        RowDifference row = {How::different, change.operation, change.place};
        const std::string absent = change.operation == Operation::update ? "old" : "<none>";
        for (const std::string& column : pattern.differing_columns(change)) {
            if (explained_.add(bookkeeping_.of_cell(&pattern, change, column))) continue;
            const CellPattern* const wanted =
                pattern.cells.contains(column) ? &pattern.cells.at(column) : nullptr;
            const Cell* const found =
                change.cells.contains(column) ? &change.cells.at(column) : nullptr;
            row.baseline[column] = wanted ? wanted->text() : absent;
            row.cells[column] = !found   ? absent
                                : wanted ? wanted->text_of(*found)
                                         : general_text(*found);
            const std::string name = fmt::format("{}.{}", change.place, column);
            const int writes = found ? found->writes : 0;
            const int usual_writes = wanted ? wanted->example().writes : 0;
            (writes == usual_writes ? result_.other_values : result_.other_counts).insert(name);
            result_.has_new_values |=
                found && (!wanted || wanted->text().empty() || wanted->text() == "NULL");
            result_.lacks_writes |= writes < usual_writes;
        }
        // An accepted ending must say which of several rows may differ.
        for (const auto& [column, cell] : pattern.cells)
            if (table.wanted.size() > 1 && cell.is_exact())
                row.cells.emplace(column, general_text(cell.example()));
        return row;
    }

    const Reference& reference_;
    const TrialWrites& trial_;
    const Circumstances& circumstances_;
    std::vector<DetailDifference> wrong_hashes_;
    std::map<std::string, Table> tables_;
    /// The pattern of each column and value that differs from trial to trial.
    std::map<std::pair<std::string, std::string>, std::string> varying_;
    Bookkeeping bookkeeping_{reference_, trial_, circumstances_};
    Explanation explained_;
    std::set<Assumption> best_effort_;
    Comparison result_;
};

/// Names the rule for each write that is in no change, and checks that there is one.
void account_for_writes(const Reference& reference, const TrialWrites& trial,
                        const std::vector<bool>& counts, const std::vector<Change>& changes,
                        Comparison& result) {
    const IgnoreList& ignored = reference.roles().ignored;
    const std::vector<std::size_t> firsts = first_writes(trial.writes);
    std::map<std::size_t, std::vector<std::size_t>> rows;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        const Write& write = trial.writes[i];
        if (!counts[i] || is_ignored(ignored, write.place)) {
            excuse(result, counts[i] ? Rule::ignored : Rule::background, write.place);
            continue;
        }
        if (library_of(reference.roles(), write.place)) {
            excuse(result, Rule::job_library, write.place);
            continue;
        }
        rows[firsts[i]].push_back(i);
        if (ignored.empty()) continue;
        for (const std::string& column : changed_columns(write))
            if (const std::string name = write.place + "." + column; is_ignored(ignored, name))
                excuse(result, Rule::ignored, name);
    }
    for (const std::size_t position : replaced_calls(trial.writes, counts))
        if (rows.erase(position) > 0)
            excuse(result, Rule::replaced_content, trial.writes[position].place);
    for (const Change& change : changes) rows.erase(firsts[change.writes.front()]);
    for (const auto& [first, positions] : rows) {
        // The writes have left their row as it was.
        if (!change_of(trial, positions, reference.roles())) continue;
        sim::ensure(trial.writes[first].kind == Write::Kind::message,
                    "each write is compared, background, ignored or the copy of a message");
        excuse(result, Rule::repeated_message, trial.writes[first].place);
    }
    for (const std::string& place : trial.temporary_places)
        excuse(result, Rule::temporary_data, place);
}

}  // namespace

Comparison compare_changes(const Reference& reference, const TrialWrites& trial,
                           const std::vector<Change>& changes, const Circumstances& circumstances) {
    return Comparer(reference, trial, changes, circumstances).finish();
}

Comparison compare(const Reference& reference, const TrialWrites& trial,
                   const Circumstances& circumstances) {
    TrialWrites own = trial;
    const std::vector<bool> counts = reference.background().subtract(own);
    std::set<std::string> rescheduled;
    const std::vector<Change> changes = net_changes(own, counts, reference.roles(), &rescheduled);
    Comparison result = compare_changes(reference, trial, changes, circumstances);
    for (const std::string& place : rescheduled) excuse(result, Rule::next_run, place);
    account_for_writes(reference, own, counts, changes, result);
    reference.details().compare(trial, counts, result);
    for (auto [place, assumption] : circumstances.best_effort) {
        const auto expiry = std::ranges::find(result.differences, table_of(Detail::expiry, place),
                                              &TableDifference::table);
        if (expiry == result.differences.end()) continue;
        assumption.seen = expiry->sentence;
        result.assumptions.insert(std::move(assumption));
        result.differences.erase(expiry);
        std::erase_if(result.changes,
                      [&, &key = place](const ChangedRow& row) { return row.table == key; });
    }
    return result;
}

}  // namespace redeliver::tester

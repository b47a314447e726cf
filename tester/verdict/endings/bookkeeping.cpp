#include "tester/verdict/endings/bookkeeping.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/evidence/excuses/repeated_calls.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/verdict/endings/attempt_records.h"
#include "tester/verdict/endings/measured_durations.h"

namespace redeliver::tester {
namespace {

/// Such a table exists because messages and requests come more than once. It has an entry for
/// each, unlike a counter of Redis that they all share.
bool tracks_deliveries(const std::string& table, const std::string& column) {
    const bool is_shared = table.starts_with("Redis ") && column == "value" && !table.contains('*');
    return !is_shared && is_named_like(table, "idempotency inbox outbox dedup processed webhook");
}

/// A row that is never updated, and says how an attempt went or is a new kind of event. A second
/// copy of an event may well be billed twice.
bool looks_like_log_entry(const Reference& reference, const Change& change) {
    const auto is_about_attempt = [](const auto& cell) {
        return cell.first == "attempt" ||
               is_named_like(cell.first,
                             "attempt_no attempt_number duration_ms latency elapsed http_status "
                             "status_code user_agent");
    };
    const auto is_original = [&](const RowPattern& row) { return row.matches(change); };
    if (change.writes.size() > 1) return false;
    return std::ranges::any_of(change.cells, is_about_attempt) ||
           (is_named_like(change.place,
                          "event activity activities timeline transition deliveries") &&
            std::ranges::none_of(reference.required(), is_original));
}

const Cell* if_written(const Cell* cell) { return cell && cell->writes > 0 ? cell : nullptr; }

bool is_unset(const Cell* cell) { return !cell || cell->value.empty() || cell->value == "NULL"; }

bool is_amount(const Cell* cell) { return cell && number_in(cell->value) && !time_of(*cell); }

bool is_sent(const Change& change) {
    return change.kind != Write::Kind::row && change.kind != Write::Kind::line;
}

/// What the trial has added to a cell.
std::optional<Number> amount_in(const Cell* cell) {
    if (is_unset(cell)) return 0;
    if (!is_amount(cell)) return {};
    return cell->old && number_in(*cell->old) ? increment_of(*cell) : number_in(cell->value);
}

/// The request adds the row with 0 and later makes that 1, as a worker does when it takes a job.
bool is_counted_once(const Cell* cell) {
    return cell && !cell->old && cell->writes == 2 && cell->value == "1";
}

bool has_risen(const Cell* usual, const Cell* found, std::size_t most) {
    const auto from = amount_in(usual);
    const auto to = amount_in(found);
    if (!from || !to || *from < 0) return false;
    const Number rise = *to - *from;
    return rise >= 1 && rise == std::floor(rise) && rise <= static_cast<Number>(most);
}

std::string more_rows_text(std::size_t count) {
    return fmt::format("has {} more row{} than in the baseline", count, count > 1 ? "s" : "");
}

std::string short_text(const Cell* cell) {
    constexpr std::size_t longest = 40;
    if (!cell) return "its old value";
    return quoted_if_needed(scenarios::printable(general_text(*cell), longest), " ");
}

/// The baselines agree on the column, and never pass through this value: `status=expired`, or a
/// time in `cancelled_at`.
bool is_new_state(const Reference& reference, const std::string& table, const std::string& column,
                  const Cell& cell) {
    const auto is_exact = [&](const RowPattern& row) {
        return row.place == table && row.cells.contains(column) && row.cells.at(column).is_exact();
    };
    const auto has_it = [&](const Write& write) {
        if (write.place != table || !write.after || !write.after->contains(column)) return false;
        const std::string& value = write.after->at(column);
        return time_of(cell) ? value != "NULL" : masked(value) == masked(cell.value);
    };
    return !has_key_mark(cell.value) && std::ranges::any_of(reference.required(), is_exact) &&
           std::ranges::none_of(reference.evidence().baselines.back().writes, has_it);
}

/// The baseline moves the same column on to another word, and the row has reached none of the
/// baseline's final words. A paid order with `paid_by=sweeper` has not been ended.
bool has_other_outcome(const Reference& reference, const Change& change, const Row& state) {
    bool is_other = false;
    for (const RowPattern& row : reference.required()) {
        if (!row.is_for(change)) continue;
        for (const auto& [column, wanted] : row.cells) {
            const Cell& usual = wanted.example();
            if (!wanted.is_exact() || usual.writes < 2 || is_unset(&usual) || is_amount(&usual))
                continue;
            if (change.cells.contains(column) && wanted.matches(change.cells.at(column)))
                return false;
            is_other |= state.contains(column);
        }
    }
    return is_other;
}

}  // namespace

bool Explanation::add(std::optional<Explanation> other) {
    if (!other) return false;
    rules.merge(other->rules);
    assumptions.merge(other->assumptions);
    return true;
}

/// An answer decides. Without one, the name decides between a question and a finding.
std::optional<Explanation> Bookkeeping::assume(Claim claim, const Subject& subject,
                                               const std::string& seen) const {
    const UserAnswers* const answers = circumstances_.answers;
    if (answers == nullptr) return {};
    const auto& [table, column, is_likely] = subject;
    const std::string place = column.empty() ? table : fmt::format("{}.{}", table, column);
    const std::string text = claim_text(claim, place);
    // A plain key in Redis has no name but its own.
    const bool is_unnamed = column.empty() || column == "value" || column == "*";
    const bool is_suggested =
        is_likely || is_named_like(is_unnamed ? table : column, info_of(claim).names);
    // After a no, the same difference must not come back as a question in other words.
    const bool is_settled = std::ranges::any_of(every_claim(), [&](const ClaimInfo& other) {
        const auto answer = answers->find(claim_text(other.claim, place));
        return answer != answers->end() && !answer->second && other.claim != Claim::best_effort;
    });
    if (!(answers->contains(text) ? answers->at(text) : is_suggested && !is_settled)) return {};
    return Explanation{.assumptions = {{table, text, fmt::format("{} {}", place, seen)}}};
}

std::optional<Explanation> Bookkeeping::of_cell(const RowPattern* pattern, const Change& change,
                                                const std::string& column) const {
    if (change.kind != Write::Kind::row) return {};
    const CellPattern* const wanted =
        pattern && pattern->cells.contains(column) ? &pattern->cells.at(column) : nullptr;
    const Cell* const usual = if_written(wanted ? &wanted->example() : nullptr);
    const Cell* const found =
        if_written(change.cells.contains(column) ? &change.cells.at(column) : nullptr);
    // The cell names another row.
    if (!usual && !found) return {};
    // An empty JSON object has got members, which are cells of their own.
    const auto member = change.cells.lower_bound(column + ".");
    if (!found && usual->value.empty() && member != change.cells.end() &&
        member->first.starts_with(column + "."))
        return Explanation();
    if ((!usual || is_time_stamp(*usual)) && (!found || is_time_stamp(*found)))
        return Explanation{
            .rules = {{Rule::time_stamp, fmt::format("{}.{}", change.place, column)}}};
    // The baselines run with a clock that stands, so what they measure is 0 or varies.
    if (usual && found && is_named_like(column, "duration latency elapsed took") &&
        (!wanted->is_exact() || number_in(usual->value) == 0) && may_be_measured_number(*usual) &&
        may_be_measured_number(*found) && found->additions <= std::max(usual->additions, 1))
        return Explanation{
            .rules = {{Rule::measured_duration, fmt::format("{}.{}", change.place, column)}}};
    // One request is refused beside another that succeeds, and a rate limit counts both.
    if (pattern && circumstances_.has_failed && has_risen(usual, found, 1) &&
        is_expiring_counter(change.place))
        return Explanation{.rules = {{Rule::expiring_counter, change.place}}};
    const std::string seen =
        !pattern && circumstances_.has_failed
            ? fmt::format("is {} after a failed request", short_text(found))
            : fmt::format("is {} where the baseline has {}", short_text(found), short_text(usual));
    // The work does not need a cell that the baseline leaves at NULL or 0 in a row that it writes.
    const bool is_spare =
        pattern && (!usual || (usual->writes == 1 && !usual->old && amount_in(usual) == 0));
    const bool is_number = is_amount(usual) || is_amount(found);
    // Compared with no change at all, the first attempt of a failed request is an extra one too.
    const std::size_t attempts =
        circumstances_.extra_attempts + (!pattern && circumstances_.has_failed ? 1 : 0);
    struct Candidate {
        Claim claim;
        bool fits;
        bool is_likely = false;
    };
    for (const auto& [claim, fits, is_likely] :
         {Candidate{Claim::counts_attempts, has_risen(usual, found, attempts),
                    is_spare || is_counted_once(usual) || tracks_deliveries(change.place, column)},
          Candidate{Claim::holds_error,
                    is_unset(usual) && !is_unset(found) && !increment_of(*found)},
          Candidate{Claim::holds_lease, !is_number},
          Candidate{Claim::describes_attempt, !is_unset(found) && !increment_of(*found),
                    is_spare && is_unset(usual) && !is_number}}) {
        if (!fits) continue;
        if (auto explanation = assume(claim, {change.place, column, is_likely}, seen))
            return explanation;
    }
    return {};
}

std::optional<Explanation> Bookkeeping::of_row(const RowPattern& pattern,
                                               const Change& change) const {
    if (!pattern.is_for(change)) return {};
    Explanation all;
    for (const std::string& column : pattern.differing_columns(change))
        if (!all.add(of_cell(&pattern, change, column))) return {};
    return all;
}

std::optional<Explanation> Bookkeeping::of_later_attempt(const RowPattern& pattern,
                                                         const Change& change) const {
    if (!pattern.is_for(change)) return {};
    Explanation all;
    for (const std::string& column : pattern.differing_columns(change)) {
        const bool is_number_of_attempt =
            pattern.cells.contains(column) && change.cells.contains(column) &&
            has_risen(&pattern.cells.at(column).example(), &change.cells.at(column),
                      circumstances_.extra_attempts);
        if (!is_number_of_attempt && !all.add(of_cell(&pattern, change, column))) return {};
    }
    return all;
}

std::optional<Explanation> Bookkeeping::of_attempt_rows(const std::string& table,
                                                        std::size_t count) const {
    if (count > circumstances_.extra_attempts) return {};
    return assume(Claim::row_per_attempt, {.table = table, .is_likely = true},
                  more_rows_text(count));
}

std::optional<Explanation> Bookkeeping::of_missing(const RowPattern& pattern) const {
    // If the request does nothing else, the time stamp is its work.
    if (!only_stamps(pattern) || std::ranges::all_of(reference_.required(), only_stamps)) return {};
    return Explanation{.rules = {{Rule::time_stamp, pattern.place}}};
}

std::optional<Explanation> Bookkeeping::of_extra(const Change& change, std::size_t count) const {
    if (change.kind == Write::Kind::call) return of_repeated_call(change);
    if (auto cells = of_all_cells(change)) return cells;
    return of_new_row(change, count, more_rows_text(count));
}

std::optional<Explanation> Bookkeeping::of_repeated_call(const Change& change) const {
    if (circumstances_.answers == nullptr) return {};
    const Write& call = trial_.writes[change.writes.front()];
    const double began = seconds_since_1970(trial_.began);
    std::vector<const Write*> copies;
    for (const Write& each : trial_.writes)
        if (is_copy_of(each, call, seconds_since_1970(trial_.ended) - began, began))
            copies.push_back(&each);
    if (copies.size() < 2) return {};
    const auto key = assumed_key(copies, reference_.call_ids(), *circumstances_.answers);
    return key ? std::optional(Explanation{.assumptions = {*key}}) : std::nullopt;
}

/// Redis adds a counter when it is first incremented, so a new key there is like an update.
std::optional<Explanation> Bookkeeping::of_all_cells(const Change& change) const {
    const bool is_new_key =
        change.operation == Operation::insert && change.place.starts_with("Redis ");
    if (change.operation != Operation::update && !is_new_key) return {};
    const std::vector<std::string>& key = trial_.writes[change.writes.front()].key;
    Explanation all;
    for (const auto& [column, cell] : change.cells) {
        if (cell.writes == 0 || (is_new_key && std::ranges::count(key, column) > 0)) continue;
        if (!all.add(of_cell(nullptr, change, column))) return {};
    }
    // The member of a set is all key.
    if (is_new_key && all.assumptions.empty()) return {};
    return all;
}

std::optional<Explanation> Bookkeeping::of_new_row(const Change& change, std::size_t count,
                                                   const std::string& seen) const {
    if (change.operation != Operation::insert || is_sent(change)) return {};
    // A login may write nothing but its session.
    if (is_work(change.place) && !is_session(change.place)) return {};
    if (auto log = assume(
            Claim::is_log,
            {.table = change.place, .is_likely = looks_like_log_entry(reference_, change)}, seen))
        return log;
    if (count > circumstances_.extra_attempts) return {};
    return assume(Claim::row_per_attempt, {change.place}, seen);
}

/// Nothing refers to the rows of a log, and no request writes only a log.
bool Bookkeeping::is_work(const std::string& table) const {
    bool has_other_work = false;
    for (const RowPattern& row : reference_.required()) {
        if (row.place == table) continue;
        has_other_work |= !only_stamps(row);
        for (const auto& [column, cell] : row.cells)
            if (cell.example().is_reference && cell.example().parent == table) return true;
    }
    return !has_other_work;
}

std::optional<Explanation> Bookkeeping::of_leftovers(
    const std::vector<const Change*>& changes) const {
    Explanation all;
    std::set<std::string> ended_tables;
    std::vector<const Change*> others;
    for (const Change* const change : changes) {
        if (is_sent(*change)) return {};
        if (const Row state = final_state(*change);
            !has_other_outcome(reference_, *change, state)) {
            others.push_back(change);
        } else {
            ended_tables.insert(change->place);
            all.rules.emplace(Rule::recorded_failure,
                              fmt::format("{}: {}", change->place, cells_text(state)));
        }
    }
    for (const Change* const change : others)
        if (!all.add(of_leftover(*change, ended_tables))) return {};
    return all;
}

std::optional<Explanation> Bookkeeping::of_leftover(
    const Change& change, const std::set<std::string>& ended_tables) const {
    if (is_expiring_count(change))
        return Explanation{.rules = {{Rule::expiring_counter, change.place}}};
    if (change.operation == Operation::update) return of_leftover_update(change);
    if (change.operation == Operation::remove) return {};
    if (auto counter = of_all_cells(change)) return counter;
    const std::string seen = "keeps a new row after a failed request";
    if (auto row = of_new_row(change, 0, seen)) return row;
    // 1. The items of an expired order may stay. Its debit, which looks the same, may not.
    const auto is_part = [&](const auto& cell) {
        return ended_tables.contains(cell.second.parent);
    };
    // 2. A hold needs no sweeper if all queries look at its deadline.
    const auto has_run_out = [&](const auto& cell) {
        const auto time = time_of(cell.second);
        return time && is_deadline_name(cell.first) && *time < seconds_since_1970(trial_.ended);
    };
    const auto is_finished = [&](const RowPattern& row) { return row.matches(change); };
    // 3. `cancelled_at` ends a row, and `reminded_at`, which looks the same, does not.
    const bool is_likely = std::ranges::any_of(change.cells, is_part) ||
                           !final_state(change).empty() || is_finished_job(reference_, change) ||
                           (std::ranges::any_of(change.cells, has_run_out) &&
                            std::ranges::none_of(reference_.required(), is_finished));
    return assume(Claim::may_remain, {.table = change.place, .is_likely = is_likely}, seen);
}

std::optional<Explanation> Bookkeeping::of_leftover_update(const Change& change) const {
    Explanation all;
    for (const auto& [column, cell] : change.cells) {
        if (cell.writes == 0 || all.add(of_cell(nullptr, change, column))) continue;
        // Each request extends a session.
        const bool is_likely =
            time_of(cell) && is_named_like(change.place, info_of(Claim::row_per_attempt).names);
        if (!all.add(assume(Claim::may_remain, {change.place, column, is_likely},
                            fmt::format("is {} after a failed request", short_text(&cell)))))
            return {};
    }
    return all;
}

/// A stock that falls, or a usage that grows by an amount, is no count of requests.
bool Bookkeeping::is_expiring_counter(const std::string& place) const {
    bool expires = false;
    for (const KeyExpiry& key : trial_.expiries) {
        if (key.place != place) continue;
        if (!key.is_counter || !key.lifetime) return false;
        expires = true;
    }
    return expires;
}

bool Bookkeeping::is_expiring_count(const Change& change) const {
    const auto cell = change.cells.find("value");
    return cell != change.cells.end() && amount_in(&cell->second) == 1 &&
           is_expiring_counter(change.place) &&
           std::ranges::any_of(reference_.required(),
                               [&](const RowPattern& row) { return row.matches(change); });
}

Row Bookkeeping::final_state(const Change& change) const {
    if (change.operation != Operation::insert) return {};
    Row state;
    for (const auto& [column, cell] : change.cells) {
        if (cell.writes < 2 || is_unset(&cell) || is_amount(&cell)) continue;
        // A row that only notes an error or its next attempt is still under way.
        if (is_named_like(column, info_of(Claim::holds_error).names) ||
            is_named_like(column, info_of(Claim::holds_lease).names))
            continue;
        if (is_new_state(reference_, change.place, column, cell))
            state[column] = general_text(cell);
    }
    return state;
}

}  // namespace redeliver::tester

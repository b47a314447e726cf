#include "explore/search/attempt_counts.h"

#include <algorithm>
#include <utility>

#include "explore/search/example_rank.h"
#include "explore/search/journal.h"
#include "properties/checking/property.h"
#include "sim/choices.h"

namespace redeliver::explore {

namespace {

/// Counts one verdict. Returns true if a promise that should hold is violated.
bool count_verdict(ExploredPromise& promise, std::uint64_t number, const Attempt& attempt,
                   const properties::Verdict& verdict) {
    promise.excused += verdict.excused;
    if (verdict.is_a_test()) ++promise.tested;
    switch (verdict.holds) {
    case properties::Holds::holds: ++promise.held; break;
    case properties::Holds::vacuous: ++promise.vacuous; break;
    case properties::Holds::inconclusive: ++promise.inconclusive; break;
    case properties::Holds::violated:
        ++promise.violated;
        if (!promise.first) promise.first = Finding{number, attempt.seed, attempt.plan};
        return promise.expected == Expected::holds;
    }
    return false;
}

/// Writes a finding to the journal entry, or merges in the one that is read. The lowest rank wins,
/// then the earliest attempt. A finding that is read has no plan, because a journal stores none.
void pass_finding(JournalEntry& entry, std::optional<Finding>& finding) {
    constexpr unsigned attempt_bits = 56;
    std::optional<std::uint64_t> own;
    if (finding) own = std::uint64_t{finding->rank} << attempt_bits | finding->attempt;
    std::optional<std::uint64_t> best = own;
    entry.least(best);
    if (best && best != own)
        finding = Finding{.attempt = *best & ((std::uint64_t{1} << attempt_bits) - 1),
                          .plan = {},
                          .rank = static_cast<std::uint8_t>(*best >> attempt_bits)};
}

void count_hits(Exploration& counts, const Attempt& attempt, const TrialResult& result) {
    for (std::uint32_t fault = 0; fault < attempt.kinds.size(); ++fault) {
        const std::optional<FaultKind> kind = attempt.kinds[fault];
        if (!kind) continue;
        const auto* const step = std::get_if<sim::AtStep>(&attempt.plan.faults[fault].when);
        Hits& hits = counts.hits[{*kind, step != nullptr ? Phase{step->point} : Phase{}}];
        ++hits.drawn;
        if (std::ranges::count(result.inert_faults, fault) == 0) ++hits.struck;
        if (std::ranges::count(result.effective_faults, fault) > 0) ++hits.effective;
    }
}

/// Writes or reads a value as its index in `table`, so that only known values can be read.
template <class Table, class Value, class Projection = std::identity>
Value pass_one_of(JournalEntry& entry, const Table& table, Value value, Projection project = {}) {
    const auto position = std::ranges::find(table, value, project) - table.begin();
    const std::uint64_t passed = entry.pass(static_cast<std::uint64_t>(position));
    if (passed >= table.size()) throw BadJournalEntry();
    return std::invoke(project, table[passed]);
}

/// Writes or reads the rows of a map. `pass_row` is called once per row: with the row's key when
/// writing, and with a placeholder key when reading.
template <class Map, class PassRow>
void pass_rows(JournalEntry& entry, const Map& map, PassRow pass_row) {
    const std::uint64_t rows = entry.pass(map.size());
    if (entry.is_read())
        for (std::uint64_t row = 0; row < rows; ++row) pass_row(typename Map::key_type{});
    else
        for (const auto& row : map) pass_row(row.first);
}

}  // namespace

AttemptCounts::AttemptCounts(const Scenario& story, const Strategy& strategy) {
    for (const properties::PromiseInfo& promise : system_of(story).promises())
        counts.promises.push_back(
            {.name = promise.name, .expected = expected_of(story, promise.name), .first = {}});
    for (const properties::RarePathInfo& path : system_of(story).rare_paths())
        counts.reached.push_back({.name = path.name});
    for (const auto& what : strategy.drawable()) counts.hits[what] = {};
    counts.coverage = Coverage::of(story);
    counts.operations = system_of(story).operations(story);
}

void AttemptCounts::count(const Scenario& story, std::uint64_t number, const Attempt& attempt,
                          const TrialResult& result) {
    ++counts.tried;
    counts.fingerprint += sim::mix(number, result.fingerprint);
    behaviours.add(result.behaviour, number);
    if (is_cut_short(result)) ++counts.inconclusive;
    bool broke = false;
    for (std::size_t index = 0; index < counts.promises.size(); ++index) {
        ExploredPromise& promise = counts.promises[index];
        const properties::Verdict& verdict = result.verdicts[index].verdict;
        broke |= count_verdict(promise, number, attempt, verdict);
        if (verdict.holds != properties::Holds::violated) continue;
        const std::uint8_t rank = example_rank(story, attempt, result, verdict);
        if (!promise.example || rank < promise.example->rank)
            promise.example = Finding{number, attempt.seed, attempt.plan, rank};
    }
    for (std::size_t index = 0; index < counts.reached.size(); ++index)
        if (result.reached[index].count > 0) ++counts.reached[index].count;
    counts.coverage.count(result);
    count_hits(counts, attempt, result);
    if (!attempt.tried) return;
    Tally& tally = counts.tallies[*attempt.tried];
    const auto last = static_cast<std::uint32_t>(attempt.plan.faults.size() - 1);
    ++tally.tried;
    const bool has_struck = !std::ranges::contains(result.inert_faults, last);
    if (has_struck) ++tally.struck;
    if (has_struck && result.behaviour != attempt.base_behaviour) ++tally.changed;
    if (broke) ++tally.broke;
}

void AttemptCounts::pass(JournalEntry& entry) {
    for (std::uint64_t* const count : {&counts.tried, &counts.inconclusive, &counts.fingerprint})
        entry.sum(*count);
    for (ExploredPromise& promise : counts.promises) {
        for (std::uint64_t* const count :
             {&promise.held, &promise.violated, &promise.vacuous, &promise.inconclusive,
              &promise.excused, &promise.tested})
            entry.sum(*count);
        pass_finding(entry, promise.first);
        pass_finding(entry, promise.example);
    }
    for (ReachedPath& path : counts.reached) entry.sum(path.count);
    counts.coverage.pass(entry);
    pass_rows(entry, counts.tallies, [&](Tried tried) {
        const std::uint64_t operation = entry.pass(tried.operation);
        const Phase point = pass_one_of(entry, all_phases(), Phase{tried.point});
        if (operation >= counts.operations.size() || !point) throw BadJournalEntry();
        Tally& tally = counts.tallies[{
            static_cast<sim::OperationKind>(operation), *point,
            pass_one_of(entry, fault_variants(), tried.variant, &VariantInfo::variant)}];
        for (std::uint64_t* const count :
             {&tally.tried, &tally.struck, &tally.changed, &tally.broke})
            entry.sum(*count);
    });
    pass_rows(entry, counts.hits, [&](const std::pair<FaultKind, Phase>& what) {
        const FaultKind kind = pass_one_of(entry, fault_kinds(), what.first, &FaultInfo::kind);
        Hits& hits = counts.hits[{kind, pass_one_of(entry, all_phases(), what.second)}];
        for (std::uint64_t* const count : {&hits.drawn, &hits.struck, &hits.effective})
            entry.sum(*count);
    });
    entry.sum(behaviours);
}

Exploration AttemptCounts::finish() {
    for (const auto& [behaviour, attempt] : behaviours.first_trials())
        counts.new_behaviours.push_back(attempt);
    std::ranges::sort(counts.new_behaviours);
    counts.behaviour_weight = behaviours.weight();
    return std::move(counts);
}

}  // namespace redeliver::explore

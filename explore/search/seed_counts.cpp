#include "explore/search/seed_counts.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <utility>

#include "explore/search/journal.h"
#include "explore/trial/knobs.h"
#include "explore/trial/thread_pool.h"
#include "explore/trial/trial_series.h"
#include "properties/checking/property.h"
#include "sim/choices.h"

namespace redeliver::explore {

namespace {

constexpr std::uint64_t seeds_per_block = 64;

/// How many violating seeds are kept to check a story's repair. It must help in one of them.
constexpr std::size_t repair_attempts = 20;

void keep_least(std::optional<std::uint64_t>& least, std::optional<std::uint64_t> candidate) {
    if (candidate && (!least || *candidate < *least)) least = candidate;
}

void count_verdict(PromiseResult& promise, const properties::Verdict& verdict, std::uint64_t seed) {
    promise.excused += verdict.excused;
    if (verdict.is_a_test()) ++promise.tested;
    switch (verdict.holds) {
    case properties::Holds::holds: ++promise.held; break;
    case properties::Holds::vacuous: ++promise.vacuous; break;
    case properties::Holds::inconclusive: ++promise.inconclusive; break;
    case properties::Holds::violated:
        ++promise.violated;
        keep_least(promise.first_violating_seed, seed);
        break;
    }
}

void pass_outcomes(properties::Outcomes& outcomes, JournalEntry& entry) {
    for (std::uint64_t* const count :
         {&outcomes.messages, &outcomes.lost, &outcomes.answered_twice, &outcomes.worked_twice,
          &outcomes.redelivered, &outcomes.unawaited})
        entry.sum(*count);
    outcomes.poison_executions = entry.pass(outcomes.poison_executions);
    properties::Waits waits;
    waits.add_unanswered(entry.pass(outcomes.waits.unanswered()));
    const auto& answered = outcomes.waits.answered();
    const std::uint64_t lengths = entry.pass(answered.size());
    for (std::uint64_t index = 0; index < lengths; ++index) {
        const auto known = entry.is_read() ? properties::Waits::Answered{} : answered[index];
        const std::uint64_t waited = entry.pass(static_cast<std::uint64_t>(known.waited.count()));
        waits.count(Duration{static_cast<Duration::rep>(waited)}, entry.pass(known.messages));
    }
    outcomes.waits = std::move(waits);
}

/// Sums the blocks that threads finish in any order. The journal receives them in block order, so
/// that one block number says how far the run has got.
class BlockSum {
public:
    BlockSum(const Scenario& scenario, Journal* journal)
        : scenario_(scenario), journal_(journal), sum_(scenario), unwritten_(scenario) {
        if (journal == nullptr) return;
        next_block_ = journal->next_block();
        journal->read([this](JournalEntry& entry) {
            SeedCounts recorded(scenario_);
            recorded.pass(entry);
            if (!journal_->is_merge()) recorded.behaviours = Behaviours();
            sum_.add(recorded);
        });
    }

    /// Adds the counts of one block, and returns the number of seeds summed so far. An incomplete
    /// block is never written to the journal.
    std::uint64_t add(std::uint64_t block, SeedCounts counts, bool is_whole) {
        const std::lock_guard lock(mutex_);
        if (journal_ == nullptr) {
            sum_.add(counts);
        } else if (is_whole) {
            early_.emplace(block, std::move(counts));
            while (const auto next = early_.extract(next_block_)) {
                unwritten_.add(next.mapped());
                next_block_ += journal_->stride();
            }
            if (journal_->is_due()) write();
        }
        return sum_.seeds + unwritten_.seeds;
    }

    SeedCounts finish() {
        write();
        return std::move(sum_);
    }

private:
    void write() {
        if (unwritten_.seeds == 0) return;
        JournalEntry entry;
        unwritten_.pass(entry);
        unwritten_.behaviours = Behaviours();
        sum_.add(unwritten_);
        unwritten_ = SeedCounts(scenario_);
        journal_->append(entry, next_block_);
    }

    const Scenario& scenario_;
    Journal* journal_;
    std::mutex mutex_;
    SeedCounts sum_;
    SeedCounts unwritten_;
    std::map<std::uint64_t, SeedCounts> early_;
    std::uint64_t next_block_ = 0;
};

}  // namespace

SeedCounts::SeedCounts(const Scenario& scenario)
    : coverage(Coverage::of(scenario)),
      pinned_struck(scenario.faults.pinned.size()),
      random_fired(scenario.faults.random.size()) {
    for (const properties::PromiseInfo& promise : system_of(scenario).promises())
        promises.push_back({.name = promise.name,
                            .expected = expected_of(scenario, promise.name),
                            .is_cost = is_a_cost(scenario, promise.name)});
    for (const properties::RarePathInfo& path : system_of(scenario).rare_paths())
        reached.push_back({.name = path.name});
    violating.resize(promises.size());
}

void SeedCounts::count(const Scenario& scenario, const DrawnPlan& drawn, const TrialResult& result,
                       std::uint64_t seed) {
    const Plan& plan = drawn.plan;
    ++seeds;
    outcomes.add(result.outcomes);
    coverage.count(result);
    faults += plan.faults.size();
    faults_struck += plan.faults.size() - result.inert_faults.size();
    faults_cut_short += result.faults_cut_short;
    const auto& kinds = scenario.faults.random;
    for (std::uint32_t fault = 0; fault < plan.faults.size(); ++fault) {
        if (std::ranges::count(result.inert_faults, fault) > 0) continue;
        if (const std::optional<FaultKind> kind = drawn.kinds.at(fault))
            ++random_fired.at(
                static_cast<std::size_t>(std::distance(kinds.begin(), kinds.find(*kind))));
        else
            ++pinned_struck.at(fault);
    }
    fingerprint += sim::mix(seed, result.fingerprint);
    // The trial's number is 0, because only `explore` reports which trial first showed a behaviour,
    // which is a distinct sequence of steps.
    behaviours.add(result.behaviour, 0);
    for (std::size_t index = 0; index < promises.size(); ++index) {
        const properties::Verdict& verdict = result.verdicts[index].verdict;
        count_verdict(promises[index], verdict, seed);
        if (verdict.holds == properties::Holds::violated &&
            violating[index].size() < repair_attempts)
            violating[index].push_back(seed);
    }
    for (std::size_t index = 0; index < reached.size(); ++index)
        if (result.reached[index].count > 0) ++reached[index].count;
    if (!wrong_total_seed && wrong_total(scenario, result, seed)) wrong_total_seed = seed;
    if (is_cut_short(result)) keep_least(inconclusive_seed, seed);
}

void SeedCounts::add(const SeedCounts& others) {
    seeds += others.seeds;
    fingerprint += others.fingerprint;
    behaviours.add(others.behaviours);
    for (std::size_t index = 0; index < promises.size(); ++index) {
        PromiseResult& into = promises[index];
        const PromiseResult& from = others.promises[index];
        into.held += from.held;
        into.tested += from.tested;
        into.violated += from.violated;
        into.vacuous += from.vacuous;
        into.inconclusive += from.inconclusive;
        into.excused += from.excused;
        keep_least(into.first_violating_seed, from.first_violating_seed);
        auto& first = violating[index];
        first.insert(first.end(), others.violating[index].begin(), others.violating[index].end());
        std::ranges::sort(first);
        if (first.size() > repair_attempts) first.resize(repair_attempts);
    }
    for (std::size_t index = 0; index < reached.size(); ++index)
        reached[index].count += others.reached[index].count;
    outcomes.add(others.outcomes);
    coverage.add(others.coverage);
    faults += others.faults;
    faults_struck += others.faults_struck;
    faults_cut_short += others.faults_cut_short;
    for (std::size_t fault = 0; fault < pinned_struck.size(); ++fault)
        pinned_struck[fault] += others.pinned_struck[fault];
    for (std::size_t kind = 0; kind < random_fired.size(); ++kind)
        random_fired[kind] += others.random_fired[kind];
    keep_least(wrong_total_seed, others.wrong_total_seed);
    keep_least(inconclusive_seed, others.inconclusive_seed);
}

void SeedCounts::pass(JournalEntry& entry) {
    for (std::uint64_t* const count :
         {&seeds, &fingerprint, &faults, &faults_struck, &faults_cut_short})
        entry.sum(*count);
    for (PromiseResult& promise : promises) {
        for (std::uint64_t* const count :
             {&promise.held, &promise.violated, &promise.vacuous, &promise.inconclusive,
              &promise.excused, &promise.tested})
            entry.sum(*count);
        entry.least(promise.first_violating_seed);
    }
    for (std::vector<std::uint64_t>& first : violating) {
        const std::uint64_t size = entry.pass(first.size());
        if (size > repair_attempts) throw BadJournalEntry();
        first.resize(size);
        for (std::uint64_t& seed : first) entry.sum(seed);
    }
    for (ReachedPath& path : reached) entry.sum(path.count);
    coverage.pass(entry);
    for (std::uint64_t& count : pinned_struck) entry.sum(count);
    for (std::uint64_t& count : random_fired) entry.sum(count);
    entry.least(wrong_total_seed);
    entry.least(inconclusive_seed);
    pass_outcomes(outcomes, entry);
    entry.sum(behaviours);
}

std::optional<SurpriseReport> wrong_total(const Scenario& scenario, const TrialResult& result,
                                          std::uint64_t seed) {
    if (scenario.expect.totals.empty() && result.checks.empty()) return {};
    for (const Objection& each : objections(scenario, result))
        if (each.what == Objection::What::total_differs)
            return SurpriseReport{Surprise::total_differs, each.name, each.found, seed};
    return {};
}

SeedCounts run_seeds(const Scenario& story, const CampaignOptions& options) {
    struct Runner {
        TrialSeries trials;
        Planner planner;
        Runner(const Scenario& scenario, const AddressBook& book, const Attendant& attend)
            : trials(scenario, attend), planner(scenario, book) {}
    };
    Scenario scenario = story;
    // Compute the fault window once. Otherwise every injection point would scan all messages for
    // it.
    freeze_fault_window(scenario);
    const std::uint32_t jobs = system_of(scenario).runs_in_threads() ? options.jobs : 1;
    const std::uint64_t blocks = (options.seeds - 1) / seeds_per_block + 1;
    const std::uint64_t first_block = options.journal ? options.journal->next_block() : 0;
    const std::uint64_t stride = options.journal ? options.journal->stride() : 1;
    AddressBook book;
    std::vector<std::optional<Runner>> runners(jobs);
    BlockSum sum(scenario, options.journal);
    if (first_block >= blocks) return sum.finish();

    const auto run_block = [&](std::size_t thread, std::uint64_t number) {
        if (!runners[thread]) runners[thread].emplace(scenario, book, options.attend);
        Runner& runner = *runners[thread];
        const std::uint64_t block = first_block + number * stride;
        const std::uint64_t first = block * seeds_per_block;
        const std::uint64_t seeds = std::min(seeds_per_block, options.seeds - first);
        SeedCounts counts(scenario);
        try {
            for (std::uint64_t seed = options.first_seed + first; counts.seeds < seeds; ++seed) {
                const DrawnPlan drawn = runner.planner.draw(seed);
                counts.count(scenario, drawn, runner.trials.run(drawn.plan, seed, Level::ledger),
                             seed);
            }
        } catch (const Interrupted&) {
            sum.add(block, std::move(counts), false);
            throw;
        }
        const std::uint64_t done = sum.add(block, std::move(counts), true);
        if (thread == 0 && options.progress) options.progress(done);
    };
    try {
        TrialRunner surveyor;
        surveyor.attend(options.attend);
        book = survey(surveyor, story);
        ThreadPool(jobs).run((blocks - first_block - 1) / stride + 1, run_block);
    } catch (const Interrupted&) {  // NOLINT(bugprone-empty-catch): finished seeds count.
    }
    return sum.finish();
}

}  // namespace redeliver::explore

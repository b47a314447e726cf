#include "explore/search/exploration.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <unordered_set>
#include <utility>

#include "explore/trial/thread_pool.h"
#include "explore/trial/trial_series.h"
#include "properties/checking/property.h"
#include "sim/choices.h"
#include "sim/ensure.h"

namespace redeliver::scenarios {

namespace {

using Clock = std::chrono::steady_clock;

/// One exploration, from the first attempt to the last.
class Explorer {
public:
    Explorer(const Scenario& story, Strategy& strategy, const ExplorationOptions& options)
        : strategy_(strategy),
          options_(options),
          series_(system_of(story).runs_in_threads() ? options.jobs : 1),
          pool_(static_cast<std::uint32_t>(series_.size())) {
        for (const properties::PromiseInfo& promise : system_of(story).promises())
            sum_.promises.push_back(
                {.name = promise.name, .expected = expected_of(story, promise.name), .first = {}});
        for (const properties::RarePathInfo& path : system_of(story).rare_paths())
            sum_.reached.push_back({.name = path.name});
        for (const auto& what : strategy.drawable()) sum_.hits[what] = {};
        sum_.operations = system_of(story).operations(story);
    }

    Exploration run() {
        try {
            while (!is_spent() && run_batch()) {}
        } catch (const Interrupted&) {}  // The batches before that one count.
        count_last_batch();
        sum_.scope = strategy_.scope();
        // A strategy is at its end when all is taken, which an interruption may have left untried.
        if (sum_.tried < taken_ && sum_.scope.end == Scope::End::reached)
            sum_.scope.end = Scope::End::ahead;
        sum_.seconds = elapsed();
        return std::move(sum_);
    }

private:
    /// False when the strategy has no more.
    bool run_batch() {
        std::vector<Attempt> batch = ahead_.empty() ? next_batch() : std::exchange(ahead_, {});
        if (batch.empty()) return false;
        const std::vector<std::size_t> order = order_of(batch);
        const Level level = strategy_.level();
        std::vector<TrialResult> results(batch.size());
        const auto run_one = [&](std::size_t thread, std::uint64_t at) {
            if (!series_[thread]) series_[thread].emplace(strategy_.scenario(), options_.attend);
            const Attempt& attempt = batch[order[at]];
            results[order[at]] = series_[thread]->run(attempt.plan, attempt.seed, level);
        };
        pool_.run(batch.size(), run_one, [this] {
            count_last_batch();
            // Only what will be run is taken, and a clock does not tell that beforehand.
            if (!strategy_.adapts() && !options_.seconds) ahead_ = next_batch();
        });
        results_ = std::move(results);
        for (std::size_t index = 0; index < batch.size(); ++index)
            strategy_.learn(batch[index], results_[index]);
        uncounted_ = std::move(batch);
        if (options_.progress) options_.progress(tried());
        return true;
    }

    /// Attempts of one checkpoint follow each other, so that it stays in the processor's cache.
    std::vector<std::size_t> order_of(const std::vector<Attempt>& batch) const {
        const SystemKind& system = system_of(strategy_.scenario());
        std::vector<std::size_t> order(batch.size());
        std::iota(order.begin(), order.end(), 0);
        const bool has_checkpoints = system.prepares_alike(batch.front().plan, batch.front().plan);
        if (!has_checkpoints || batch.front().seed != batch.back().seed) return order;
        for (auto rest = order.begin(); rest != order.end();) {
            const Plan& first = batch[*rest].plan;
            rest = std::stable_partition(rest + 1, order.end(), [&](std::size_t at) {
                return system.prepares_alike(first, batch[at].plan);
            });
        }
        return order;
    }

    void count_last_batch() {
        for (std::size_t index = 0; index < uncounted_.size(); ++index)
            count(uncounted_[index], results_[index]);
        uncounted_.clear();
        results_.clear();
    }

    std::uint64_t tried() const { return sum_.tried + uncounted_.size(); }

    double elapsed() const { return std::chrono::duration<double>(Clock::now() - began_).count(); }

    bool is_spent() const {
        if (options_.trials && tried() >= *options_.trials) return true;
        return options_.seconds && elapsed() >= static_cast<double>(*options_.seconds);
    }

    std::vector<Attempt> next_batch() {
        std::vector<Attempt> batch;
        std::uint64_t room = attempts_per_batch;
        if (options_.trials) room = std::min(room, *options_.trials - taken_);
        batch.reserve(room);
        while (batch.size() < room) {
            auto attempt = strategy_.next();
            if (!attempt) break;
            batch.push_back(*std::move(attempt));
        }
        taken_ += batch.size();
        return batch;
    }

    void count(const Attempt& attempt, const TrialResult& result) {
        ++sum_.tried;
        sum_.fingerprint += sim::mix(sum_.tried, result.fingerprint);
        if (behaviours_.insert(result.behaviour).second) sum_.new_behaviours.push_back(sum_.tried);
        if (is_cut_short(result)) ++sum_.inconclusive;
        bool broke = false;
        for (std::size_t index = 0; index < sum_.promises.size(); ++index)
            broke |= count(sum_.promises[index], attempt, result.verdicts[index].verdict);
        for (std::size_t index = 0; index < sum_.reached.size(); ++index)
            if (result.reached[index].count > 0) ++sum_.reached[index].count;
        count_hits(attempt, result);
        if (attempt.tried) count(sum_.tallies[*attempt.tried], attempt, result, broke);
    }

    void count_hits(const Attempt& attempt, const TrialResult& result) {
        for (std::uint32_t fault = 0; fault < attempt.kinds.size(); ++fault) {
            if (!attempt.kinds[fault]) continue;
            const auto* const step = std::get_if<sim::AtStep>(&attempt.plan.faults[fault].when);
            Hits& hits =
                sum_.hits[{*attempt.kinds[fault], step != nullptr ? Phase{step->point} : Phase{}}];
            ++hits.drawn;
            if (std::ranges::count(result.inert_faults, fault) == 0) ++hits.struck;
            if (std::ranges::count(result.effective_faults, fault) > 0) ++hits.effective;
        }
    }

    /// True when a promise that was to hold is broken.
    bool count(ExploredPromise& promise, const Attempt& attempt,
               const properties::Verdict& verdict) {
        promise.excused += verdict.excused;
        switch (verdict.holds) {
        case properties::Holds::holds: ++promise.held; break;
        case properties::Holds::vacuous: ++promise.vacuous; break;
        case properties::Holds::inconclusive: ++promise.inconclusive; break;
        case properties::Holds::violated:
            ++promise.violated;
            if (!promise.first) promise.first = Finding{sum_.tried, attempt.seed, attempt.plan};
            return promise.expected == Expected::holds;
        }
        return false;
    }

    void count(Tally& tally, const Attempt& attempt, const TrialResult& result, bool broke) {
        const auto last = static_cast<std::uint32_t>(attempt.plan.faults.size() - 1);
        ++tally.tried;
        if (std::ranges::count(result.inert_faults, last) == 0) ++tally.struck;
        if (result.behaviour != strategy_.base_behaviour()) ++tally.changed;
        if (broke) ++tally.broke;
    }

    Strategy& strategy_;
    const ExplorationOptions& options_;
    std::vector<std::optional<TrialSeries>> series_;  // For each thread.
    ThreadPool pool_;
    Exploration sum_;
    std::unordered_set<std::uint64_t> behaviours_;
    std::uint64_t taken_ = 0;         // Attempts, from the strategy.
    std::vector<Attempt> ahead_;      // The next batch, where it was taken while this one ran.
    std::vector<Attempt> uncounted_;  // The last batch: it is counted while the next one runs.
    std::vector<TrialResult> results_;
    Clock::time_point began_ = Clock::now();
};

}  // namespace

std::uint64_t Exploration::new_of_late() const {
    const std::uint64_t from = tried - tried / 10;
    return static_cast<std::uint64_t>(new_behaviours.end() -
                                      std::ranges::upper_bound(new_behaviours, from));
}

Exploration explore(const Scenario& story, Strategy& strategy, const ExplorationOptions& options) {
    sim::ensure(options.jobs > 0, "an exploration has a thread");
    return Explorer(story, strategy, options).run();
}

}  // namespace redeliver::scenarios

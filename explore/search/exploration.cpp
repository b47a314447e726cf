#include "explore/search/exploration.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <tuple>
#include <utility>

#include "explore/search/attempt_counts.h"
#include "explore/search/journal.h"
#include "explore/trial/thread_pool.h"
#include "explore/trial/trial_series.h"
#include "sim/ensure.h"

namespace redeliver::explore {

namespace {

using Clock = std::chrono::steady_clock;

struct Batch {
    std::vector<Attempt> attempts = {};
    std::uint64_t before = 0;  ///< The number of earlier attempts.
    std::uint64_t block = 0;
    /// False for a batch that is in the journal already or belongs to another shard. Such a batch
    /// is not counted, and runs only so that the strategy can learn from it.
    bool counts = true;
};

bool is_among(const std::optional<Finding>& finding, std::uint64_t before, std::uint64_t attempts) {
    return finding && finding->attempt > before && finding->attempt <= before + attempts;
}

/// One exploration, from the first attempt to the last.
class Explorer {
public:
    Explorer(const Scenario& story, Strategy& strategy, const ExplorationOptions& options)
        : story_(story),
          strategy_(strategy),
          options_(options),
          series_(system_of(story).runs_in_threads() ? options.jobs : 1),
          pool_(static_cast<std::uint32_t>(series_.size())),
          sum_(story, strategy),
          unwritten_(story, strategy) {
        if (options.journal == nullptr) return;
        options.journal->read([this](JournalEntry& entry) { add_to_sum(entry); });
        next_to_count_ = options.journal->next_block();
        stride_ = options.journal->stride();
    }

    Exploration run() {
        try {
            while (!is_out_of_time() && run_batch()) {}
            // A merge must cover every attempt. With some missing, the story might wrongly pass.
            if (options_.journal && options_.journal->is_merge() && tried() != taken_)
                throw BadJournalEntry();
        } catch (const Interrupted&) {  // NOLINT(bugprone-empty-catch): earlier batches count.
        }
        count_last_batch();
        write_journal();
        Exploration result = sum_.finish();
        result.scope = strategy_.scope();
        // The strategy may have handed out all its attempts, but an interruption left some unrun.
        if (result.tried < taken_ && result.scope.end == Scope::End::reached)
            result.scope.end = Scope::End::ahead;
        result.seconds = elapsed();
        return result;
    }

private:
    /// Runs the next batch. Returns false when no attempts are left.
    bool run_batch() {
        Batch taken = ahead_.attempts.empty() ? next_batch() : std::exchange(ahead_, {});
        std::vector<Attempt>& batch = taken.attempts;
        if (batch.empty()) return false;
        const std::vector<std::size_t> order = order_of(batch);
        const Level level = strategy_.level();
        std::vector<TrialResult> results(batch.size());
        std::vector<std::uint8_t> has_run(batch.size());  // Not bool: threads write concurrently.
        const auto run_one = [&](std::size_t thread, std::uint64_t at) {
            if (taken.before + at > 0 && is_out_of_time()) return;
            has_run[order[at]] = 1;
            if (!series_[thread]) series_[thread].emplace(strategy_.scenario(), options_.attend);
            const Attempt& attempt = batch[order[at]];
            results[order[at]] = series_[thread]->run(attempt.plan, attempt.seed, level);
        };
        pool_.run(batch.size(), run_one, [this] {
            count_last_batch();
            // Prefetch the next batch, unless it depends on results or a time limit may cancel it.
            if (!strategy_.adapts() && !options_.seconds) ahead_ = next_batch();
        });
        results_ = std::move(results);
        // Attempts are numbered without gaps, so those after the first skipped one do not count.
        batch.erase(batch.begin() + (std::ranges::find(has_run, 0) - has_run.begin()), batch.end());
        for (std::size_t index = 0; index < batch.size(); ++index)
            strategy_.learn(batch[index], results_[index]);
        if (taken.counts) uncounted_ = std::move(taken);
        if (options_.progress) options_.progress(tried());
        return true;
    }

    /// The order in which to run a batch. Attempts that share a checkpoint run consecutively, so
    /// that the checkpoint stays in the CPU cache.
    std::vector<std::size_t> order_of(const std::vector<Attempt>& batch) const {
        const SystemKind& system = system_of(strategy_.scenario());
        std::vector<std::size_t> order(batch.size());
        std::iota(order.begin(), order.end(), 0);
        const SearchSupport* const support = system.search_support();
        if (support == nullptr || batch.front().seed != batch.back().seed) return order;
        for (auto rest = order.begin(); rest != order.end();) {
            const Plan& first = batch[*rest].plan;
            rest = std::stable_partition(rest + 1, order.end(), [&](std::size_t at) {
                return support->prepares_alike(first, batch[at].plan);
            });
        }
        return order;
    }

    void count_last_batch() {
        const Batch batch = std::exchange(uncounted_, {});
        AttemptCounts& into = options_.journal ? unwritten_ : sum_;
        for (std::size_t index = 0; index < batch.attempts.size(); ++index)
            into.count(strategy_.scenario(), batch.before + index + 1, batch.attempts[index],
                       results_[index]);
        results_.clear();
        if (batch.attempts.empty() || options_.journal == nullptr) return;
        unwritten_end_ = batch.block + stride_;
        if (options_.journal->is_due()) write_journal();
    }

    std::uint64_t tried() const {
        return sum_.counts.tried + unwritten_.counts.tried + uncounted_.attempts.size();
    }

    double elapsed() const { return std::chrono::duration<double>(Clock::now() - began_).count(); }

    bool is_out_of_time() const {
        return options_.seconds && elapsed() >= static_cast<double>(*options_.seconds);
    }

    /// The next batch that has to run. Every shard cuts the attempts into the same batches.
    Batch next_batch() {
        while (true) {
            std::uint64_t room = attempts_per_batch;
            if (options_.trials) room = std::min(room, *options_.trials - taken_);
            Batch batch{.before = taken_, .block = blocks_, .counts = blocks_ == next_to_count_};
            if (!batch.counts && room > 0 && !has_finding_in(room) && strategy_.skip(room)) {
                taken_ += room;
                ++blocks_;
                continue;
            }
            batch.attempts.reserve(room);
            while (batch.attempts.size() < room) {
                auto attempt = strategy_.next();
                if (!attempt) break;
                batch.attempts.push_back(*std::move(attempt));
            }
            if (batch.attempts.empty()) return batch;
            taken_ += batch.attempts.size();
            ++blocks_;
            if (batch.counts) {
                next_to_count_ += stride_;
                return batch;
            }
            restore_findings(batch);
            if (strategy_.needs_results()) return batch;
            for (const Attempt& attempt : batch.attempts) strategy_.learn(attempt, {});
        }
    }

    /// Fills in the seeds and plans of findings read from the journal, which does not store them.
    void restore_findings(const Batch& batch) {
        for (ExploredPromise& promise : sum_.counts.promises)
            for (std::optional<Finding>* const kept : {&promise.first, &promise.example}) {
                if (!is_among(*kept, batch.before, batch.attempts.size())) continue;
                Finding& finding = kept->value();
                const Attempt& attempt = batch.attempts[finding.attempt - batch.before - 1];
                finding.seed = attempt.seed;
                finding.plan = attempt.plan;
            }
    }

    bool has_finding_in(std::uint64_t attempts) const {
        return std::ranges::any_of(sum_.counts.promises, [&](const ExploredPromise& promise) {
            return is_among(promise.first, taken_, attempts) ||
                   is_among(promise.example, taken_, attempts);
        });
    }

    void add_to_sum(JournalEntry& entry) {
        sum_.pass(entry);
        if (!options_.journal->is_merge()) sum_.behaviours = Behaviours();
    }

    void write_journal() {
        if (unwritten_.counts.tried == 0) return;
        JournalEntry entry;
        unwritten_.pass(entry);
        unwritten_ = AttemptCounts(story_, strategy_);
        JournalEntry written(entry.numbers());
        add_to_sum(written);
        options_.journal->append(entry, unwritten_end_);
    }

    const Scenario& story_;
    Strategy& strategy_;
    const ExplorationOptions& options_;
    std::vector<std::optional<TrialSeries>> series_;  // For each thread.
    ThreadPool pool_;
    AttemptCounts sum_;
    AttemptCounts unwritten_;          // Counts that are not yet written to the journal.
    std::uint64_t unwritten_end_ = 0;  // This shard's next block after those in `unwritten_`.
    std::uint64_t taken_ = 0;          // How many attempts were taken from the strategy.
    std::uint64_t blocks_ = 0;         // How many batches were taken from the strategy.
    std::uint64_t next_to_count_ = 0;
    std::uint64_t stride_ = 1;
    Batch ahead_;      // The next batch, if it was prefetched while the current one ran.
    Batch uncounted_;  // The previous batch, which is counted while the next one runs.
    std::vector<TrialResult> results_;
    Clock::time_point began_ = Clock::now();
};

}  // namespace

std::uint64_t Exploration::new_of_late() const {
    const std::uint64_t from = tried - tried / 10;
    return behaviour_weight *
           static_cast<std::uint64_t>(new_behaviours.end() -
                                      std::ranges::upper_bound(new_behaviours, from));
}

std::vector<const ExploredPromise*> broken_promises(const Scenario& story,
                                                    const Exploration& result) {
    std::vector<const ExploredPromise*> broken;
    for (const ExploredPromise& promise : result.promises)
        if (promise.example) broken.push_back(&promise);
    std::ranges::stable_sort(broken, {}, [&](const ExploredPromise* promise) {
        return std::tuple(promise->expected, outline_of(story).implies(promise->name),
                          promise->example.value().rank);
    });
    return broken;
}

Exploration explore(const Scenario& story, Strategy& strategy, const ExplorationOptions& options) {
    sim::ensure(options.jobs > 0, "an exploration has a thread");
    return Explorer(story, strategy, options).run();
}

}  // namespace redeliver::explore

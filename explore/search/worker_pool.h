#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <functional>
#include <mutex>
#include <span>
#include <thread>
#include <vector>

#include "explore/search/strategy.h"
#include "explore/trial/trial_series.h"

namespace redeliver::scenarios {

/// Runs batches of attempts on so many threads, the caller's among them. They stay from batch to
/// batch, and so do their checkpoints.
class WorkerPool {
public:
    /// The scenario must outlive it.
    WorkerPool(const Scenario& scenario, std::uint32_t jobs, const Attendant& attendant);

    /// The caller does `meanwhile` first, and then joins the others. Throws what a trial threw.
    std::vector<TrialResult> run(std::span<const Attempt> batch, Level level,
                                 const std::function<void()>& meanwhile);

private:
    void put_in_order();
    void help(const std::stop_token& stop, TrialSeries& trials);
    void work(TrialSeries& trials, const std::function<void()>& first);

    const SystemKind& system_;
    TrialSeries own_;
    std::span<const Attempt> batch_;
    std::vector<std::size_t> order_;  // In which the batch is run.
    Level level_ = Level::ledger;
    std::vector<TrialResult> results_;
    std::atomic<std::size_t> next_ = 0;

    std::mutex mutex_;
    std::condition_variable_any changed_;
    std::uint64_t batches_ = 0;
    std::size_t busy_ = 0;  // Helpers that have not finished this batch.
    std::exception_ptr failure_;
    std::vector<std::jthread> helpers_;  // Last, so that they end first.
};

}  // namespace redeliver::scenarios

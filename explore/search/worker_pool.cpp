#include "explore/search/worker_pool.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace redeliver::scenarios {

WorkerPool::WorkerPool(const Scenario& scenario, std::uint32_t jobs, const Attendant& attendant)
    : system_(system_of(scenario)), own_(scenario, attendant) {
    helpers_.reserve(jobs);
    for (std::uint32_t job = 1; job < jobs; ++job)
        helpers_.emplace_back([this, &scenario, attendant](const std::stop_token& stop) {
            TrialSeries trials(scenario, attendant);
            help(stop, trials);
        });
}

std::vector<TrialResult> WorkerPool::run(std::span<const Attempt> batch, Level level,
                                         const std::function<void()>& meanwhile) {
    std::unique_lock lock(mutex_);
    batch_ = batch;
    put_in_order();
    level_ = level;
    results_.resize(batch.size());
    next_ = 0;
    busy_ = helpers_.size();
    ++batches_;
    lock.unlock();
    changed_.notify_all();
    work(own_, meanwhile);
    lock.lock();
    changed_.wait(lock, [&] { return busy_ == 0; });
    if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
    return std::exchange(results_, {});
}

/// Those of one checkpoint follow each other, so that it stays in the processor's cache.
void WorkerPool::put_in_order() {
    order_.resize(batch_.size());
    std::iota(order_.begin(), order_.end(), 0);
    if (batch_.empty() || batch_.front().seed != batch_.back().seed) return;
    if (!system_.prepares_alike(batch_.front().plan, batch_.front().plan)) return;  // It has none.
    for (auto rest = order_.begin(); rest != order_.end();) {
        const Plan& first = batch_[*rest].plan;
        rest = std::stable_partition(rest + 1, order_.end(), [&](std::size_t at) {
            return system_.prepares_alike(first, batch_[at].plan);
        });
    }
}

void WorkerPool::help(const std::stop_token& stop, TrialSeries& trials) {
    std::unique_lock lock(mutex_);
    for (std::uint64_t done = 0; changed_.wait(lock, stop, [&] { return batches_ > done; });
         ++done) {
        lock.unlock();
        work(trials, {});
        lock.lock();
        if (--busy_ == 0) changed_.notify_all();
    }
}

void WorkerPool::work(TrialSeries& trials, const std::function<void()>& first) {
    try {
        if (first) first();
        for (std::size_t at = next_++; at < batch_.size(); at = next_++) {
            const Attempt& attempt = batch_[order_[at]];
            results_[order_[at]] = trials.run(attempt.plan, attempt.seed, level_);
        }
    } catch (...) {
        const std::scoped_lock lock(mutex_);
        failure_ = std::current_exception();
        next_ = batch_.size();
    }
}

}  // namespace redeliver::scenarios

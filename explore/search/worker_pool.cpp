#include "explore/search/worker_pool.h"

#include <utility>

namespace redeliver::scenarios {

WorkerPool::WorkerPool(const Scenario& scenario, std::uint32_t jobs, const Attendant& attendant)
    : own_(scenario, attendant) {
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
        for (std::size_t at = next_++; at < batch_.size(); at = next_++)
            results_[at] = trials.run(batch_[at].plan, batch_[at].seed, level_);
    } catch (...) {
        const std::scoped_lock lock(mutex_);
        failure_ = std::current_exception();
        next_ = batch_.size();
    }
}

}  // namespace redeliver::scenarios

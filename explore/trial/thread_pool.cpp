#include "explore/trial/thread_pool.h"

#include <utility>

namespace redeliver::explore {

ThreadPool::ThreadPool(std::uint32_t threads) {
    helpers_.reserve(threads);
    for (std::size_t thread = 1; thread < threads; ++thread)
        helpers_.emplace_back([this, thread](const std::stop_token& stop) { help(stop, thread); });
}

void ThreadPool::run(std::uint64_t count, const Piece& piece,
                     const std::function<void()>& meanwhile) {
    std::unique_lock lock(mutex_);
    piece_ = &piece;
    count_ = count;
    next_ = 0;
    busy_ = helpers_.size();
    ++batches_;
    lock.unlock();
    changed_.notify_all();
    work(0, meanwhile);
    lock.lock();
    changed_.wait(lock, [&] { return busy_ == 0; });
    if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
}

void ThreadPool::help(const std::stop_token& stop, std::size_t thread) {
    std::unique_lock lock(mutex_);
    for (std::uint64_t done = 0; changed_.wait(lock, stop, [&] { return batches_ > done; });
         ++done) {
        lock.unlock();
        work(thread, {});
        lock.lock();
        if (--busy_ == 0) changed_.notify_all();
    }
}

void ThreadPool::work(std::size_t thread, const std::function<void()>& first) {
    try {
        if (first) first();
        for (std::uint64_t number = next_++; number < count_; number = next_++)
            (*piece_)(thread, number);
    } catch (...) {
        const std::scoped_lock lock(mutex_);
        if (!failure_) failure_ = std::current_exception();
        next_ = count_;
    }
}

}  // namespace redeliver::explore

#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "explore/trial/story_names.h"

namespace redeliver::explore {

/// Runs batches of trials in parallel. The calling thread is thread 0. The other threads are reused
/// for every batch, so state indexed by thread number is only ever used by one thread.
class ThreadPool {
public:
    using Piece = std::function<void(std::size_t thread, std::uint64_t number)>;

    explicit ThreadPool(std::uint32_t threads);

    /// Calls `piece` for each number below `count`, starting the calls in order. The calling thread
    /// runs `meanwhile` before it joins in. After an exception no more calls start, and the first
    /// exception is rethrown.
    void run(std::uint64_t count, const Piece& piece, const std::function<void()>& meanwhile = {});

private:
    void help(const std::stop_token& stop, std::size_t thread);
    void work(std::size_t thread, const std::function<void()>& first);

    const Piece* piece_ = nullptr;
    std::uint64_t count_ = 0;
    std::atomic<std::uint64_t> next_ = 0;

    std::mutex mutex_;
    std::condition_variable_any changed_;
    std::uint64_t batches_ = 0;
    std::size_t busy_ = 0;  // Helpers that have not finished this batch.
    std::exception_ptr failure_;
    std::vector<std::jthread> helpers_;  // Declared last, so that the threads are joined first.
};

}  // namespace redeliver::explore

#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace redeliver::scenarios {

/// The one loop that runs trials on threads. The caller's thread is number 0. The others stay from
/// batch to batch, so what is kept under a thread's number is only ever used by that thread.
class ThreadPool {
public:
    using Piece = std::function<void(std::size_t thread, std::uint64_t number)>;

    explicit ThreadPool(std::uint32_t threads);

    /// Calls `piece` for each number below `count`, starting them in order. The caller does
    /// `meanwhile` first. The first exception lets no more pieces start, and is thrown again.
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
    std::vector<std::jthread> helpers_;  // Last, so that they end first.
};

}  // namespace redeliver::scenarios

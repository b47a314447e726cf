#include "scenarios/orders/thread_pool.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "scenarios/orders/record_handler.h"

namespace redeliver::orders {

ThreadPool::ThreadPool(Orders& system, kafka::Producer& producer)
    : system_(system),
      producer_(producer),
      queues_(system.handling == Handling::queue_per_key ? static_cast<std::size_t>(system.threads)
                                                         : 1) {
    for (std::size_t thread = 0; thread < static_cast<std::size_t>(system.threads); ++thread)
        System::spawn([this, thread] { run_thread(queues_[thread % queues_.size()]); });
}

void ThreadPool::submit(const kafka::ConsumerRecord& record) {
    const auto [progress, is_new] = progress_.try_emplace(record.partition);
    if (is_new) progress->second.committed = record.offset;
    progress->second.unfinished.insert(record.offset);
    ++unfinished_;
    Queue& queue = queues_[sim::text_hash(record->key) % queues_.size()];
    queue.records.push_back(record);
    queue.threads.wake_one();
}

void ThreadPool::run_thread(Queue& queue) {
    using namespace std::chrono_literals;
    RecordHandler handler(system_, producer_);
    while (true) {
        while (queue.records.empty()) queue.threads.wait();
        const kafka::ConsumerRecord record = std::move(queue.records.front());
        queue.records.pop_front();
        system_.decided("handling", record->message);
        // Add a random delay of under 1 ms, because the operating system does not run threads in
        // the order in which they got their work.
        const std::uint64_t bits = system_.world().choices().bits(
            sim::Label{"thread start"}, system_.world().key_of(record->message));
        System::sleep_for(Duration{sim::below(1000, bits)});

        std::optional<own::OneAtATime::Turn> lock;
        if (system_.handling == Handling::lock_per_key) lock.emplace(locks_[record->key]);
        std::optional<Duration> wait = handler.handle(record);
        for (; wait && !is_draining_; wait = handler.handle(record))
            for (; *wait > 0s && !is_draining_; *wait -= 1s)
                System::sleep_for(std::min<Duration>(*wait, 1s));
        if (!wait) {
            Progress& progress = progress_.at(record.partition);
            progress.unfinished.erase(record.offset);
            progress.past_highest_done = std::max(progress.past_highest_done, record.offset + 1);
        }
        --unfinished_;
        record_finished_.wake_all();
    }
}

void ThreadPool::drain() {
    for (Queue& queue : queues_) unfinished_ -= std::exchange(queue.records, {}).size();
    is_draining_ = true;
    while (unfinished_ > 0) record_finished_.wait();
    is_draining_ = false;
}

std::vector<kafka::PartitionOffset> ThreadPool::offsets() const {
    std::vector<kafka::PartitionOffset> all;
    for (const auto& [partition, progress] : progress_) {
        // A commit covers every earlier offset too, so it must stop at the first unfinished one.
        // commit=highest_done models the mistake of not stopping there.
        const kafka::Offset offset =
            system_.commit == Commit::highest_done || progress.unfinished.empty()
                ? progress.past_highest_done
                : *progress.unfinished.begin();
        if (offset > progress.committed) all.push_back({partition, offset});
    }
    return all;
}

void ThreadPool::note_committed(const std::vector<kafka::PartitionOffset>& offsets) {
    for (const kafka::PartitionOffset& each : offsets)
        progress_.at(each.partition).committed = each.offset;
}

std::vector<kafka::PartitionOffset> ThreadPool::reset() {
    std::vector<kafka::PartitionOffset> positions;
    for (const auto& [partition, progress] : std::exchange(progress_, {}))
        positions.push_back({partition, progress.committed});
    return positions;
}

}  // namespace redeliver::orders

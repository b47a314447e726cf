#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "scenarios/orders/orders.h"
#include "scenarios/own/waiting_line.h"

namespace redeliver::orders {

/// The threads of one consumer, and the offsets that they have finished.
class ThreadPool {
public:
    ThreadPool(Orders& system, kafka::Producer& producer);

    void submit(const kafka::ConsumerRecord& record);
    std::size_t unfinished() const { return unfinished_; }
    /// Drops the records that no thread has started, and waits for the others.
    void drain();
    /// The offsets to commit now. The setting `commit` decides whether they may pass unfinished
    /// records.
    std::vector<kafka::PartitionOffset> offsets() const;
    void note_committed(const std::vector<kafka::PartitionOffset>& offsets);
    /// Clears the progress, and returns the offset from which each partition must be read again.
    /// Call it after `drain`.
    std::vector<kafka::PartitionOffset> reset();

private:
    struct Queue {
        std::deque<kafka::ConsumerRecord> records;
        own::WaitingLine threads;
    };
    struct Progress {
        std::set<kafka::Offset> unfinished = {};
        kafka::Offset past_highest_done = kafka::no_offset;
        kafka::Offset committed = kafka::no_offset;
    };

    [[noreturn]] void run_thread(Queue& queue);

    Orders& system_;
    kafka::Producer& producer_;
    // One per thread with handling=queue_per_key, or else one shared queue.
    std::deque<Queue> queues_;
    std::map<std::string, own::OneAtATime> locks_;
    std::map<kafka::TopicPartition, Progress> progress_;
    std::size_t unfinished_ = 0;
    bool is_draining_ = false;
    own::WaitingLine record_finished_;
};

}  // namespace redeliver::orders

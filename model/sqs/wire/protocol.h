#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "model/server.h"

namespace redeliver::model::sqs::wire {

struct Options {
    /// Queues that exist from the start, each as `NAME` or `NAME:Attribute=value,…`. Besides the
    /// attributes of SQS, you can set `maxReceiveCount` and `deadLetterQueue`. The dead-letter
    /// queue is then created too. A name that ends in `.fifo` makes a FIFO queue. `redeliver test`
    /// publishes its messages to the first queue.
    std::vector<std::string> queues = {};
    /// True under `redeliver test`, false under `redeliver serve`. If true, an unknown queue is
    /// created on first use, and `orders` is the default queue.
    bool is_test = true;
    /// The most bytes that all queues may hold. Beyond it, a send is throttled.
    std::size_t max_memory = SIZE_MAX;
};

/// Amazon SQS over its JSON 1.0 protocol. It checks no signatures. Throws std::invalid_argument
/// for a queue that SQS would not create.
std::unique_ptr<model::Server> sqs_protocol(const Options& options);

}  // namespace redeliver::model::sqs::wire

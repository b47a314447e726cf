#pragma once

#include <memory>
#include <string>
#include <vector>

#include "model/server.h"

namespace redeliver::model::rabbitmq::wire {

struct Options {
    /// These exist from the start, and the messages of a test go to the first.
    std::vector<std::string> queues = {};
    /// The text of RabbitMQ's definitions file, or empty.
    std::string definitions = {};
    /// The user has chosen RabbitMQ, so CELERY_BROKER_URL is set too.
    bool is_chosen = false;
    /// It is not, and its clients are still tested, as those of an application are.
    bool has_tested_clients = false;
    /// Only the clients publish.
    bool has_own_publishers = false;
    /// In a test, deliveries are requests that the trial loop executes, and an unknown queue is
    /// created on first use. Otherwise, consumers take turns and an unknown queue is an error.
    bool is_test = true;
    /// The most bytes that all queues may hold. Beyond it, publishers are blocked. In a test, which
    /// would then wait for ever, their connections are closed.
    std::size_t max_memory = std::size_t{512} << 20U;
};

/// One RabbitMQ node that speaks AMQP 0-9-1. Throws std::invalid_argument for bad options.
std::unique_ptr<model::Server> rabbitmq_protocol(const Options& options);

}  // namespace redeliver::model::rabbitmq::wire

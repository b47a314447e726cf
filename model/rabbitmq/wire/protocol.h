#pragma once

#include <memory>
#include <string>
#include <vector>

#include "model/server.h"

namespace redeliver::model::rabbitmq::wire {

struct Options {
    /// Queues that exist from the start. `redeliver test` publishes its messages to the first one.
    std::vector<std::string> queues = {};
    /// The text of RabbitMQ's definitions file, or empty.
    std::string definitions = {};
    /// The user has chosen RabbitMQ as the test's broker, so workers also get CELERY_BROKER_URL.
    bool is_chosen = false;
    /// RabbitMQ's clients are under test even without `is_chosen`, as in the test of an
    /// application.
    bool has_tested_clients = false;
    /// The clients publish all messages themselves, and redeliver publishes none.
    bool has_own_publishers = false;
    /// True under `redeliver test`: the trial loop decides when a worker gets a message, and an
    /// undeclared queue is created on first use, unless `definitions` lists queues. False under
    /// `redeliver serve`: consumers take turns, and no queue is created without a declaration.
    bool is_test = true;
    /// The most bytes that all queues together may hold. Beyond this limit, publishers are blocked.
    /// Under `redeliver test`, their connections are closed instead, because the test would
    /// otherwise wait forever.
    std::size_t max_memory = std::size_t{512} << 20U;
};

/// One RabbitMQ node that speaks AMQP 0-9-1. Throws std::invalid_argument for bad options.
std::unique_ptr<model::Server> rabbitmq_protocol(const Options& options);

}  // namespace redeliver::model::rabbitmq::wire

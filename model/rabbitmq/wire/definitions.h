#pragma once

#include <functional>

#include "model/rabbitmq/core/node.h"
#include "model/rabbitmq/wire/codec.h"

namespace redeliver::model::rabbitmq::wire {

/// What `rabbitmqctl export_definitions` writes: exchanges, queues, bindings and policies.
class Definitions {
public:
    /// The text may be empty. Throws std::invalid_argument if the definitions are not valid.
    explicit Definitions(const std::string& text);

    bool has_queues() const { return !queues_.empty(); }
    void declare_in(Node& node) const;
    /// The rules of the matching policy with the highest priority.
    QueueRules policy_for(const std::string& queue, QueueType type) const;
    /// What the file has and the model lacks.
    const std::vector<std::string>& skipped() const { return skipped_; }

private:
    struct Policy {
        std::function<bool(const std::string&)> matches;
        std::string applies_to;
        std::int64_t priority = 0;
        QueueRules rules;
    };

    void read(const FieldTable& file);

    std::map<std::string, ExchangeSettings> exchanges_;
    std::map<std::string, QueueSettings> queues_;
    /// Each is an exchange, a queue and a key.
    std::vector<std::tuple<std::string, std::string, std::string>> bindings_;
    std::vector<Policy> policies_;
    std::vector<std::string> skipped_;
};

}  // namespace redeliver::model::rabbitmq::wire

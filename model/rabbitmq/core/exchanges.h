#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "model/rabbitmq/core/types.h"

namespace redeliver::model::rabbitmq {

/// Whether a topic exchange's binding pattern matches the routing key. In a pattern, `*` stands for
/// one word and `#` for any number of words.
bool matches_topic(std::string_view pattern, std::string_view routing_key);

/// The exchanges and their bindings. It starts with amq.direct, amq.fanout and amq.topic.
class Exchanges {
public:
    Exchanges();

    bool contains(const std::string& name) const { return name.empty() || all_.contains(name); }
    /// Returns the exchange's settings. Throws a Refusal for an unknown exchange, and for the
    /// default exchange (the empty name).
    const ExchangeSettings& at(const std::string& name) const;
    void declare(const std::string& name, const ExchangeSettings& settings);
    /// Replaces an exchange's settings, for example those that `redeliver test` had to guess
    /// because a client used the exchange without declaring it.
    void change(const std::string& name, const ExchangeSettings& to) {
        all_.at(name).settings = to;
    }
    void remove(const std::string& name, bool if_unused);

    void bind(const std::string& exchange, const std::string& queue, const std::string& key);
    void unbind(const std::string& exchange, const std::string& queue, const std::string& key);
    void unbind_queue(const std::string& queue);
    void drop_transient();

    /// Returns the names of the queues that get a message with this routing key. The default
    /// exchange returns the routing key itself, even if no such queue exists.
    std::set<std::string> route(std::string exchange, const std::string& routing_key) const;

private:
    struct Exchange {
        ExchangeSettings settings;
        /// Each binding is a pair of a queue name and a binding key.
        std::set<std::pair<std::string, std::string>> bindings = {};
    };
    std::map<std::string, Exchange> all_;
};

}  // namespace redeliver::model::rabbitmq

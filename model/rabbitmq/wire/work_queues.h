#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/rabbitmq/core/node.h"

namespace redeliver::model::rabbitmq::wire {

/// Whether it is exclusive or auto-delete.
bool is_temporary(const Queue& queue);

/// Which queues carry the work in a test.
///
/// Exclusive and auto-delete queues usually carry a library's own traffic, such as replies. They
/// count only if the workers read nothing else.
class WorkQueues {
public:
    /// How a message gets into such a queue.
    struct Route {
        std::string exchange;
        std::string routing_key;
    };

    /// With `counts_generated`, a queue that the broker has named always carries work once it is
    /// bound. No message can be published to such a queue by its name.
    explicit WorkQueues(bool counts_generated) : counts_generated_(counts_generated) {}

    void note_binding(const Queue& queue, const std::string& exchange, const std::string& key);
    void note_read(const Queue& queue);
    /// Workers that have read only temporary queues for a while are taken to work on those.
    void pass_time(sim::Duration time, const Node& node);
    /// The workers start again, and will make new queues.
    void reset();

    bool carries_work(const Queue& queue) const;
    /// Whether a temporary queue would get such a message, if it had not gone with its client.
    bool had_listener(const std::string& exchange, ExchangeType type, const std::string& key) const;
    /// A temporary queue goes by the name of its exchange, because its own name changes.
    std::string name_of(const std::string& queue) const;
    /// Those that clients have read, by `name_of`, in order of the first read.
    const std::vector<std::string>& read() const { return read_; }
    /// Set if temporary queues carry the work.
    const std::optional<Route>& route() const { return route_; }

private:
    bool is_generated(const std::string& queue) const {
        return counts_generated_ && queue.starts_with("amq.gen-");
    }

    bool counts_generated_;
    std::vector<std::string> read_;
    /// The first binding of each temporary queue.
    std::map<std::string, Route> bindings_;
    /// The keys of all their bindings so far, by exchange.
    std::map<std::string, std::set<std::string>> binding_keys_;
    std::optional<Route> route_;
    bool has_read_lasting_queue_ = false;
    sim::Duration waited_{};
};

}  // namespace redeliver::model::rabbitmq::wire

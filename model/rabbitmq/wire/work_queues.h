#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/rabbitmq/core/node.h"

namespace redeliver::model::rabbitmq::wire {

/// Whether the queue is exclusive or auto-delete.
bool is_temporary(const Queue& queue);

/// Decides which queues are work queues: those that carry the messages that `redeliver test`
/// follows.
///
/// Exclusive and auto-delete queues usually carry a library's own traffic, such as replies. They
/// can become work queues if the workers read no other kind of queue (see `pass_time`), or through
/// `counts_generated`.
class WorkQueues {
public:
    /// The exchange and the routing key with which a message reaches a temporary queue.
    struct Route {
        std::string exchange;
        std::string routing_key;
    };

    /// If `counts_generated` is true, a server-named queue (`amq.gen-...`) is a work queue as soon
    /// as it is bound. Producers cannot publish to such a queue by its name.
    explicit WorkQueues(bool counts_generated) : counts_generated_(counts_generated) {}

    void note_binding(const Queue& queue, const std::string& exchange, const std::string& key);
    void note_read(const Queue& queue);
    /// Notes that time has passed. If the workers have read only temporary queues for 5 s, one of
    /// those becomes a work queue, along with the others that are bound to the same exchange.
    void pass_time(sim::Duration time, const Node& node);
    /// Forgets the names of the queues seen so far, because the workers restart and will declare
    /// new ones. It keeps `route` and the bindings that `had_listener` checks.
    void reset();

    bool carries_work(const Queue& queue) const;
    /// Whether a temporary queue has ever had a binding that matches this exchange and key. The
    /// queue may have been deleted with its client since.
    bool had_listener(const std::string& exchange, ExchangeType type, const std::string& key) const;
    /// Returns a stable name for the queue. A temporary work queue with a binding is named after
    /// its exchange, because its own name changes.
    std::string name_of(const std::string& queue) const;
    /// The work queues that clients have read, as `name_of` names them, in order of the first read.
    const std::vector<std::string>& read() const { return read_; }
    /// How to publish to the work queues. It is set only if they are temporary queues.
    const std::optional<Route>& route() const { return route_; }

private:
    bool is_generated(const std::string& queue) const {
        return counts_generated_ && queue.starts_with("amq.gen-");
    }

    bool counts_generated_;
    std::vector<std::string> read_;
    /// The first binding of each temporary queue.
    std::map<std::string, Route> bindings_;
    /// For each exchange, the keys of all bindings that temporary queues have had to it.
    std::map<std::string, std::set<std::string>> binding_keys_;
    std::optional<Route> route_;
    bool has_read_lasting_queue_ = false;
    sim::Duration waited_{};
};

}  // namespace redeliver::model::rabbitmq::wire

#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "model/kafka/part/cluster.h"
#include "model/kafka/part/signal.h"

namespace redeliver::model::kafka {

/// The client library whose defaults a configuration starts from.
enum class Client : std::uint8_t { java, librdkafka, sarama };

/// The base of producers and consumers: broker connections, metadata, and coordinator lookup.
///
/// The client's background threads keep it alive, and end once it is closed.
class NetworkClient : public std::enable_shared_from_this<NetworkClient> {
public:
    /// Creates a client on the node of the calling process.
    NetworkClient(Cluster& cluster, Duration request_timeout, Duration metadata_max_age);
    virtual ~NetworkClient() = default;
    NetworkClient(const NetworkClient&) = delete;
    NetworkClient& operator=(const NetworkClient&) = delete;

    /// Ends the background threads without notifying the brokers.
    void shut_down();

protected:
    /// The wait before a retry: 50 ms, doubled for each failure, up to 1 s
    /// (`retry.backoff.max.ms`).
    static Duration backoff(std::uint32_t failures);
    /// The calling process. Throws std::logic_error if it does not run on this client's node.
    sim::Process& self() const;

    /// Starts the thread that fetches metadata. Call it once.
    void start();
    void spawn(std::function<void(sim::Process&)> body);
    /// Called when new metadata has arrived, or the client has been closed.
    virtual void wake_threads() = 0;

    /// The client's copy of the cluster metadata. Null until the first response has arrived.
    const View& view() const { return view_; }
    bool wait_for_metadata(Instant deadline);
    void refresh_metadata();
    /// The partition's leader. If none is known, requests new metadata and returns `no_broker`.
    BrokerId leader_of(TopicPartition partition);

    Ticket send(BrokerId broker, Request request, sim::Subject about = sim::Subject::none);
    /// Sends a request to the coordinator, without retries. If no coordinator is known, first waits
    /// for one until the deadline.
    Reply ask_coordinator(Request request, Instant deadline,
                          sim::Subject about = sim::Subject::none, Duration extra_wait = {});
    /// Retries a request to the coordinator until the deadline, while its error is retriable.
    Reply ask_coordinator_until(const Request& request, Instant deadline,
                                sim::Subject about = sim::Subject::none);
    static bool is_retriable(Error error);

    Cluster& cluster_;
    sim::NodeId node_;
    bool is_closed_ = false;

private:
    struct Connections {
        sim::ConnectionId data;
        sim::ConnectionId coordinator;
    };

    void fetch_metadata(sim::Process& self);

    Duration request_timeout_;
    Duration metadata_max_age_;
    std::vector<Connections> connections_;  // Indexed by broker id - 1.
    View view_;
    bool wants_metadata_ = true;
    bool doubts_coordinator_ = false;
    Signal metadata_wanted_;
    Signal metadata_arrived_;
};

}  // namespace redeliver::model::kafka

#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "model/kafka/part/cluster.h"
#include "model/kafka/part/signal.h"

namespace redeliver::model::kafka {

/// The client library whose defaults a configuration starts from.
enum class Client : std::uint8_t { java, librdkafka, sarama };

/// What producers and consumers share: connections, metadata, and the way to the coordinator.
///
/// Its background threads keep it alive, and end once it is closed.
class NetworkClient : public std::enable_shared_from_this<NetworkClient> {
public:
    /// For the node whose process calls this.
    NetworkClient(Cluster& cluster, Duration request_timeout, Duration metadata_max_age);
    virtual ~NetworkClient() = default;
    NetworkClient(const NetworkClient&) = delete;
    NetworkClient& operator=(const NetworkClient&) = delete;

    /// Ends the background threads without a word to the brokers.
    void shut_down();

protected:
    /// `retry.backoff.ms`, which doubles up to `retry.backoff.max.ms`.
    static Duration backoff(std::uint32_t failures);
    /// The process that calls this. Throws std::logic_error if it is on another node.
    sim::Process& self() const;

    /// Starts the thread that fetches metadata. Call it once.
    void start();
    void spawn(std::function<void(sim::Process&)> body);
    /// New metadata has arrived, or the client has been closed.
    virtual void wake_threads() = 0;

    /// Null until the first metadata has arrived.
    const View& view() const { return view_; }
    bool wait_for_metadata(Instant deadline);
    void refresh_metadata();
    /// Asks for new metadata if it knows of no leader.
    BrokerId leader_of(TopicPartition partition);

    Ticket send(BrokerId broker, Request request, sim::Subject about = sim::Subject::none);
    /// One attempt, which first waits until the deadline for a coordinator.
    Reply ask_coordinator(Request request, Instant deadline,
                          sim::Subject about = sim::Subject::none, Duration extra_wait = {});
    /// Repeats a request until the deadline, for as long as its error is a passing one.
    Reply ask_coordinator_until(const Request& request, Instant deadline,
                                sim::Subject about = sim::Subject::none);
    static bool is_passing(Error error);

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
    std::vector<Connections> connections_;  // Broker 1 comes first.
    View view_;
    bool wants_metadata_ = true;
    bool doubts_coordinator_ = false;
    Signal metadata_wanted_;
    Signal metadata_arrived_;
};

}  // namespace redeliver::model::kafka

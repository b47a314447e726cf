#include "model/kafka/part/network_client.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "model/kafka/part/broker.h"

namespace redeliver::model::kafka {

namespace {

sim::NodeId calling_node() {
    if (const sim::Process* const self = sim::Process::current()) return self->node();
    throw std::logic_error("only actors have Kafka clients: make it within one");
}

}  // namespace

NetworkClient::NetworkClient(Cluster& cluster, Duration request_timeout, Duration metadata_max_age)
    : cluster_(cluster),
      node_(calling_node()),
      request_timeout_(request_timeout),
      metadata_max_age_(metadata_max_age) {
    sim::Network& network = cluster.world().network();
    for (BrokerId id = 1; id <= cluster.options().brokers; ++id) {
        const sim::NodeId broker = cluster.broker(id).node();
        connections_.push_back({network.connect(node_, broker), network.connect(node_, broker)});
    }
}

Duration NetworkClient::backoff(std::uint32_t failures) {
    using namespace std::chrono_literals;
    return failures > 4 ? Duration{1s} : Duration{50ms} * (1U << failures);
}

sim::Process& NetworkClient::self() const {
    if (calling_node() != node_)
        throw std::logic_error("a Kafka client belongs to the actor that made it");
    return *sim::Process::current();
}

void NetworkClient::start() {
    spawn([this](sim::Process& self) { fetch_metadata(self); });
}

void NetworkClient::spawn(std::function<void(sim::Process&)> body) {
    cluster_.host().spawn([client = shared_from_this(), body = std::move(body)] {
        sim::Process& self = *sim::Process::current();
        self.set_background(true);
        body(self);
    });
}

void NetworkClient::shut_down() {
    is_closed_ = true;
    metadata_wanted_.notify();
    metadata_arrived_.notify();
    wake_threads();
}

void NetworkClient::fetch_metadata(sim::Process& self) {
    // The client's node id selects the first broker. Each further request goes to the next broker.
    auto next = static_cast<std::size_t>(node_);
    std::uint32_t unchanged = 0;
    while (!is_closed_) {
        if (!wants_metadata_) {
            unchanged = 0;
            metadata_wanted_.wait(self, self.now() + metadata_max_age_);
            if (is_closed_) return;
        }
        // Skip brokers that are known to be fenced, unless all are or several requests in a row
        // have brought nothing new.
        BrokerId broker = no_broker;
        for (std::size_t tries = 0; tries <= connections_.size(); ++tries) {
            broker = static_cast<BrokerId>(next++ % connections_.size()) + 1;
            if (view_ == nullptr || unchanged > 3 || !view_->metadata.broker(broker).is_fenced)
                break;
        }
        const Reply reply = await_reply(self, send(broker, MetadataRequest{}));
        wants_metadata_ = reply.error != Error::none;
        if (!wants_metadata_) {
            const View& newest = std::get<View>(reply.body);
            if (view_ == nullptr || newest->metadata.version > view_->metadata.version) {
                view_ = newest;
                unchanged = 0;
            }
            doubts_coordinator_ = false;
            metadata_arrived_.notify();
            wake_threads();
        }
        self.sleep_for(backoff(++unchanged));
    }
}

void NetworkClient::refresh_metadata() {
    wants_metadata_ = true;
    metadata_wanted_.notify();
}

bool NetworkClient::wait_for_metadata(Instant deadline) {
    while (view_ == nullptr && !is_closed_ && cluster_.world().now() < deadline)
        metadata_arrived_.wait(self(), deadline);
    return view_ != nullptr;
}

BrokerId NetworkClient::leader_of(TopicPartition partition) {
    const bool is_known =
        view_ != nullptr && static_cast<std::size_t>(partition.partition) <
                                view_->metadata.topics[partition.topic].partitions.size();
    const BrokerId leader = is_known ? view_->metadata.partition(partition).leader : no_broker;
    if (leader == no_broker) refresh_metadata();
    return leader;
}

Ticket NetworkClient::send(BrokerId broker, Request request, sim::Subject about) {
    return cluster_.send(self(), connections_[static_cast<std::size_t>(broker - 1)].data,
                         std::move(request), request_timeout_, about);
}

Reply NetworkClient::ask_coordinator(Request request, Instant deadline, sim::Subject about,
                                     Duration extra_wait) {
    sim::Process& process = self();
    while (view_ == nullptr || view_->coordinator == no_broker || doubts_coordinator_) {
        if (is_closed_ || process.now() >= deadline) return {Error::coordinator_not_available};
        refresh_metadata();
        metadata_arrived_.wait(process, deadline);
    }
    const Connections& connections = connections_[static_cast<std::size_t>(view_->coordinator - 1)];
    Reply reply =
        await_reply(process, cluster_.send(process, connections.coordinator, std::move(request),
                                           request_timeout_ + extra_wait, about));
    if (reply.error == Error::network_exception || reply.error == Error::not_coordinator)
        doubts_coordinator_ = true;
    return reply;
}

Reply NetworkClient::ask_coordinator_until(const Request& request, Instant deadline,
                                           sim::Subject about) {
    for (std::uint32_t failures = 0;; ++failures) {
        Reply reply = ask_coordinator(request, deadline, about);
        if (!is_retriable(reply.error) || is_closed_ || self().now() >= deadline) return reply;
        self().sleep_for(backoff(failures));
    }
}

bool NetworkClient::is_retriable(Error error) {
    switch (error) {
    case Error::unknown_topic_or_partition:
    case Error::leader_not_available:
    case Error::not_leader_or_follower:
    case Error::request_timed_out:
    case Error::network_exception:
    case Error::coordinator_load_in_progress:
    case Error::coordinator_not_available:
    case Error::not_coordinator:
    case Error::not_enough_replicas:
    case Error::not_enough_replicas_after_append:
    case Error::concurrent_transactions:
    case Error::unstable_offset_commit: return true;
    default: return false;
    }
}

}  // namespace redeliver::model::kafka

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/kafka/wire/endpoint.h"
#include "model/kafka/wire/protocol.h"
#include "model/kafka/wire/trial_records.h"

namespace redeliver::model::kafka::wire {

/// The built-in Kafka broker that `redeliver test` runs real workers against.
///
/// A step is a request at which faults can be injected. Only four kinds of request can be steps: a
/// Fetch that gives a partition's owner records of this trial, a commit that would move the offset
/// past such records, a Produce, and an EndTxn. The broker serves all other requests without
/// counting them as steps.
class KafkaProtocol final : public model::Server, public Inbox, public Outlet {
public:
    explicit KafkaProtocol(Options options);

    std::string_view name() const override { return "Kafka"; }
    std::string description() const override;
    std::string_view address_variable() const override { return "KAFKA_BOOTSTRAP_SERVERS"; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override;
    std::map<std::string, std::string> placeholders(std::uint16_t port) const override;

    bool has_second_node() const override { return true; }
    void set_second_port(std::uint16_t port, std::uint16_t second) override {
        second_ports_[port] = second;
    }

    void open(ConnectionId connection, std::uint16_t port) override;
    void feed(ConnectionId connection, std::string_view bytes) override;
    std::size_t buffered(ConnectionId connection) const override;
    const model::Request* request(ConnectionId connection) override;
    void execute(ConnectionId connection) override;
    std::optional<Response> reply(ConnectionId connection) override;
    void close(ConnectionId connection) override;
    void client_gone(std::uint16_t port) override;

    bool has_use_for(std::string_view fault) const override;
    void inject(std::string_view fault, ConnectionId connection) override;
    const std::vector<Place>& places() override;
    std::vector<OutgoingMessage> outgoing() override;
    std::vector<Table> tables() override;
    void next_trial() override;
    void keep_start_state() override { memberships_.keep_groups(); }
    bool restore_start_state() override;
    std::vector<std::string> notes() const override;
    std::vector<std::string> refusals() const override;

    Inbox* inbox() override { return this; }
    DeliveryStyle style() const override {
        return {.is_tracked = has_consumers_, .has_groups = has_consumers_};
    }
    bool can_publish() const override { return source().has_value(); }
    std::string why_cannot_publish() const override;
    std::vector<std::string> inputs() const override;
    Item publish(const MessageFields& fields, const std::string& input) override;
    void start_ids_at(std::uint64_t number) override;

    ServerBacklog backlog() override;
    TimeLimits time_limits() override;
    void set_time(sim::WallTime now) override;
    void rewind(sim::WallTime now) override { now_ = now; }
    void time_out_client(std::uint16_t port) override {
        if (has_consumers_) end_sessions(port);
    }
    void move_partitions_of(std::uint16_t port) override {
        memberships_.plan_handovers(node(), port);
    }
    // `reset` drops all data. `next_trial` keeps the logs: see TrialRecords.
    void reset() override;
    std::vector<std::uint16_t> usual_ports() const override { return {9092}; }

private:
    struct Client {
        std::uint16_t port = 0;
        model::Request request = {};
        /// The value of `version_` when `request` was filled in. If they differ, `request` is
        /// stale.
        std::optional<std::uint64_t> described_for = {};
        bool must_fail = false;
        bool is_logging_in = false;
        Response result = {};
    };
    /// What an open transaction has written and consumed. Its EndTxn request counts as work on
    /// these messages.
    struct Transaction {
        std::vector<std::string> texts = {};
        std::vector<std::string> item_ids = {};
        std::string topic = {};
    };

    // protocol_steps.cpp: these decide whether faults can be injected at a request, and which
    // messages it touches. They do not execute it.
    void describe(const wire::Request& request, Client& client, bool is_misdirected);
    void describe_fetch(const Value& body, Client& client);
    void describe_commit(const wire::Request& request, model::Request& step);
    /// The worker's partitions in which no record of this trial is committed. Only the topic of the
    /// client's current request is considered.
    std::vector<TopicPartition> uncommitted_partitions(const Client& client);

    Node& node() { return endpoint_->node(); }
    void end_sessions(std::uint16_t port);
    void lose_offsets(std::string_view fault, const Client& client);
    void learn_from(const wire::Request& request);
    void create_topic(const std::string& name);
    /// The consumer group under test, and the topic to which test messages are published.
    std::optional<Memberships::Subscription> source() const;
    std::vector<Offset> committed_offsets();

    std::vector<TopicOption> topics_;
    bool has_consumers_;
    Settings settings_;
    std::unique_ptr<Endpoint> endpoint_;
    std::map<ConnectionId, Client> clients_;
    std::map<std::uint16_t, std::uint16_t> second_ports_;
    Memberships memberships_;
    TrialRecords records_;
    std::map<std::string, Transaction> transactions_;
    /// Numbers the keys of the test messages in order of first use in the trial. `publish` picks
    /// partitions round-robin by this number, not by hash, so that every trial has the same steps.
    std::map<std::string, std::size_t> key_numbers_;

    /// The workers' clock. `set_time` advances the broker's clock by the same amount, but `rewind`
    /// sets back only this one.
    sim::WallTime now_{};
    /// Increases whenever the broker's state may have changed, so that `describe` runs again for
    /// the requests that are not executed yet.
    std::uint64_t version_ = 0;
    std::vector<Place> places_;
    std::chrono::milliseconds session_timeout_{45'000};
    std::chrono::milliseconds poll_interval_{0};
    /// Topics that a worker has fetched from, with or without a group.
    std::set<std::string> fetched_topics_;
    /// Topics that a client library has created for its own state, such as changelogs.
    std::set<std::string> internal_topics_;
    std::string library_;
    std::set<std::string> refusals_;
};

}  // namespace redeliver::model::kafka::wire

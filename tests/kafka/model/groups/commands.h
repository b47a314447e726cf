#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/kafka/core/group_coordinator.h"

namespace redeliver::group_conformance {

namespace kafka = model::kafka;

/// What a client has learned from its answers.
struct Client {
    std::string id = "unknown";
    std::string first_instance = {};
    kafka::Epoch generation = 0;
    kafka::Epoch previous_generation = 0;
    std::vector<std::string> followers = {};
    std::vector<kafka::TopicPartition> assigned = {};
    std::vector<kafka::TopicPartition> previously_assigned = {};

    void set_generation(kafka::Epoch next);
};

/// Runs commands on one group of the model. real/groups/Groups.java does the same with Kafka.
///
///   reset INITIAL_DELAY ASSIGNMENT_INTERVAL TOPICS ASSIGNOR
///   join SENDER SESSION_TIMEOUT REBALANCE_TIMEOUT PROTOCOL_TYPE NAME:METADATA,...
///   sync SENDER ASSIGNMENT        heartbeat SENDER        leave SENDER        expel CLIENT
///   beat SENDER REBALANCE_TIMEOUT TOPIC,... ASSIGNOR PARTITIONS      (ConsumerGroupHeartbeat)
///   commit SENDER PARTITIONS OFFSET        txncommit SENDER PARTITIONS OFFSET PRODUCER
///   marker PRODUCER commit|abort           fetch SENDER any|stable
///   partitions TOPIC COUNT                 sleep TIME              failover
///
/// SENDER is `CLIENT own|none current|previous|next|NUMBER INSTANCE`: a client, its member id, its
/// generation and an instance id. PARTITIONS is `assigned`, `previous`, `none` or a list of
/// `TOPIC.PARTITION`. Times are in milliseconds, and `-` leaves a field out.
///
/// Two ties are avoided, because the model breaks them in its own way. Members cannot vote for
/// different assignors: a heartbeat names the one of `reset` by `agreed`. The uniform assignor sees
/// only equal subscriptions: either TOPICS in `reset` replaces every subscription, or it is `any`
/// and every member asks for ranges.
///
/// An answer has the outcome, then the requests that were answered meanwhile, then the group.
class Interpreter {
public:
    std::string answer(const std::string& line);

    const Client& client(const std::string& name) { return clients_[name]; }
    /// Whether the client's last JoinGroup or SyncGroup has no answer yet.
    bool is_waiting(const std::string& name) const;
    kafka::GroupDescription group() const;
    /// In milliseconds.
    std::int64_t time_to_next_deadline() const;

private:
    std::string run();
    void reset();
    void join();
    void sync();
    std::string expel();
    std::string beat();
    std::string commit();
    std::string fetch();
    void sleep(kafka::Duration time);
    std::string take_answers();

    kafka::GroupMember sender();
    std::vector<kafka::TopicPartition> partitions(const std::string& word);

    std::optional<kafka::GroupCoordinator> coordinator_;
    kafka::Instant now_{};
    std::string topics_;
    std::string assignor_;
    std::map<kafka::TopicId, std::int32_t> partition_counts_;
    std::map<std::string, Client> clients_;
    std::map<kafka::RequestId, std::string> waiting_;  ///< With the name of the client.
    kafka::RequestId line_number_ = 0;
    std::vector<std::string> words_;
};

}  // namespace redeliver::group_conformance

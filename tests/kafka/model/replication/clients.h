#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "model/kafka/core/transaction_coordinator.h"
#include "tests/kafka/model/replication/cluster.h"

namespace redeliver::model::kafka::replication {

/// Producers, consumers and the transaction coordinator of a cluster. B is a broker, and C is one
/// of four producers. Producers 1 and 2 share a transactional id, and so do 3 and 4. BACK counts
/// from the end of B's log. Any other command goes to the cluster.
///
///     sleep MS
///     key TEXT PARTITIONS                 the partition that the Java client picks
///     produce B ACKS COUNT                a batch without a producer id
///     send B C GAP COUNT                  C's next batch, after skipping GAP sequence numbers
///     write B C GAP COUNT                 the same in a transaction, verified if B asks for that
///     resend B C AGO                      an earlier batch of C; 0 is the last
///     acked B BACK                        the answer to an acks=all append that ends there
///     consume B BACK one|all committed|uncommitted
///     bump C                              C raises its own epoch, as an idempotent producer does
///     init C TIMEOUT_MS fresh|bump|retry|idempotent
///     exhaust C                           `init`, until the epoch is about to overflow
///     add C PARTITION, offsets C GROUP, verify C partition|group NUMBER, end C commit|abort
///     marker B C                          the last marker of C's transactional id reaches B
///     written C                           the coordinator hears that all markers are written
class Clients {
public:
    explicit Clients(const Command& reset);

    std::string answer(const Command& command);
    /// Whether the transactional id of this producer has a transaction that waits for its markers.
    bool awaits_markers(std::int32_t number) { return pending_of(client(number)) != nullptr; }

    Cluster cluster;

private:
    struct Client {
        std::string transactional_id;
        ProducerEpoch producer;
        ProducerEpoch previous = producer;
        std::int32_t next_sequence = 0;
        std::vector<RecordBatch> sent = {};

        void become(ProducerEpoch next);
    };

    Client& client(std::int32_t number) {
        return clients_.at(static_cast<std::size_t>(number - 1));
    }
    const Markers* pending_of(const Client& sender) const;
    std::string describe_pending() const;
    std::string to_broker(Replica& replica, const Command& command);
    std::string append(Replica& replica, const RecordBatch& batch, Acks acks) const;
    std::string verify_and_append(Replica& replica, const RecordBatch& batch, const Client& sender);
    std::string write_marker(Replica& replica, const Client& sender);
    std::string to_coordinator(Client& sender, const Command& command);
    std::string init(Client& sender, const Command& command);

    TransactionCoordinator coordinator_;
    std::vector<Client> clients_;
    std::map<std::string, Markers> last_markers_;
};

}  // namespace redeliver::model::kafka::replication

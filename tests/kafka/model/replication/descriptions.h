#pragma once

#include <string>
#include <vector>

#include "model/kafka/core/replica.h"

/// The model's state in the words of the answers. Descriptions.java writes the same for Kafka.
namespace redeliver::model::kafka::replication {

std::string joined(const std::vector<std::string>& items);
std::string describe(Error error);
std::string describe(ProducerEpoch producer);
std::string describe(TransactionResult result);
std::string describe(const Metadata& metadata);
std::string describe(const Replica& replica);
std::string describe(const std::vector<RecordBatch>& batches);
/// The answer to a follower's fetch.
std::string describe(const FetchResult& result);
/// How the first partition has come by its leader.
std::string describe_election(const Metadata& earlier, const Metadata& later);

}  // namespace redeliver::model::kafka::replication

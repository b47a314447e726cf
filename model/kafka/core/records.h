#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/kafka/core/types.h"
#include "sim/names.h"

namespace redeliver::model::kafka {

using Headers = std::vector<std::pair<std::string, std::string>>;

struct Record {
    std::string key = {};  ///< Empty for a record without a key.
    std::string value = {};
    Headers headers = {};
    /// The simulated message that this record carries. Traces and promises use it, Kafka does not.
    sim::Subject message = sim::Subject::none;
    sim::WallTime timestamp{};
};

/// The unit that producers send, logs store and followers copy. Copies share the records.
struct RecordBatch {
    // The leader sets these three when it appends the batch.
    Offset base_offset = 0;
    Epoch leader_epoch = no_epoch;
    Instant appended_at{};

    std::int32_t count = 1;
    ProducerEpoch producer = {};
    std::int32_t base_sequence = -1;
    bool is_transactional = false;
    /// Set in a control batch, which ends a transaction. It takes one offset and has no records.
    std::optional<TransactionResult> marker = {};
    std::shared_ptr<const std::vector<Record>> records = {};

    Offset end_offset() const { return base_offset + count; }
};

/// The sequence of the batch after one of `count` records. Sequences wrap around after 2^31 - 1.
constexpr std::int32_t sequence_after(std::int32_t base_sequence, std::int32_t count) {
    return static_cast<std::int32_t>((std::int64_t{base_sequence} + count) & 0x7fff'ffff);
}

}  // namespace redeliver::model::kafka

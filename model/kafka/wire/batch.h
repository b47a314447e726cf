#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kafka/core/records.h"
#include "model/kafka/wire/bytes.h"
#include "model/kafka/wire/compression.h"

/// Record batches in format 2, which Kafka has used since 0.11.
namespace redeliver::model::kafka::wire {

inline constexpr std::size_t max_decompressed_bytes = std::size_t{64} << 20U;
/// Records and their headers together.
inline constexpr std::int64_t max_entries_in_batch = 1'000'000;

/// Unlike the simulation's `Record`, it tells null from empty, and has any timestamp.
struct WireRecord {
    struct Header {
        std::string key;
        std::optional<std::string> value = {};
        bool operator==(const Header&) const = default;
    };
    std::optional<std::string> key = {};
    std::optional<std::string> value = {};
    std::vector<Header> headers = {};
    std::int64_t timestamp_ms = 0;
    bool operator==(const WireRecord&) const = default;
};

struct WireBatch {
    ProducerEpoch producer = {};
    std::int32_t base_sequence = -1;
    bool is_transactional = false;
    bool is_control = false;
    /// Only of a batch that was read.
    Compression compression = Compression::none;
    std::vector<WireRecord> records = {};  ///< At least one.
};

/// A batch whose bytes have changed on their way.
class WrongChecksum : public Malformed {
public:
    using Malformed::Malformed;
};

/// The bytes must be exactly one batch, with consecutive offsets. Throws Malformed.
WireBatch read_batch(std::string_view bytes);
/// Also adds what the reading has cost to `work`, in bytes of memory, even if it throws.
WireBatch read_batch(std::string_view bytes, std::size_t& work);
/// Without compression, and at offset 0.
std::string write_batch(const WireBatch& batch);
/// The control batch that ends a transaction.
WireBatch marker_batch(ProducerEpoch producer, TransactionResult result, std::int64_t timestamp_ms);
/// Sets the two fields that belong to the leader. The checksum does not cover them.
void place_batch(std::string& bytes, Offset base_offset, Epoch leader_epoch);

std::uint32_t crc32c(std::string_view bytes);

}  // namespace redeliver::model::kafka::wire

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
/// The limit on a batch's records and headers, counted together.
inline constexpr std::int64_t max_entries_in_batch = 1'000'000;

/// A record as it is on the wire. Unlike the simulation's `Record`, it distinguishes null from
/// empty, and allows any timestamp.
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
    /// Set by `read_batch`. `write_batch` ignores it and never compresses.
    Compression compression = Compression::none;
    std::vector<WireRecord> records = {};  ///< Never empty.
};

/// Thrown when a batch's CRC does not match its contents.
class WrongChecksum : public Malformed {
public:
    using Malformed::Malformed;
};

/// Parses a batch. The bytes must be exactly one batch, with consecutive offsets. Throws Malformed.
WireBatch read_batch(std::string_view bytes);
/// Parses a batch, and adds the cost of doing so to `work`, in bytes of memory. The cost is added
/// even if decompressing or parsing the records throws.
WireBatch read_batch(std::string_view bytes, std::size_t& work);
/// Serializes the batch without compression, and with base offset 0.
std::string write_batch(const WireBatch& batch);
/// The control batch that ends a transaction.
WireBatch marker_batch(ProducerEpoch producer, TransactionResult result, std::int64_t timestamp_ms);
/// Overwrites the base offset and leader epoch of a serialized batch, as a leader does when it
/// appends. The checksum does not cover these fields.
void place_batch(std::string& bytes, Offset base_offset, Epoch leader_epoch);

std::uint32_t crc32c(std::string_view bytes);

}  // namespace redeliver::model::kafka::wire

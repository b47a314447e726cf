#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace redeliver::model::kafka::wire {

/// Compression codecs. The values are those of a batch's attributes field.
enum class Compression : std::uint8_t { none, gzip, snappy, lz4, zstd };

/// Decompresses a batch's records. Snappy may be raw, or in the framing of Java's library. Throws
/// Malformed if the data is damaged or holds more than `limit` bytes.
std::string decompress(Compression compression, std::string_view data, std::size_t limit);

}  // namespace redeliver::model::kafka::wire

#pragma once

#include <cstdint>
#include <string_view>

namespace redeliver::model::kafka {

enum class Partitioner : std::uint8_t {
    murmur2,  ///< The Java client.
    crc32,    ///< librdkafka.
    fnv1a     ///< sarama.
};

/// The partition to which this client library sends `key`. The key must not be empty.
std::int32_t partition_of(std::string_view key, std::int32_t partitions, Partitioner partitioner);

}  // namespace redeliver::model::kafka

#include "model/kafka/core/partitioner.h"

#include <gtest/gtest.h>

#include <limits>
#include <string>

namespace redeliver::model::kafka {
namespace partitioner_test {

constexpr std::int32_t most = std::numeric_limits<std::int32_t>::max();

/// How many of the keys `order-0` to `order-99999` the two producers send to different partitions.
int moved_keys(std::int32_t before, std::int32_t after, Partitioner second = Partitioner::murmur2) {
    int moved = 0;
    for (int order = 0; order < 100'000; ++order) {
        const std::string key = "order-" + std::to_string(order);
        if (partition_of(key, before, Partitioner::murmur2) != partition_of(key, after, second))
            ++moved;
    }
    return moved;
}

// The hashes are those of Kafka's own tests. `./dev judge kafka` compares more keys with its jar.
TEST(KafkaPartitioner, Murmur2DropsTheSignBit) {
    EXPECT_EQ(partition_of("21", most, Partitioner::murmur2), -973'932'308 & most);
    EXPECT_EQ(partition_of("foobar", most, Partitioner::murmur2), -790'332'482 & most);
}

// 0xcbf43926 is the standard check value of CRC-32.
TEST(KafkaPartitioner, Crc32IsUnsigned) {
    EXPECT_EQ(partition_of("123456789", most, Partitioner::crc32), 0xcbf4'3926LL % most);
}

// The 32-bit FNV-1a of "a" is 0xe40c292c, and that of "foobar" is 0xbf9cf968.
TEST(KafkaPartitioner, Fnv1aNegatesANegativeRemainder) {
    EXPECT_EQ(partition_of("a", most, Partitioner::fnv1a), 0x1'0000'0000 - 0xe40c'292c);
    EXPECT_EQ(partition_of("foobar", 1000, Partitioner::fnv1a),
              (0x1'0000'0000 - 0xbf9c'f968) % 1000);
}

TEST(KafkaPartitioner, JavaAndLibrdkafkaDisagreeOnMostKeys) {
    EXPECT_NEAR(moved_keys(12, 12, Partitioner::crc32), 91'770, 5);
}

// The share is 1 - gcd(before, after) / max(before, after).
TEST(KafkaPartitioner, AddingPartitionsMovesMostKeys) {
    EXPECT_EQ(moved_keys(10, 11), 90'909);
    EXPECT_EQ(moved_keys(8, 9), 88'787);
    EXPECT_EQ(moved_keys(8, 12), 66'595);
    EXPECT_EQ(moved_keys(12, 16), 75'078);
}

TEST(KafkaPartitioner, DoublingMovesHalfOfTheKeys) {
    EXPECT_EQ(moved_keys(8, 16), 49'930);
    EXPECT_EQ(moved_keys(50, 100), 50'144);
}

}  // namespace partitioner_test
}  // namespace redeliver::model::kafka

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/time.h"

/// The options and the message types of the RocketMQ model. Options that mirror a broker setting
/// have the default of RocketMQ 5.
namespace redeliver::model::rocketmq {

/// Returns RocketMQ's 18 delay levels: 1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h.
std::vector<sim::Duration> default_delay_levels();

/// Returns the first delay level, counted from 1, that is strictly longer than `delay`, or else the
/// last level. The 5.x proxy chooses a level this way when it is set to use levels instead of
/// timers.
std::uint32_t delay_level_for(sim::Duration delay,
                              const std::vector<sim::Duration>& levels = default_delay_levels());

struct TopicOptions {
    std::string name;
    std::uint32_t queues = 1;
};

/// A consumer group in clustering mode. It reads its topic from the first message.
struct GroupOptions {
    std::string name;
    std::string topic;
};

enum class Flush : std::uint8_t { async, sync };

struct Options {
    std::vector<TopicOptions> topics = {};
    std::vector<GroupOptions> groups = {};

    /// flushDiskType: whether a send waits until its message is on disk.
    Flush flush = Flush::async;
    /// flushIntervalCommitLog: the longest time from a write to its asynchronous flush, unless the
    /// disk stalls.
    sim::Duration flush_interval = std::chrono::milliseconds{500};
    /// syncFlushTimeout: after this time a send returns FLUSH_DISK_TIMEOUT.
    sim::Duration sync_flush_timeout = std::chrono::seconds{5};
    /// Simulates a slow disk: nothing is flushed for this long after the broker's first write.
    sim::Duration disk_stall = {};

    /// messageDelayLevel: the delay of each level, starting with level 1.
    std::vector<sim::Duration> delay_levels = default_delay_levels();
    /// timerPrecisionMs. A timer is rounded up to a multiple of this.
    sim::Duration timer_precision = std::chrono::seconds{1};
    /// timerMaxDelaySec: the broker refuses a message whose timer is further ahead than this.
    sim::Duration timer_max_delay = std::chrono::hours{72};

    /// transactionTimeOut: the broker checks a half message only when it is older than this.
    sim::Duration transaction_timeout = std::chrono::seconds{6};
    /// transactionCheckInterval: how often the broker scans for half messages to check.
    sim::Duration transaction_check_interval = std::chrono::seconds{30};
    /// transactionCheckMax: after this many checks, the next scan gives up on a half message. It
    /// parks the message where no consumer sees it.
    std::uint32_t transaction_check_max = 15;

    /// A queue lock that is not renewed ends after this time.
    sim::Duration lock_lease = std::chrono::seconds{60};
    /// channelExpiredTimeout: a silent consumer leaves its group after this time.
    sim::Duration consumer_timeout = std::chrono::seconds{120};
};

struct Message {
    std::string topic;
    std::string body = {};
    /// The message goes to queue `sharding_key % queues`. Without a key, queues are used round
    /// robin.
    std::optional<std::uint32_t> sharding_key = {};
    /// setDelayTimeLevel, from 1. A level above the last one counts as the last one.
    std::uint32_t delay_level = 0;
    /// setDeliverTimeMs: a 5.x timer, by the broker's clock. A delay level takes precedence.
    std::optional<sim::WallTime> deliver_at = {};
};

enum class SendStatus : std::uint8_t {
    ok,
    /// The broker has the message in memory but not on disk. Consumers get it once it is flushed.
    /// The Java client does not throw.
    flush_disk_timeout,
    /// MESSAGE_ILLEGAL: the timer is too far ahead, or a half message has a delay.
    illegal,
    /// The Java client throws. The broker may or may not have the message.
    failed
};

/// The result of a producer's local transaction: LocalTransactionState in the Java client.
enum class TransactionState : std::uint8_t { commit, rollback, unknown };

}  // namespace redeliver::model::rocketmq

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/redis/wire/protocol.h"
#include "tester/world/writes/redis_values.h"

namespace redeliver::tester {

/// Finds the writes to Redis. It keeps a copy of the data, and reads again the keys that commands
/// have named.
///
/// A key that expires is a cache or a lock, and counts as absent, except for what is incremented or
/// appended to. Expiry is no write.
class RedisWrites final : public model::redis::wire::DataObserver {
public:
    explicit RedisWrites(model::redis::wire::RedisProtocol& redis) : redis_(redis) {}

    void begin();
    /// The new writes, except for those that would take long to find.
    std::vector<Write> take_recent();
    std::vector<Write> take_all();
    std::set<std::string> left_out() const;
    /// Call it after `take_all`. A key that only `take_all` has read has the time that it had left
    /// then, and is missing if it had expired.
    std::vector<KeyExpiry> expiries() const;
    /// Call it after `take_all`.
    std::vector<OlderKeys> older_keys() const;

    void executed(const std::vector<model::redis::wire::ExecutedCommand>& commands,
                  bool changed_data) override;
    void rolled_back() override;
    void rewound(model::redis::Milliseconds distance) override;

private:
    using Values = std::map<RedisKey, RedisValue>;
    /// What the trial has done with a key.
    struct Use {
        /// What was read since its last write: all of it, or some fields of a hash.
        bool is_read = false;
        std::set<std::string> read_fields;
        bool is_written = false;
        bool is_incremented = false;
        /// Nothing if the key was deleted.
        std::optional<KeyExpiry> expiry;
        bool grows = false;
        /// The fields of a hash that were incremented.
        std::set<std::string> growing_fields;
        /// Entries whose change was not reported, because the key expires.
        std::set<std::string> hidden;
        /// What counted of it each time that it expired.
        std::vector<RedisValue> expired;
        /// It has expired before it could be read again.
        bool is_missed = false;
        /// The trial has reported rows of it, so it must report their removal too.
        bool is_reported = false;

        bool counts(const std::string& entry) const {
            return grows || growing_fields.contains(entry);
        }
    };

    Values read_all();
    void read_written_keys();
    void compare(const RedisKey& key, RedisValue found);
    void note_expiry(const RedisKey& key, const RedisValue& old, const RedisValue& found);
    bool has_expired(const RedisValue& value) const;
    void update_left_out(const RedisKey& key, const Use& use);

    model::redis::wire::RedisProtocol& redis_;
    Values known_;
    /// The keys that expire, as they were at `begin`, and the time that each had left then.
    std::map<RedisKey, std::pair<RedisValue, std::chrono::milliseconds>> older_;
    std::map<RedisKey, Use> uses_;
    /// Keys that may differ from `known_`: new ones, and those that wait for `take_all`.
    std::set<RedisKey> written_;
    std::set<RedisKey> deferred_;
    bool defers_all_ = false;
    std::vector<Write> writes_;
    std::map<std::string, std::set<RedisKey>> left_out_;
};

}  // namespace redeliver::tester

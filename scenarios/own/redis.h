#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/own/system.h"
#include "sim/exchange.h"

/// A Redis with streams for a system of one's own, and a client that workers can use as they would
/// use any other.
namespace redeliver {

/// What a client can know of a request: an answer *arrived*, nothing was sent and it was *refused*,
/// or the answer was *lost*, and nobody knows whether the server applied it.
template <class T>
using Outcome = sim::Outcome<T>;

using Fields = std::vector<std::pair<std::string, std::string>>;

/// An entry of a stream. What it is about is the value of its first field.
struct Entry {
    std::string id;  ///< `1767225600010-0`
    Fields fields;

    /// The value of the first field of this name; empty when there is none.
    std::string_view operator[](std::string_view field) const;
    std::string about() const { return fields.empty() ? std::string() : fields.front().second; }
};

/// The stream and the group that a worker reads.
struct Group {
    std::string stream;
    std::string name = "workers";
};

class RedisConnection;

/// A connection of the actor that made it, one request at a time. Every call blocks until its fate
/// is known.
class RedisClient {
public:
    explicit RedisClient(std::shared_ptr<RedisConnection> connection)
        : connection_(std::move(connection)) {}

    /// XGROUP CREATE … 0 MKSTREAM; fine if the group exists.
    Outcome<bool> create(const Group& group);
    /// XREADGROUP with `>`: what nobody was given yet. Waits for so long where there is nothing.
    Outcome<std::vector<Entry>> read(const Group& group, const std::string& consumer, int count = 1,
                                     Duration block = std::chrono::seconds{1});
    /// XREADGROUP with 0: what this consumer was given and has not acknowledged.
    Outcome<std::vector<Entry>> read_own(const Group& group, const std::string& consumer,
                                         int count = 1);
    /// XAUTOCLAIM: what others were given and left alone for so long.
    Outcome<std::vector<Entry>> claim(const Group& group, const std::string& consumer,
                                      Duration idle, int count = 1);
    /// XACK
    Outcome<bool> acknowledge(const Group& group, const Entry& entry);
    /// XADD; the id.
    Outcome<std::string> add(const std::string& stream, const Fields& fields);
    /// XADD of a copy to this stream, which promises count as a dead letter. Acknowledge it
    /// afterwards.
    Outcome<bool> dead_letter(const std::string& stream, const Entry& entry);
    /// SET NX PX: true when the key was not there.
    Outcome<bool> set_if_absent(const std::string& key, const std::string& value, Duration expiry);
    /// GET
    Outcome<std::optional<std::string>> get(const std::string& key);

private:
    std::shared_ptr<RedisConnection> connection_;
};

/// The server, on a node called `redis`. A system has one at most.
class Redis {
public:
    explicit Redis(System& system);
    ~Redis();
    Redis(const Redis&) = delete;
    Redis& operator=(const Redis&) = delete;

    /// Messages from outside, one every 10 ms, in the order in which they are named here.
    void publish(std::string stream, Fields fields);

    /// For the actor that calls this.
    RedisClient client(Duration timeout = std::chrono::seconds{1});

private:
    struct Server;
    std::unique_ptr<Server> server_;
    System& system_;
};

}  // namespace redeliver

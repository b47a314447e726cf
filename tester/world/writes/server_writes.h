#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/server.h"
#include "tester/evidence/write.h"

namespace redeliver::tester {

class RedisWrites;

/// For an item of a place of the kind `calls`.
Write write_of_call(const model::Server& server, const model::Place& place,
                    const model::Item& call);

/// If the write is to a key in Redis, gives its place the name that `name_of` makes of that key.
void rename_by_key(Write& write, const std::function<std::string(const std::string&)>& name_of);

/// True for commands such as BRPOP, which deliver a message but have no `Request::meaning`.
bool takes_from_queue(const model::Request& request);
/// The `ids_in` the messages that a broker has just handed out with this reply.
std::set<std::string> ids_delivered_by(model::Server& broker, const model::Request& request,
                                       const model::Response& reply);

/// The writes to redeliver's own servers: Redis, the brokers, and the HTTP and SMTP stubs.
class ServerWrites {
public:
    explicit ServerWrites(std::vector<model::Server*> servers);

    /// Takes the present data for the start. Call it before each trial. What `next_trial` then
    /// removes is no write.
    void begin();
    /// The writes of a request that the server has just executed, and whose reply has
    /// `changed_data`. They follow any earlier writes to that server that were not yet reported.
    std::vector<Write> after(model::Server& server, const model::Request& request);
    /// At the end of a trial: whatever `after` has not reported. A message is deleted again if a
    /// service has turned out to read its queue.
    std::vector<Write> rest();
    /// Call it after `rest`.
    std::vector<KeyExpiry> expiries() const;
    std::vector<OlderKeys> older_keys() const;
    /// Places that were written since `begin` and that it leaves out on purpose, other than the
    /// queues that services read: keys that expire and were only set (`Redis lock:*`), and Celery's
    /// monitoring exchanges.
    const std::set<std::string>& left_out() const { return left_out_; }

private:
    enum class Extent : std::uint8_t { request, trial };
    struct Source {
        std::shared_ptr<RedisWrites> redis;
        /// The highest `Item::sequence` that is not new.
        std::uint64_t last_call = 0;
        /// The place and the id of each message that is not new.
        std::set<std::pair<std::string, std::string>> seen_messages;
        std::multimap<std::string, Write> reported_messages;
        /// A broker forgets its readers when it is reset.
        std::set<std::string> inputs;
        std::set<std::string> left_out;
    };

    std::vector<Write> take(model::Server& server, Extent extent);
    static std::vector<Write> take_calls(model::Server& server, Source& source);
    static std::vector<Write> take_messages(model::Server& server, Source& source, Extent extent);

    std::vector<model::Server*> servers_;
    std::map<const model::Server*, Source> sources_;
    std::set<std::string> left_out_;
};

}  // namespace redeliver::tester

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/redis/part/scripted.h"
#include "scenarios/script/engine/program.h"
#include "scenarios/script/trial/task.h"

namespace redeliver::script {

class Worker;

/// The names, as faults have them, of the Redis commands that the script's text mentions.
std::vector<std::string> redis_operations_in(const Program& program);

/// Carries out `redis.*` for one process. Like ioredis, it has one connection, keeps the order of
/// the commands, and sends a command again if the connection is lost before its reply.
class RedisCalls {
public:
    explicit RedisCalls(Worker& worker) : worker_(worker) {}

    Reply send(Task& task);

private:
    /// One request. It has a script for the server, or else one command of the streams.
    struct Request {
        sim::OperationKind operation = 0;
        MessageId subject = MessageId::none;
        model::Script script = {};
        std::optional<model::redis::Command> command = {};
        /// The key of a command whose reply lists entries without their stream.
        std::string stream = {};
    };

    Request request_for(Task& task);
    /// Sends the request until it has a reply, or ioredis would give up.
    sim::Outcome<model::redis::Reply> exchange(const Request& request);
    Reply wait_for_reply(const Call& call, const Request& request);

    Worker& worker_;
    std::optional<sim::ConnectionId> connection_;
    // The calls take turns in the order in which they began.
    std::uint64_t begun_ = 0;
    std::uint64_t ended_ = 0;
    own::WaitingLine turn_ended_;
};

}  // namespace redeliver::script

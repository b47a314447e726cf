#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "model/redis/part/service.h"

namespace redeliver::model {

/// A step that describes what a request did to keys, in the terms of the client library that sent
/// it.
struct KeyCommand {
    static constexpr StepKind kind = 68;
    Name command;
    Name detail;
    Name predicate;  ///< Follows the client's name in a sentence: `deletes the key lock`.
};

/// A client without a group received the oldest entry of a stream.
struct HeadRead {
    static constexpr StepKind kind = 69;
    Name stream;
    Name id;
};

/// A client without a consumer group deleted a stream entry after processing it.
struct HeadDeleted {
    static constexpr StepKind kind = 70;
    Name stream;
    Name id;
};

/// The operations that a Script can use on the server.
class ScriptContext {
public:
    ScriptContext(sim::World& world, RedisService& service, sim::ExchangeId exchange,
                  sim::NodeId client, sim::Subject subject)
        : world_(world),
          service_(service),
          exchange_(exchange),
          client_(client),
          subject_(subject) {}

    /// Like `redis.call` in Lua. The command must not block.
    redis::Reply call(const redis::Command& command) { return service_.call(command); }
    /// See RedisService::call_as_client.
    redis::Reply call_as_client(const redis::Command& command) {
        return service_.call_as_client(exchange_, command);
    }
    /// Adds a line to the timeline.
    void show(std::string_view command, std::string_view detail, std::string_view predicate);
    void show_deleted(std::string_view stream, std::string_view id);

private:
    sim::World& world_;
    RedisService& service_;
    sim::ExchangeId exchange_;
    sim::NodeId client_;
    sim::Subject subject_;
};

/// A C++ stand-in for a Lua script, which the model cannot run. Like a Lua script, it is atomic. It
/// can outlive its client, so it must capture by value.
using Script = std::function<redis::Reply(ScriptContext&)>;

/// Wraps a RedisService to run scripts. It also shows sorted sets in reports, and counts the
/// messages in them as backlog.
class ScriptedRedis final : public sim::Service, public Part {
public:
    /// `is_message` says whether a member of a sorted set stands for a message.
    ScriptedRedis(sim::World& world, RedisService& service,
                  std::function<bool(std::string_view)> is_message)
        : world_(world), service_(service), is_message_(std::move(is_message)) {}

    /// Makes the server run `script` when the request `slot` arrives. With an empty script, the
    /// server executes the request's own commands.
    void attach_script(const RedisRequest& slot, sim::Subject subject, Script script);

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber number) override { service_.on_disconnect(number); }
    void on_timer() override { service_.on_timer(); }
    void on_crash(sim::CrashOf of) override { service_.on_crash(of); }
    void on_clock_step() override { service_.on_clock_step(); }
    void on_failover(sim::Duration lag) override { service_.on_failover(lag); }
    std::uint64_t digest() const override { return service_.digest(); }

    const PartInfo& info() const override;
    void tables(std::vector<Table>& all) const override;
    std::optional<Backlog> backlog() const override;
    std::uint64_t changes() const override { return service_.changes(); }

private:
    struct Attached {
        const RedisRequest* slot = nullptr;
        sim::Subject subject = sim::Subject::none;
        Script script;
    };

    sim::World& world_;
    RedisService& service_;
    std::function<bool(std::string_view)> is_message_;
    /// The scripts of requests that have not reached the server yet.
    std::vector<Attached> scripts_;
};

}  // namespace redeliver::model

#include "tester/world/servers/real_redis.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/server_socket.h"
#include "tester/world/sandbox/sandbox.h"
#include "tester/world/servers/real_redis_snapshot.h"
#include "tester/world/servers/server_clock.h"

namespace redeliver::tester {
namespace {

using namespace std::chrono_literals;
namespace wire = model::redis::wire;
using model::ConnectionId;
using model::Response;
using wire::Words;

constexpr auto command_timeout = 30s;

constexpr const char* dump_script = R"(
local all = {}
for _, key in ipairs(redis.call('KEYS', '*')) do
    all[#all + 1] = key
    all[#all + 1] = string.format('%d', math.max(redis.call('PTTL', key), 0))
    all[#all + 1] = redis.call('DUMP', key)
end
return all)";

/// Keys that have not changed are left alone, so that another client's WATCH stays valid.
constexpr const char* restore_script = R"(
local kept = {}
for i = 1, #ARGV, 3 do
    kept[ARGV[i]] = true
    if redis.call('DUMP', ARGV[i]) ~= ARGV[i + 2] then
        redis.call('RESTORE', ARGV[i], ARGV[i + 1], ARGV[i + 2], 'REPLACE')
    end
end
for _, key in ipairs(redis.call('KEYS', '*')) do
    if not kept[key] then redis.call('DEL', key) end
end)";

/// The odd case tells it from a client's INFO in the output of MONITOR.
Words count_command() { return {"iNFO", "persistence"}; }

/// Reads a line of MONITOR: `+1700000000.5 [0 lua] "incr" "caf\xc3\xa9"`.
std::optional<wire::ExecutedCommand> monitored_command(std::string_view line) {
    const std::size_t first_word = line.find("] \"");
    if (first_word == std::string_view::npos) return {};
    wire::ExecutedCommand command = {.database = static_cast<std::uint32_t>(
                                         wire::leading_number(line.substr(line.find('[') + 1)))};
    constexpr std::string_view escapes = "nrtab\\\"";
    constexpr std::string_view escaped = "\n\r\t\a\b\\\"";
    for (auto at = line.find('"', first_word); at < line.size(); at = line.find('"', at + 1)) {
        std::string& word = command.words.emplace_back();
        while (line.at(++at) != '"') {
            if (line[at] != '\\') {
                word += line[at];
            } else if (line.at(++at) == 'x') {
                word += hex_decoded(line.substr(at + 1, 2));
                at += 2;
            } else {
                word += escaped.at(escapes.find(line[at]));
            }
        }
    }
    return command;
}

class RealBackend final : public wire::Backend {
public:
    RealBackend(std::function<void()> attend, Sandbox* sandbox)
        : attend_(std::move(attend)), sandbox_(sandbox) {
        start();
        constexpr std::uint16_t usual_port = 6379;
        if (sandbox)
            sandbox->add_server({.name = "Redis", .socket = socket_path(), .port = usual_port});
        // A server that is linked statically ignores the preloaded clock.
        const auto seconds = [&] {
            const std::vector<std::string> time = wire::strings_in(ask(0, {"TIME"}));
            return std::chrono::seconds(time.empty() ? 0 : wire::leading_number(time.front()));
        };
        const sim::WallTime machine_time(seconds());
        set_time(machine_time + 1h);
        has_own_clock_ = sim::WallTime(seconds()) >= machine_time + 59min;
        set_time(machine_time);
    }

    bool is_real() const override { return true; }

    void open(ConnectionId connection) override { links_.emplace(connection, connect()); }
    void close(ConnectionId connection) override { links_.erase(connection); }

    Response call(ConnectionId connection, const Words& words) override {
        Link& link = links_.at(connection);
        const std::string command = sim::upper_case(words.front());
        if (command.ends_with("SUBSCRIBE")) {
            // Each channel gets a confirmation of its own, which arrives like a message.
            link.has_subscribed = true;
            send(link, words);
            return {};
        }
        return exchange(link, words);
    }

    Response pushed(ConnectionId connection) override {
        Link& link = links_.at(connection);
        link.input += link.socket.receive();
        Response reply = {.bytes = std::exchange(link.pushed, {}),
                          .closes = link.socket.has_ended()};
        while (const std::size_t size = wire::frame_size(link.input)) {
            reply.bytes += link.input.substr(0, size);
            link.input.erase(0, size);
        }
        return reply;
    }

    std::vector<model::Server::Socket> sockets() const override {
        std::vector<model::Server::Socket> all;
        all.reserve(links_.size());
        for (const auto& [connection, link] : links_) all.push_back(link.socket.watched());
        return all;
    }

    std::string ask(std::uint32_t database, const Words& words) override {
        if (std::exchange(selected_, database) != database)
            exchange(*own_, {"SELECT", std::to_string(database)});
        Response reply = exchange(*own_, words);
        if (reply.closes) fail("has closed redeliver's connection");
        return std::move(reply.bytes);
    }

    model::redis::Snapshot snapshot(std::uint32_t database) override {
        return snapshot_of_keys(database, {});
    }

    model::redis::Snapshot snapshot_of_keys(std::uint32_t database, const Words& keys) override {
        Words words = {"EVAL", snapshot_script, std::to_string(keys.size())};
        words.insert(words.end(), keys.begin(), keys.end());
        const std::string reply = ask(database, words);
        if (reply.starts_with('-'))
            fail("refused to show its data: " + reply.substr(1, reply.find('\r') - 1));
        return snapshot_of(wire::strings_in(reply), model::redis::to_millis(now_));
    }

    /// Job libraries poll with scripts, so one monitor serves all scripts in a row.
    void begin_trace() override {
        is_tracing_ = true;
        // A command of the user has its own way to the server.
        if (monitor_ && monitor_->input.empty() && monitor_->socket.receive().empty()) return;
        exchange(monitor_.emplace(connect()), {"MONITOR"});
    }

    /// A count of the changes follows every script anyway, and so it marks the end.
    std::vector<wire::ExecutedCommand> end_trace() override {
        counted_ = changes();
        is_tracing_ = false;
        std::vector<wire::ExecutedCommand> commands;
        while (auto command = monitored_command(next_reply(monitor_.value(), "MONITOR").bytes)) {
            if (command->words == count_command()) break;
            commands.push_back(std::move(*command));
        }
        return commands;
    }

    std::uint64_t changes() override {
        if (counted_) return *std::exchange(counted_, std::nullopt);
        constexpr std::string_view name = "rdb_changes_since_last_save:";
        const std::string info = ask(selected_, count_command());
        const auto at = info.find(name);
        if (at == std::string::npos) fail("does not count its changes in INFO persistence");
        return static_cast<std::uint64_t>(wire::leading_number(info.substr(at + name.size(), 20)));
    }

    bool has_own_clock() override { return has_own_clock_; }

    void set_time(sim::WallTime now) override {
        clock_.set(now);
        // Valkey reads the time of day only once a millisecond.
        if (std::chrono::abs(now - std::exchange(now_, now)) > 1s && is_valkey_)
            std::this_thread::sleep_for(2ms);
    }

    void checkpoint(const std::set<std::uint32_t>& databases) override {
        checkpoints_ = dump(databases);
    }
    void roll_back() override { restore(std::exchange(checkpoints_, {})); }

    void keep_start_state(const std::set<std::uint32_t>& databases) override {
        start_state_ = dump(databases);
    }
    bool restore_start_state(const std::set<std::uint32_t>& databases) override {
        for (const std::uint32_t database : databases) start_state_.try_emplace(database);
        restore(start_state_);
        return true;
    }

private:
    /// For each key of a database its name, the milliseconds that it has left or 0, and its dump.
    using Dumps = std::map<std::uint32_t, std::vector<std::string>>;

    struct Link {
        ServerSocket socket;
        std::string input = {};
        /// Pub/sub messages that arrived before a reply.
        std::string pushed = {};
        bool has_subscribed = false;
    };

    Dumps dump(const std::set<std::uint32_t>& databases) {
        Dumps dumps;
        for (const std::uint32_t database : databases)
            dumps[database] = wire::strings_in(ask(database, {"EVAL", dump_script, "0"}));
        return dumps;
    }

    void restore(const Dumps& dumps) {
        for (const auto& [database, keys] : dumps) {
            Words words = {"EVAL", restore_script, "0"};
            words.insert(words.end(), keys.begin(), keys.end());
            if (ask(database, words).starts_with('-')) fail("could not restore its data");
        }
    }

    /// Another job may take the port before the server does, or still hold the socket that chose
    /// it.
    void start() {
        constexpr int attempts = 5;
        for (int i = 0; i < attempts; ++i)
            if (starts_on_free_port()) return;
        fail("did not start");
    }

    bool starts_on_free_port() {
        port_ = 0;
        if (!sandbox_) listen_on_loopback(port_);
        // Nothing can be written to /proc, and there is no dump.rdb to load.
        Child::Command command = {
            .words = {"redis-server", "--bind", "127.0.0.1", "--port", std::to_string(port_),
                      "--save", "", "--appendonly", "no", "--dir", "/proc", "--loglevel", "warning",
                      "--databases", std::to_string(wire::database_count)},
            .environment = clock_.environment()};
        if (sandbox_) {
            command.words.insert(command.words.end(),
                                 {"--unixsocket", socket_path(), "--unixsocketperm", "700"});
            sandbox_->admit(command, "the private Redis");
        }
        for (const char* const program : {"redis-server", "valkey-server"}) {
            command.words.front() = program;
            try {
                process_ = std::make_unique<Child>(command);
                break;
            } catch (const NotTestable&) {
                continue;
            }
        }
        if (!process_)
            throw NotTestable(
                "cannot start redis-server or valkey-server: install one of them, such as Debian's "
                "package redis-server");
        const auto deadline = std::chrono::steady_clock::now() + command_timeout;
        std::optional<ServerSocket> socket;
        while (!(socket = try_to_connect())) {
            if (process_->end()) return false;
            if (std::chrono::steady_clock::now() > deadline) fail("did not start");
            attend_();
            std::this_thread::sleep_for(5ms);
        }
        own_ = Link{std::move(*socket)};
        const std::string info = exchange(*own_, {"INFO", "server"}).bytes;
        is_valkey_ = info.contains("valkey_version");
        return std::ranges::any_of(process_->processes(), [&](pid_t each) {
            return info.contains(fmt::format("process_id:{}\r", each));
        });
    }

    std::string socket_path() const { return sandbox_->folder() / "redis"; }

    std::optional<ServerSocket> try_to_connect() const {
        return sandbox_ ? ServerSocket::to_path(socket_path())
                        : ServerSocket::to_loopback("127.0.0.1", port_);
    }

    Link connect() {
        auto socket = try_to_connect();
        if (!socket) fail("cannot be reached: " + system_error_text());
        return {std::move(*socket)};
    }

    static bool is_push(const Link& link, std::string_view frame) {
        if (frame.starts_with('>')) return true;
        if (!link.has_subscribed || !frame.starts_with('*')) return false;
        const std::vector<std::string> parts = wire::strings_in(frame);
        return !parts.empty() &&
               (parts.front().ends_with("subscribe") || parts.front() == "message" ||
                parts.front() == "pmessage" || parts.front() == "smessage");
    }

    void send(Link& link, const Words& words) {
        counted_.reset();
        // A monitor that stayed would also be sent each command of each snapshot.
        if (!is_tracing_) monitor_.reset();
        link.socket.send(wire::encode(words));
    }

    Response exchange(Link& link, const Words& words) {
        send(link, words);
        return next_reply(link, words.front());
    }

    Response next_reply(Link& link, std::string_view command) {
        const auto deadline = std::chrono::steady_clock::now() + command_timeout;
        while (true) {
            while (const std::size_t size = wire::frame_size(link.input)) {
                std::string frame = link.input.substr(0, size);
                link.input.erase(0, size);
                if (!is_push(link, frame)) return {.bytes = std::move(frame)};
                link.pushed += frame;
            }
            if (link.socket.has_ended()) return {.closes = true};
            if (link.input.size() > model::max_input_bytes)
                throw NotTestable(fmt::format("Redis holds more than {} MiB, which is the limit",
                                              model::max_input_bytes >> 20U));
            if (std::chrono::steady_clock::now() > deadline)
                fail(fmt::format("did not answer {} within {} s", sim::upper_case(command),
                                 command_timeout.count()));
            link.socket.wait(100ms);
            const std::string bytes = link.socket.receive();
            if (bytes.empty()) attend_();
            link.input += bytes;
        }
    }

    [[noreturn]] void fail(const std::string& what) {
        auto log = std::make_shared<WorkerLog>("redis-server");
        log->append(process_->read_output());
        throw NotTestable("the Redis server " + what, std::move(log));
    }

    std::function<void()> attend_;
    const Sandbox* sandbox_;
    ServerClock clock_;
    sim::WallTime now_{};
    bool is_valkey_ = false;
    bool has_own_clock_ = false;
    std::uint16_t port_ = 0;
    std::unique_ptr<Child> process_;
    std::optional<Link> own_;
    std::optional<Link> monitor_;
    bool is_tracing_ = false;
    /// The changes up to the end of the last trace, if no command has followed.
    std::optional<std::uint64_t> counted_;
    std::uint32_t selected_ = 0;
    std::map<ConnectionId, Link> links_;
    Dumps checkpoints_;
    Dumps start_state_;
};

}  // namespace

std::unique_ptr<wire::Backend> real_redis_backend(std::function<void()> attend, Sandbox* sandbox) {
    return std::make_unique<RealBackend>(std::move(attend), sandbox);
}

}  // namespace redeliver::tester

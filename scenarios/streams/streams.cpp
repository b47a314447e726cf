// A gateway queues the messages of users, and workers reply to them. The settings choose the
// queue, and switch on common bugs with Redis Streams.

#include "scenarios/streams/streams.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/own/database.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/server.h"
#include "scenarios/story/embedded.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_stream_stories();
}

namespace redeliver::streams {

namespace {

using namespace std::chrono_literals;

/// See `read_settings` for what each setting means.
struct Settings {
    std::string queue;
    int workers = 0;
    Distribution work_time;
    Duration poll_interval{};
    Duration backoff{};
    Duration fix_after{};
    Duration idle_threshold{};
    std::string claim;
    bool has_dev_worker = false;
    bool has_prefix = false;
    bool reads_history = false;
    bool derives_key = false;
    bool deduplicates = false;
    bool acknowledges_first = false;
    bool replays_with_new_key = false;
};

struct Request {
    std::string message;
    std::string idempotency_key;  ///< Empty if the gateway must derive one.
    std::uint32_t session = 0;
};

struct Response {
    static constexpr std::string_view sentence = "the user learns that {message} is accepted";
    static constexpr std::string_view noun = "response";
};
struct Timeout {
    static constexpr std::string_view sentence =
        "the request for {message} has failed or timed out, so the user will send it again";
};
/// A row in the table `replies`.
struct Reply {
    static constexpr std::string_view noun = "reply";
};
struct Duplicate {
    static constexpr std::string_view sentence =
        "the reply to {message} is not stored, because its idempotency key exists already";
};
struct LocalReply {
    static constexpr std::string_view sentence =
        "{who} stores the reply to {message} in a development database";
};
struct Claim {
    static constexpr std::string_view sentence = "{who} learns that it has claimed {message}";
    std::uint32_t is_too_soon;  ///< The entry was claimed less than the idle threshold ago.
};

constexpr int most_attempts = 3;
constexpr Duration request_timeout = 1s;

bool succeeded(const Outcome<SqlAnswer>& answer) { return answer.arrived() && answer->ok(); }
bool succeeded(const Outcome<std::string>& id) { return id.arrived() && !id->empty(); }

template <class Unit>
std::int64_t unix_time() {
    return std::chrono::floor<Unit>(System::now().time_since_epoch()).count();
}

/// Builds a stream entry for one attempt at a message. `due` is a Unix time in milliseconds.
Fields entry_for(std::string_view message, std::string_view key, int attempt = 1,
                 std::int64_t due = 0) {
    return {{"message", std::string(message)},
            {"key", std::string(key)},
            {"attempt", std::to_string(attempt)},
            {"due", std::to_string(due)}};
}

class Streams final : public System {
public:
    static constexpr std::string_view summary =
        "Why to use a queue, and back-off, dead-letter replay and four traps on Redis Streams.";
    static constexpr bool runs_in_threads = true;
    static constexpr auto default_promises = std::to_array<std::string_view>(
        {"nobody_throws", "reply_at_most_once", "reply_at_least_once"});
    static std::span<const scenarios::EmbeddedFile> stories() {
        return scenarios::embedded_stream_stories();
    }

    Streams() {
        workload("message-", "users", [this] { run_users(); });
        gateway_.on("POST", [this](const Request& request) { return serve(request); });
        if (settings_.queue == "table")
            actors("worker", settings_.workers, [this](int) { poll_table(); });
        if (settings_.queue == "stream") add_consumers();
        wait_for(settings_.fix_after + 2 * settings_.backoff + settings_.work_time.longest());
        has_capacity(settings_.workers, settings_.work_time.mean(), "workers");
        // Even poison succeeds after `fix_after`, however many attempts come before that.
        limits_attempts_to(std::numeric_limits<int>::max());

        counts_as<Reply>("replies");
        at_most_once<Reply>();
        at_least_once<Reply>();
        done_within<Response>(request_timeout);
        at_every<Claim>("claims_are_exclusive",
                        "No entry is claimed twice within the idle threshold.",
                        [](const Claim& claim) -> std::optional<std::string> {
                            if (claim.is_too_soon == 0) return {};
                            return "is claimed again although it is not idle";
                        });
    }

private:
    struct Clients {
        RedisClient redis;
        DatabaseClient database;
    };
    using Handler = void (Streams::*)(Clients&, const Group&, const Entry&);

    Clients connect() { return {redis_.client(), database_.client()}; }
    MessageId id_of(std::string_view message) const { return message_named(message).value(); }
    Duration elapsed() { return world().now().time_since_epoch(); }

    Group group(const std::string& stream, const std::string& environment = "prod") const {
        return {settings_.has_prefix ? environment + ":" + stream : stream};
    }

    // ------------------------------------------------------------------ users and the gateway

    /// Users do not wait for each other, so each request has its own process. After a crash, they
    /// send their unanswered messages again.
    void run_users() {
        for (const auto& [id, arrival] : unanswered_)
            spawn([this, each = arrival] { submit(each); });
        while (const auto arrival = next_arrival()) {
            failures_.emplace(arrival->id, *arrival);
            unanswered_.emplace(arrival->id, *arrival);
            spawn([this, each = *arrival] { submit(each); });
        }
    }

    void submit(const Arrival& arrival) {
        const Duration start = elapsed();
        auto gateway = gateway_.client(request_timeout);
        const std::string message = name_of(arrival.id);
        const Request request{message, settings_.derives_key ? "" : "key-of-" + message,
                              arrival.key};
        while (true) {
            const auto accepted = gateway.call("POST", request);
            if (accepted.arrived() && accepted.value()) break;
            failed_requests_.add();
            record(arrival.id, Timeout{});
            sleep_for(500ms);
        }
        unanswered_.erase(arrival.id);
        response_ms_.add(static_cast<std::uint64_t>((elapsed() - start) / 1ms));
        record(arrival.id, Response{});
    }

    bool serve(const Request& request) {
        if (gateway_pool_.empty()) gateway_pool_.push_back(connect());
        Clients clients = std::move(gateway_pool_.back());
        gateway_pool_.pop_back();
        const bool is_accepted = accept(clients, request.message, key_of(request));
        gateway_pool_.push_back(std::move(clients));
        return is_accepted;
    }

    std::string key_of(const Request& request) {
        if (!request.idempotency_key.empty()) return request.idempotency_key;
        decided("idempotency_key", id_of(request.message));
        // Every message in this system has the text "yes".
        return "session-" + std::to_string(request.session) +
               ":yes:" + std::to_string(unix_time<std::chrono::seconds>());
    }

    bool accept(Clients& clients, const std::string& message, const std::string& key) {
        if (settings_.queue == "stream")
            return succeeded(clients.redis.add(group("runs").stream, entry_for(message, key)));
        if (settings_.queue == "table")
            return succeeded(clients.database.query(
                "INSERT INTO runs VALUES ($1, $2) ON CONFLICT DO NOTHING", {message, key}));
        // Without this check, the retries after a burst would keep the gateway overloaded.
        const auto replied =
            clients.database.query("SELECT message FROM replies WHERE idempotency_key = $1", {key});
        if (!succeeded(replied)) return false;
        decided("queue", id_of(message));
        return !replied->rows.empty() ||
               (attempt(id_of(message)) && store_reply(clients.database, message, key));
    }

    // ------------------------------------------------------------------ the work

    /// Works on the message once. Returns false if the work fails.
    bool attempt(MessageId id) {
        using model::Content;
        Arrival& arrival = failures_.at(id);
        bool fails = arrival.content != Content::healthy && elapsed() < settings_.fix_after;
        if (arrival.content == Content::flaky) fails = arrival.failures > 0;
        if (arrival.content == Content::flaky && fails) --arrival.failures;
        attempts_.add();
        work(id, time_for(id, settings_.work_time),
             fails ? model::WorkResult::failed : model::WorkResult::succeeded);
        if (fails && arrival.content == Content::killer) crash();
        return !fails;
    }

    bool store_reply(DatabaseClient& database, const std::string& message, const std::string& key) {
        const auto stored = database.query(
            "INSERT INTO replies VALUES ($1, $2) ON CONFLICT DO NOTHING", {message, key});
        if (succeeded(stored) && stored->affected == 0) {
            duplicate_absorbed_.add();
            record(id_of(message), Duplicate{});
        }
        return succeeded(stored);
    }

    // ------------------------------------------------------------------ a table as the queue

    void poll_table() {
        DatabaseClient database = database_.client();
        while (true) {
            // Look first, so that an idle poll is one statement and needs no transaction.
            const auto waiting = database.query("SELECT message FROM runs LIMIT 1");
            bool is_done = false;
            if (succeeded(waiting) && !waiting->rows.empty()) {
                is_done = succeeded(database.query("BEGIN")) && handle_row(database);
                database.query(is_done ? "COMMIT" : "ROLLBACK");
            }
            if (!is_done) sleep_for(settings_.poll_interval);
        }
    }

    /// Locks one queued row, answers its message and deletes the row. Returns true on success. The
    /// row stays locked during the work, and a crash releases it.
    bool handle_row(DatabaseClient& database) {
        const auto found = database.query("SELECT * FROM runs LIMIT 1 FOR UPDATE SKIP LOCKED");
        if (!succeeded(found) || found->rows.empty()) return false;
        const std::string message(found->at(0, "message").text());
        const std::string key(found->at(0, "idempotency_key").text());
        return attempt(id_of(message)) && store_reply(database, message, key) &&
               succeeded(database.query("DELETE FROM runs WHERE idempotency_key = $1", {key}));
    }

    // ------------------------------------------------------------------ a stream as the queue

    void add_consumers() {
        actors("worker", settings_.workers, [this](int number) {
            consume("worker-" + std::to_string(number), group("runs"), &Streams::handle);
        });
        // Retries have their own stream and worker, so that new messages do not wait behind them.
        actor("retry-worker",
              [this] { consume("retry-worker", group("runs:retry"), &Streams::handle); });
        actor("replayer", [this] {
            consume("replayer", group("runs:dead"), &Streams::replay, settings_.fix_after);
        });
        if (settings_.has_dev_worker)
            actor("dev-worker",
                  [this] { consume("dev-worker", group("runs", "dev"), &Streams::debug); });
    }

    void consume(const std::string& name, const Group& from, Handler handler, Duration start = {}) {
        Clients clients = connect();
        while (!clients.redis.create(from).arrived()) sleep_for(1s);
        if (settings_.reads_history) decided("read_id");
        if (elapsed() < start) sleep_for(start - elapsed());
        while (true) {
            auto entries = claim(clients.redis, from, name);
            if (entries.arrived() && entries->empty())
                entries = settings_.reads_history ? clients.redis.read_own(from, name)
                                                  : clients.redis.read(from, name, 1, 5s);
            if (!entries.arrived() || (entries->empty() && settings_.reads_history)) {
                sleep_for(1s);  // A read with the id 0 ignores BLOCK, and would spin.
                continue;
            }
            // A failover can lose the group, and the client does not report NOGROUP.
            if (entries->empty()) clients.redis.create(from);
            for (const Entry& entry : entries.value()) {
                // An entry that was trimmed while it was pending has no fields.
                if (entry.fields.empty())
                    clients.redis.acknowledge(from, entry);
                else
                    (this->*handler)(clients, from, entry);
            }
        }
    }

    Outcome<std::vector<Entry>> claim(RedisClient& redis, const Group& from,
                                      const std::string& name) {
        const Duration idle = settings_.idle_threshold;
        Duration sent = elapsed();
        auto claimed = [&] {
            if (settings_.claim == "xautoclaim") return redis.claim(from, name, idle);
            const auto pending = redis.pending(from, idle);
            if (!pending.arrived()) return Outcome<std::vector<Entry>>(pending.fate());
            if (pending->empty()) return Outcome<std::vector<Entry>>(std::vector<Entry>{});
            // Another worker may claim the entry now. Only XCLAIM's min-idle-time detects that.
            sent = elapsed();
            auto entries = redis.claim_entry(from, name, pending->front().id,
                                             settings_.claim == "xclaim" ? idle : 0s);
            if (entries.arrived() && entries->empty()) xclaim_returned_nothing_.add();
            return entries;
        }();
        if (!claimed.arrived()) return claimed;
        for (const Entry& entry : claimed.value()) note_claim(from, entry, sent);
        return claimed;
    }

    /// Records a claim for the promise `claims_are_exclusive`. Redis applied this claim and the
    /// previous one between the earlier send time and now, so `gap` is an upper bound on the time
    /// between them.
    void note_claim(const Group& from, const Entry& entry, Duration sent) {
        if (entry.fields.empty()) return;
        const auto [last, is_first] = claims_sent_.try_emplace(from.stream + entry.id, sent);
        const Duration gap =
            elapsed() - std::min(last->second, sent) + 1ms;  // Redis counts whole ms.
        last->second = std::max(last->second, sent);
        decided("claim", id_of(entry.about()));
        record(id_of(entry.about()), Claim{!is_first && gap < settings_.idle_threshold ? 1U : 0U});
    }

    void handle(Clients& clients, const Group& from, const Entry& entry) {
        const std::chrono::milliseconds wait{std::stoll(std::string(entry["due"])) -
                                             unix_time<std::chrono::milliseconds>()};
        if (wait > 0s) sleep_for(wait);
        if (!attempt(id_of(entry.about()))) return retry(clients.redis, from, entry);
        if (store_reply(clients.database, entry.about(), std::string(entry["key"])))
            clients.redis.acknowledge(from, entry);
    }

    /// Redis Streams cannot delay an entry, so the worker adds a copy with a due time.
    void retry(RedisClient& redis, const Group& from, const Entry& entry) {
        const int attempt = std::stoi(std::string(entry["attempt"]));
        if (attempt == most_attempts) {
            const auto added = redis.dead_letter(group("runs:dead").stream, entry);
            if (added.arrived() && added.value()) redis.acknowledge(from, entry);
            return;
        }
        const auto delay =
            std::chrono::ceil<std::chrono::milliseconds>(settings_.backoff * (1 << (attempt - 1)));
        const Fields copy = entry_for(entry.about(), entry["key"], attempt + 1,
                                      unix_time<std::chrono::milliseconds>() + delay.count());
        decided("retry", id_of(entry.about()));
        if (settings_.acknowledges_first) redis.acknowledge(from, entry);
        const bool is_added = succeeded(redis.add(group("runs:retry").stream, copy));
        if (is_added && !settings_.acknowledges_first) redis.acknowledge(from, entry);
    }

    /// Moves a dead letter back to the stream, after the bug has been fixed.
    void replay(Clients& clients, const Group& from, const Entry& entry) {
        decided("replay_key", id_of(entry.about()));
        const std::string key = settings_.replays_with_new_key
                                    ? "replay-" + std::to_string(next_uuid_++)
                                    : std::string(entry["key"]);
        if (!succeeded(clients.redis.add(group("runs").stream, entry_for(entry.about(), key))))
            return;
        dead_letter_replayed_.add();
        clients.redis.acknowledge(from, entry);
    }

    /// The worker on a developer's laptop shares Redis with production, but not the database.
    void debug(Clients& clients, const Group& from, const Entry& entry) {
        const MessageId id = id_of(entry.about());
        decided("stream_prefix", id);
        work(id, time_for(id, settings_.work_time));
        record(id, LocalReply{});
        clients.redis.acknowledge(from, entry);
    }

    Settings settings_ = read_settings();
    Redis redis_{*this};
    Database database_{
        *this, std::string("CREATE TABLE runs (message text, idempotency_key text PRIMARY KEY);"
                           "CREATE TABLE replies (message text, idempotency_key text") +
                   (settings_.deduplicates ? " UNIQUE)" : ")")};
    Server<Request, bool> gateway_{*this, "gateway", settings_.workers};
    std::vector<Clients> gateway_pool_;

    std::map<MessageId, Arrival> unanswered_;
    std::map<MessageId, Arrival> failures_;  ///< How the work on each message will fail.
    std::map<std::string, Duration> claims_sent_;
    int next_uuid_ = 1;

    Counter attempts_ = total("attempts");
    Counter failed_requests_ = total("failed_requests");
    Counter response_ms_ = total("response_ms");
    Counter duplicate_absorbed_ =
        rare_path("duplicate_absorbed", "The unique key has rejected a second reply.");
    Counter xclaim_returned_nothing_ = rare_path(
        "xclaim_returned_nothing", "XPENDING listed an entry, but XCLAIM did not return it.");
    Counter dead_letter_replayed_ =
        rare_path("dead_letter_replayed", "A dead letter was added to the stream again.");

    Settings read_settings();
};

Settings Streams::read_settings() {
    const auto length = [](std::string_view says, Duration least) {
        return About{.says = says,
                     .least = least.count(),
                     .most = Duration{1h}.count(),
                     .timer = About::Timer::no};
    };
    // Declares a setting with two values: `correct`, the default, and `wrong`, which switches on a
    // bug. Returns true if the story selects `wrong`.
    const auto mistake = [this](std::string_view name, std::string_view correct, const char* wrong,
                                std::string_view says) {
        return setting(name, correct, {correct, wrong}, {.says = says, .mistakes = {wrong}}) ==
               wrong;
    };
    Settings all;
    all.queue = setting("queue", "stream", {"stream", "table", "none"},
                        {.says = "where messages wait; with none, the gateway does the work",
                         .mistakes = {"none"}});
    all.workers = setting(
        "workers", 2, {.says = "the number of workers, and of the gateway's handlers", .most = 40});
    all.work_time =
        setting("work_time", sim::fixed(200ms), length("how long an attempt takes", 1ms));
    all.poll_interval =
        setting("poll_interval", 1s, length("how long a worker sleeps if the table is empty", 1ms));
    all.backoff = setting("backoff", 1s, length("the delay before a retry; it doubles", 1ms));
    About fix =
        length("when a deployment fixes the bug that poison meets, and the replay starts", 0s);
    fix.role = About::Role::load;
    all.fix_after = setting("fix_after", 10s, fix);
    all.idle_threshold = setting("idle_threshold", 30s,
                                 {.says = "how long an entry must be idle before it is claimed",
                                  .least = Duration{1s}.count(),
                                  .timer = About::Timer::threshold});
    all.claim = setting("claim", "xautoclaim", {"xautoclaim", "xclaim", "xclaim_0"},
                        {.says = "XAUTOCLAIM, or XPENDING and then XCLAIM with idle_threshold or "
                                 "with 0 as its min-idle-time",
                         .mistakes = {"xclaim_0"}});
    all.has_dev_worker =
        setting("dev_worker", "false", {"true", "false"},
                {.says = "whether a developer runs a worker against the same Redis"}) == "true";
    all.has_prefix = !mistake("stream_prefix", "environment", "none",
                              "whether the names of streams start with prod: or dev:");
    all.reads_history = mistake("read_id", ">", "0", "the id that workers pass to XREADGROUP");
    all.derives_key = mistake("idempotency_key", "from_client", "session_text_second",
                              "whether the client sends a key, or the gateway derives one");
    all.deduplicates = !mistake("deduplication", "true", "false",
                                "whether the table replies has a unique idempotency key");
    all.acknowledges_first = mistake("retry", "xadd_first", "xack_first",
                                     "the order of a retry's XADD and the failed entry's XACK");
    all.replays_with_new_key =
        mistake("replay_key", "same", "new", "the idempotency key of a replayed dead letter");
    return all;
}

}  // namespace

const scenarios::SystemKind& kind() { return own::kind_of<Streams>(); }

}  // namespace redeliver::streams

// Users update their profiles through Redis Streams. Each user belongs to one shard, and each shard
// to one worker at a time, so a user's updates stay in order while the workers run in parallel.

#include "scenarios/shards/shards.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <utility>

#include "scenarios/own/database.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/own/redis.h"
#include "scenarios/story/embedded.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_shard_stories();
}

namespace redeliver::shards {

namespace {

using namespace std::chrono_literals;

/// The event that a row of `profiles` is committed.
struct Written {
    static constexpr std::string_view noun = "write";
};
struct TakesShard {
    static constexpr std::string_view sentence =
        "{who} has a new lease on the shard of {message}, and starts to serve it";
    std::int64_t shard;
    std::int64_t token;
};
struct FencedOff {
    static constexpr std::string_view sentence =
        "the database refuses {message} from {who}, whose token is out of date";
    std::int64_t token;
};

/// A worker's right to write the profiles of one shard.
struct Lease {
    int shard = 0;
    std::int64_t token = 0;
};

/// What a worker has in memory. A crash loses it.
struct Holdings {
    std::map<std::string, Lease> by_stream;
    std::map<int, std::int64_t> announced;  ///< By shard: the token that the database has accepted.
    std::map<int, sim::WallTime> given_up_until;
};

struct Profile {
    std::string update;
    std::int64_t version = 0;
};

enum class Result : std::uint8_t { done, read_again, fenced_off, failed };

/// FNV-1a. The hash is unsigned, so the remainder is never negative.
int shard_of(std::string_view user, int shards) {
    std::uint32_t hash = 2166136261U;
    for (const char each : user) hash = (hash ^ static_cast<unsigned char>(each)) * 16777619U;
    return static_cast<int>(hash % static_cast<std::uint32_t>(shards));
}

std::string stream_of(int shard) { return fmt::format("updates:{}", shard); }

bool succeeded(const Outcome<SqlAnswer>& answer) { return answer.arrived() && answer->ok(); }

class Shards final : public System {
public:
    static constexpr std::string_view summary =
        "Users on fixed shards of Redis Streams, with leases and fencing tokens, to keep their "
        "order.";
    static constexpr bool runs_in_threads = true;
    static constexpr auto default_promises =
        std::to_array<std::string_view>({"nobody_throws", "written_in_order", "written_none_lost",
                                         "written_before_settling", "never_goes_back"});
    static std::span<const scenarios::EmbeddedFile> stories() {
        return scenarios::embedded_shard_stories();
    }

    Shards() {
        workload("update-", "gateway", [this] { run_gateway(); });
        actors("worker", workers_, [this](int number) {
            is_sharded_ ? run_shard_owner(number) : run_group_member(number);
        });
        wait_for(work_time_.longest() + first_work_time_.longest());
        has_capacity(is_sharded_ ? std::min(workers_, shards_) : workers_, work_time_.mean(),
                     "workers");
        // The workers have no retry limit. After 30 attempts, the trial counts an update as retried
        // forever.
        limits_attempts_to(30);

        counts_as<Written>("profiles");
        in_sent_order<Written>();
        none_lost<Written>();
        settled_after<Written>();
        done_within<Written>(deadline_);
        at_every<Written>("never_goes_back", "No profile is overwritten with an older update.",
                          [this](const Written&) { return profile_that_went_back(); });
    }

private:
    void run_gateway() {
        RedisClient redis = redis_.client();
        while (const auto update = next_arrival()) {
            const std::string user = fmt::format("user-{}", update->key);
            const std::string stream =
                is_sharded_ ? stream_of(shard_of(user, shards_)) : group_.stream;
            const auto version = versions_.try_emplace(update->id, versions_.size() + 1).first;
            const Fields fields = {{"update", name_of(update->id)},
                                   {"user", user},
                                   {"version", std::to_string(version->second)}};
            // Retry before sending the next update, which could otherwise overtake this one.
            while (true) {
                const auto id = redis.add(stream, fields);
                if (id.arrived() && !id->empty()) break;
                sleep_for(1s);
            }
            record_accepted(update->id);
        }
    }

    /// The worker for `routing=group`. A consumer group gives each update to any free worker, so
    /// one user's updates can be reordered.
    void run_group_member(int number) {
        RedisClient redis = redis_.client();
        DatabaseClient database = database_.client();
        const std::string name = fmt::format("worker-{}", number);
        while (!redis.create(group_).arrived()) sleep_for(1s);
        while (true) {
            auto entries = redis.claim(group_, name, lease_);
            if (entries.arrived() && entries->empty()) entries = redis.read(group_, name);
            if (!entries.arrived())
                sleep_for(1s);
            else if (!entries->empty() && handle(database, entries->front(), {}) == Result::done)
                redis.acknowledge(group_, entries->front());
        }
    }

    /// A worker that serves the shards it has leased. An update stays at the head of its stream
    /// until it is written. So a new owner starts where the old one stopped, and an old owner that
    /// keeps reading takes no update away from the new one.
    void run_shard_owner(int number) {
        RedisClient redis = redis_.client();
        DatabaseClient database = database_.client();
        const auto held = std::make_shared<Holdings>();
        spawn([this, number, held] { keep_leases(number, *held); });
        while (true) {
            std::vector<std::string> streams;
            streams.reserve(held->by_stream.size());
            for (const auto& [stream, lease] : held->by_stream) streams.push_back(stream);
            if (streams.empty()) {
                sleep_for(500ms);
                continue;
            }
            const auto heads = redis.read_heads(streams);
            if (!heads.arrived())
                sleep_for(1s);
            else
                for (const StreamHead& head : heads.value()) serve(redis, database, *held, head);
        }
    }

    void serve(RedisClient& redis, DatabaseClient& database, Holdings& held,
               const StreamHead& head) {
        const auto found = held.by_stream.find(head.stream);
        if (found == held.by_stream.end()) return;
        const Lease lease = found->second;
        Result result = Result::done;
        if (held.announced[lease.shard] != lease.token) {
            record(id_of(head.entry), TakesShard{lease.shard, lease.token});
            if (is_fenced_) result = announce(database, lease, head.entry);
            if (result == Result::done || result == Result::read_again)
                held.announced[lease.shard] = lease.token;
        }
        if (result == Result::done) {
            if (!is_fenced_) decided("fencing", id_of(head.entry));
            result = handle(database, head.entry, is_fenced_ ? &lease : nullptr);
            if (result == Result::done) redis.delete_entry(head.stream, head.entry);
        }
        if (result == Result::failed) sleep_for(1s);
        if (result != Result::fenced_off) return;
        record(id_of(head.entry), FencedOff{lease.token});
        fenced_off_.add();
        // If Redis has lost its counter, this worker still holds the lease, with a useless token.
        // It lets the lease expire, and takes it again with a higher one.
        held.by_stream.erase(head.stream);
        held.given_up_until[lease.shard] = now() + lease_;
    }

    /// Acquires and renews leases. Each shard has a home worker, and another worker takes the shard
    /// only while the home worker's heartbeat is missing.
    void keep_leases(int number, Holdings& held) {
        RedisClient redis = redis_.client();
        const auto heartbeat_of = [](int worker) { return fmt::format("alive:worker-{}", worker); };
        // In the first round, the others may not have sent a heartbeat yet.
        for (bool is_first = true;; is_first = false) {
            redis.set(heartbeat_of(number), "yes", lease_);
            std::vector<int> shards;
            std::vector<std::string> keys;
            for (int home = 1; home <= workers_; ++home) {
                if (home != number) {
                    if (is_first) continue;
                    const auto heartbeat = redis.get(heartbeat_of(home));
                    if (!heartbeat.arrived() || heartbeat.value()) continue;
                }
                for (int shard = home - 1; shard < shards_; shard += workers_) {
                    const auto given_up = held.given_up_until.find(shard);
                    if (given_up != held.given_up_until.end() && now() < given_up->second) continue;
                    shards.push_back(shard);
                    keys.push_back(fmt::format("lease:{}", shard));
                }
            }
            const auto tokens = redis.hold_leases(keys, fmt::format("worker-{}", number), lease_);
            // Without an answer, the worker cannot know which leases it has, and uses none.
            held.by_stream.clear();
            for (std::size_t i = 0; tokens.arrived() && i < shards.size(); ++i)
                if (const std::int64_t token = tokens.value()[i]; token != 0)
                    held.by_stream[stream_of(shards[i])] = {shards[i], token};
            // Short sleeps let a trial end as soon as all updates are written.
            for (Duration slept{}; slept < lease_ / 3; slept += 1s) sleep_for(1s);
        }
    }

    /// Registers the lease's fencing token. The database then rejects every lower token for this
    /// shard.
    static Result announce(DatabaseClient& database, const Lease& lease, const Entry& head) {
        auto answer =
            database.query("INSERT INTO fences VALUES ($1, $2, $3) ON CONFLICT DO NOTHING",
                           {lease.shard, lease.token, head.about()});
        if (!succeeded(answer)) return Result::failed;
        if (answer->affected == 1) return Result::done;
        answer = database.query(
            "UPDATE fences SET token = $2, since = $3 WHERE shard = $1 AND token <= $2",
            {lease.shard, lease.token, head.about()});
        if (!succeeded(answer)) return Result::failed;
        // The old owner could write until this moment, so read the stream's first entry again.
        return answer->affected == 1 ? Result::read_again : Result::fenced_off;
    }

    /// Works on an update and writes it. The database checks the lease's token, if there is one.
    Result handle(DatabaseClient& database, const Entry& entry, const Lease* lease) {
        if (!work_on(id_of(entry))) return Result::failed;
        const std::string user(entry["user"]);
        const std::int64_t version = std::stoll(std::string(entry["version"]));
        // The simulated database has no upsert, so a DELETE and an INSERT replace the row.
        const bool is_replaced =
            succeeded(database.query("BEGIN")) &&
            succeeded(
                checks_version_
                    ? database.query("DELETE FROM profiles WHERE user_id = $1 AND version < $2",
                                     {user, version})
                    : database.query("DELETE FROM profiles WHERE user_id = $1", {user})) &&
            succeeded(database.query(
                checks_version_ ? "INSERT INTO profiles VALUES ($1, $2, $3) ON CONFLICT DO NOTHING"
                                : "INSERT INTO profiles VALUES ($1, $2, $3)",
                {user, entry.about(), version}));
        Result result = is_replaced ? Result::done : Result::failed;
        if (is_replaced && lease != nullptr) {
            // The row lock makes a new owner wait until this transaction has ended.
            const auto fence = database.query(
                "SELECT token FROM fences WHERE shard = $1 AND token = $2 FOR UPDATE",
                {lease->shard, lease->token});
            if (!succeeded(fence))
                result = Result::failed;
            else if (fence->affected == 0)
                result = Result::fenced_off;
        }
        if (result == Result::done)
            return succeeded(database.query("COMMIT")) ? Result::done : Result::failed;
        database.query("ROLLBACK");
        return result;
    }

    bool work_on(MessageId update) {
        if (working_ > 0) in_parallel_.add();
        ++working_;
        // A scope guard decrements the counter, because a simulated crash unwinds the stack.
        const std::unique_ptr<int, void (*)(int*)> leave(&working_, [](int* count) { --*count; });
        const bool is_slow = first_work_time_.longest() > 0s && name_of(update) == "update-1";
        return work_or_fail(update, is_slow ? first_work_time_ : work_time_);
    }

    MessageId id_of(const Entry& entry) const {
        return message_named(entry.about()).value_or(MessageId::none);
    }

    /// Describes a profile whose version has decreased since the last call, if there is one. It
    /// reads the committed rows, not what a worker believes it has written.
    std::optional<std::string> profile_that_went_back() {
        std::optional<std::string> found;
        for (const auto& row : database_.committed("profiles").rows) {
            const std::string user(row[0].text());
            const Profile current{std::string(row[1].text()), row[2].integer()};
            const Profile before = std::exchange(profiles_[user], current);
            if (current.version < before.version)
                found = fmt::format("overwrites the newer {} in the profile of {}", before.update,
                                    user);
        }
        return found;
    }

    static About length_of(std::string_view says, std::int64_t least) {
        return {.says = says, .least = least, .timer = About::Timer::no};
    }

    const bool is_sharded_ =
        setting("routing", "shards", {"shards", "group"},
                {.says = "a leased stream for each shard, or one stream with a consumer group",
                 .mistakes = {"group"}}) == "shards";
    const int shards_ = setting("shards", 256, {.says = "how many shards there are", .most = 4096});
    const int workers_ = setting("workers", 2, {.says = "how many workers there are", .most = 64});
    const bool is_fenced_ =
        setting("fencing", "true", {"true", "false"},
                {.says = "whether the database checks the token of the shard's lease",
                 .mistakes = {"false"},
                 .without = "false"}) == "true";
    const bool checks_version_ =
        setting("version_check", "false", {"true", "false"},
                {.says = "whether a write must also have a higher version than the profile"}) ==
        "true";
    const Duration lease_ =
        setting("lease", 15s,
                {.says = "how long a lease lasts without renewal; in a group, the min-idle-time",
                 .least = Duration{3s}.count(),
                 .most = Duration{1h}.count(),
                 .timer = About::Timer::threshold});
    const Distribution work_time_ = setting(
        "work_time", sim::fixed(100ms), length_of("how long the work on an update takes", 1000));
    const Distribution first_work_time_ =
        setting("first_work_time", sim::fixed(0s),
                length_of("how long update-1 takes; 0 means work_time", 0));
    const Duration deadline_ = setting("deadline", 5min,
                                       {.says = "the limit of the promise written_in_time",
                                        .least = 1000,
                                        .timer = About::Timer::no,
                                        .role = About::Role::limit_of_promise});

    const Group group_{.stream = "updates"};
    Redis redis_{*this, Redis::Commands::all};
    Database database_{
        *this,
        "CREATE TABLE profiles (user_id text PRIMARY KEY, last_update text, version bigint);"
        "CREATE TABLE fences (shard bigint PRIMARY KEY, token bigint, since text)"};
    /// The version that the gateway has given each update. The map survives the gateway's crashes,
    /// as a file would.
    std::map<MessageId, std::size_t> versions_;

    // Only the promises and the counters read these two. They do not affect what any actor does.
    std::map<std::string, Profile> profiles_;
    int working_ = 0;
    Counter in_parallel_ =
        rare_path("in_parallel", "a worker starts on an update while another worker is at work");
    Counter fenced_off_ = rare_path("fenced_off", "the database refuses an old owner's token");
};

}  // namespace

const scenarios::SystemKind& kind() { return own::kind_of<Shards>(); }

}  // namespace redeliver::shards

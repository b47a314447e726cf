// Implements a pipeline's queues as Redis streams.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <map>
#include <optional>
#include <utility>

#include "scenarios/own/redis.h"
#include "scenarios/pipeline/pooled_publisher.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;

std::int64_t milliseconds_at(sim::WallTime time) { return (time - sim::wall_start) / 1ms; }

/// The sorted set in which delayed messages wait, until a consumer moves them to the stream.
std::string delayed_set(const Queue& queue) { return queue.name + ":delayed"; }

Fields fields_of(std::string message, std::string body) {
    Fields fields = {{"message", std::move(message)}};
    if (!body.empty()) fields.emplace_back("body", std::move(body));
    return fields;
}

/// Redis has no nack. A nacked message stays pending until a handler claims it after the timeout.
class OnRedis final : public Transport {
public:
    OnRedis(System& system, const Design& design, Redis& redis)
        : system_(system), design_(design), redis_(redis) {
        if (std::ranges::any_of(design.queues,
                                [](const Queue& each) { return !each.delays.empty(); }))
            system.world().operation("EVAL move");
    }

    std::unique_ptr<Publisher> publisher() override {
        return std::make_unique<PooledPublisher<RedisClient>>(
            design_, [this](const Queue&) { return redis_.client(); },
            [this](RedisClient& client, const Outgoing& sent) {
                const Queue& queue = design_.queues[sent.queue];
                const std::string name = system_.name_of(sent.message);
                if (sent.after == 0s)
                    return add(client, queue.name, {"", fields_of(name, sent.body)},
                               queue.is_final);
                // A sorted set's members are unique, so add a number to keep two copies of a
                // message apart.
                const auto added = client.zadd(delayed_set(queue),
                                               fmt::format("{}:{}:{}", name, ++delayed_, sent.body),
                                               milliseconds_at(System::now() + sent.after) + 1);
                return added.arrived() && added.value();
            });
    }
    std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string& name) override {
        return std::make_unique<Member>(*this, handler, name);
    }

private:
    static bool add(RedisClient& client, const std::string& stream, const Entry& entry,
                    bool is_dead) {
        if (is_dead) {
            const auto added = client.dead_letter(stream, entry);
            return added.arrived() && added.value();
        }
        const auto id = client.add(stream, entry.fields);
        return id.arrived() && !id->empty();
    }

    class Member final : public Consumer {
    public:
        Member(OnRedis& broker, const Handler& handler, std::string name)
            : broker_(broker),
              queue_(broker.design_.queues[handler.queue]),
              group_{queue_.name, handler.group},
              name_(std::move(name)),
              count_(static_cast<int>(handler.batch)),
              extends_(handler.extends_every > 0s) {
            while (!client_.create(group_).arrived()) System::sleep_for(1s);
        }

        void fetch(std::vector<Item>& batch) override {
            entries_.clear();
            if (!queue_.delays.empty()) move_due_messages();
            auto found = client_.claim(group_, name_, queue_.timeout, count_);
            const bool is_claimed = found.arrived() && !found->empty();
            if (found.arrived() && !is_claimed) found = client_.read(group_, name_, count_);
            if (!found.arrived()) return System::sleep_for(1s);
            // Recreate the group after an empty read. A failover can lose the group, and the client
            // does not report the NOGROUP error.
            if (found->empty()) client_.create(group_);
            for (Entry& entry : found.value()) {
                if (entry.fields.empty() || (is_claimed && is_used_up(entry))) continue;
                batch.push_back(
                    item_in(broker_.system_.message_named(entry.about()).value(), entry["body"]));
                entries_.push_back(std::move(entry));
            }
        }
        std::string body(std::size_t position) const override {
            return std::string(entries_[position]["body"]);
        }
        void ack(std::span<const std::size_t> positions) override {
            for (const std::size_t each : positions) client_.acknowledge(group_, entries_[each]);
        }
        void nack(std::size_t) override {}
        std::uint32_t attempt(std::size_t position) override {
            const std::string& id = entries_[position].id;
            if (extends_) return 1 + broker_.claims_[group_.name + ' ' + id];
            // The replies of XREADGROUP and XAUTOCLAIM lack the delivery count, so ask XPENDING.
            const auto pending = client_.pending(group_, 0s, std::numeric_limits<int>::max());
            if (!pending.arrived()) return 0;
            const auto found = std::ranges::find(pending.value(), id, &PendingEntry::id);
            return found == pending->end() ? 0 : static_cast<std::uint32_t>(found->deliveries);
        }
        void extend(std::size_t position) override {
            if (!extender_) extender_.emplace(broker_.redis_.client());
            extender_->claim_entry(group_, name_, std::string(entries_[position].id), 0s);
        }

    private:
        void move_due_messages() {
            constexpr int most_at_once = 100;
            const std::string set = delayed_set(queue_);
            const auto due =
                client_.zrange_by_score(set, milliseconds_at(System::now()), most_at_once);
            if (!due.arrived()) return;
            for (const auto& [member, score] : due.value())
                client_.zmove(set, member, queue_.name,
                              fields_of(member.substr(0, member.find(':')),
                                        member.substr(member.find(':', member.find(':') + 1) + 1)));
        }

        /// Counts a claim of the entry. If the entry has used up its attempts, dead-letters it and
        /// returns true.
        bool is_used_up(const Entry& entry) {
            const std::uint32_t claims = ++broker_.claims_[group_.name + ' ' + entry.id];
            if (queue_.attempts == 0 || claims < queue_.attempts) return false;
            const bool is_dead = gives_up(broker_.design_, queue_);
            if (is_dead)
                broker_.dead_letter_owners.emplace(
                    broker_.system_.message_named(entry.about()).value(), group_.name);
            if (add(client_, queue_.dead, entry, is_dead)) client_.acknowledge(group_, entry);
            return true;
        }

        OnRedis& broker_;
        const Queue& queue_;
        Group group_;
        std::string name_;
        int count_;
        bool extends_;
        RedisClient client_ = broker_.redis_.client();
        std::optional<RedisClient> extender_;
        std::vector<Entry> entries_;
    };

    System& system_;
    const Design& design_;
    Redis& redis_;
    /// How often each entry was claimed, by group and entry id. Unlike XPENDING's delivery count,
    /// this leaves out the claims that only extend a lease.
    std::map<std::string, std::uint32_t> claims_;
    std::uint64_t delayed_ = 0;
};

}  // namespace

std::unique_ptr<Transport> make_redis_transport(System& system, const Design& design,
                                                Redis& redis) {
    return std::make_unique<OnRedis>(system, design, redis);
}

}  // namespace redeliver::pipeline

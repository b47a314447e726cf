// The threads of a broker: its session with the controller, its fetchers, and periodic tasks.

#include <algorithm>
#include <utility>

#include "model/kafka/part/broker.h"
#include "model/kafka/part/controller_node.h"
#include "model/kafka/part/coordinator.h"

namespace redeliver::model::kafka {

namespace {

using namespace std::chrono_literals;

constexpr Duration controller_timeout = 4500ms;
constexpr Duration controller_backoff = 500ms;
constexpr Duration replica_socket_timeout = 30s;
constexpr Duration replica_fetch_backoff = 1s;
/// Short, because a follower and its new leader learn of an election at nearly the same time.
constexpr Duration partition_error_backoff = 100ms;
constexpr Duration checkpoint_interval = 5s;
/// Linux writes dirty pages back after this time.
constexpr Duration writeback_interval = 30s;
constexpr Duration retention_check_interval = 5min;

}  // namespace

void Broker::boot(sim::World& world) {
    // On the first boot the broker is already registered, so that a trial starts with a running
    // cluster. After a crash, `epoch_` is -1 and the broker must register again.
    if (epoch_ != -1) apply(cluster_.controller().view());
    for (const auto task :
         {&Broker::keep_session, &Broker::send_isr_changes, &Broker::run_periodic_tasks})
        world.spawn(node_, [this, task](sim::Process& self) {
            self.set_background(true);
            (this->*task)(self);
        });
}

void Broker::keep_session(sim::Process& self) {
    const sim::ConnectionId connection =
        self.world().network().connect(node_, cluster_.controller().node());
    const auto call = [&](Request request) {
        Reply reply = await_reply(
            self, cluster_.send(self, connection, std::move(request), controller_timeout));
        if (reply.error != Error::none) self.sleep_for(controller_backoff);
        return reply;
    };
    // The controller refuses a new incarnation until the session of the old one has ended.
    const std::uint64_t incarnation =
        std::uint64_t{self.incarnation()} << 32U | static_cast<std::uint32_t>(id_);
    while (epoch_ == -1)
        if (const Reply reply = call(BrokerRegistrationRequest{id_, incarnation});
            reply.error == Error::none)
            epoch_ = std::get<std::int64_t>(reply.body);
    while (true) {
        const Reply reply = call(BrokerHeartbeatRequest{id_, epoch_, view_});
        if (reply.error == Error::none && std::get<View>(reply.body) != view_)
            apply(std::get<View>(reply.body));
    }
}

void Broker::apply(View view) {
    view_ = std::move(view);
    cluster_.note_change();
    const std::vector<Topic>& topics = view_->metadata.topics;
    replicas_.resize(topics.size());
    for (TopicId topic = 0; topic < topics.size(); ++topic) {
        replicas_[topic].resize(topics[topic].partitions.size());
        for (std::size_t number = 0; number < replicas_[topic].size(); ++number) {
            const PartitionState& state = topics[topic].partitions[number];
            if (std::ranges::count(state.replicas, id_) == 0) continue;
            std::unique_ptr<Replica>& replica = replicas_[topic][number];
            if (replica == nullptr)
                replica =
                    std::make_unique<Replica>(id_, cluster_.options().broker, topics[topic].config);
            replica->apply(state, view_->metadata, cluster_.world().now());
            follow_up({topic, static_cast<std::int32_t>(number)}, *replica);
            if (state.leader == id_ || state.leader == no_broker ||
                !fetchers_.try_emplace(state.leader).second)
                continue;
            cluster_.world().spawn(node_, [this, leader = state.leader](sim::Process& self) {
                copy_from(self, leader);
            });
        }
    }
    for (auto& [leader, fetcher] : fetchers_) {
        fetcher.has_work.notify();
        *fetcher.is_outdated = true;
        cluster_.broker(leader).note_outdated_fetch();
    }
    cluster_.coordinator().view_applied(id_, *view_);
    complete_waiting();
}

void Broker::copy_from(sim::Process& self, BrokerId leader) {
    self.set_background(true);
    Fetcher& fetcher = fetchers_.at(leader);
    const sim::ConnectionId connection =
        self.world().network().connect(node_, cluster_.broker(leader).node());
    ReplicaFetchRequest request{.is_outdated = fetcher.is_outdated};
    while (true) {
        request.entries.clear();
        for_each_replica([&](TopicPartition partition, const Replica& replica) {
            if (replica.state().leader == leader)
                request.entries.push_back(
                    {partition, replica.next_fetch(epoch_), replica.log().high_watermark()});
        });
        if (request.entries.empty() || stalls_ > 0) {
            fetcher.has_work.wait(self);
            continue;
        }
        *fetcher.is_outdated = false;
        const Reply reply =
            await_reply(self, cluster_.send(self, connection, request, replica_socket_timeout));
        if (reply.error != Error::none) {
            fetcher.has_work.wait(self, self.now() + replica_fetch_backoff);
            continue;
        }
        if (stalls_ > 0) continue;

        const auto& results = std::get<std::vector<FetchResult>>(reply.body);
        Instant resume_at = self.now();
        for (std::size_t i = 0; i < results.size(); ++i) {
            const auto& [partition, fetch, high_watermark] = request.entries[i];
            Replica& replica = *find(partition);
            const Offset flushed = replica.log().flushed_offset();
            replica.fetched(fetch, results[i]);
            if (replica.log().flushed_offset() > flushed) resume_at = flush_done();
            if (results[i].error != Error::none)
                resume_at = std::max(resume_at, self.now() + partition_error_backoff);
            if (replica.log().end_offset() != fetch.offset ||
                replica.log().high_watermark() != high_watermark)
                cluster_.note_change();
            follow_up(partition, replica);
        }
        if (resume_at > self.now()) self.sleep_until(resume_at);
    }
}

void Broker::send_isr_changes(sim::Process& self) {
    const sim::ConnectionId connection =
        self.world().network().connect(node_, cluster_.controller().node());
    while (true) {
        AlterPartitionRequest request{.broker = id_, .broker_epoch = epoch_};
        for_each_replica([&](TopicPartition partition, const Replica& replica) {
            if (const IsrChange* const change = replica.pending_isr_change())
                request.entries.push_back({partition, *change});
        });
        if (request.entries.empty()) {
            isr_change_pending_.wait(self);
            continue;
        }
        const Reply reply =
            await_reply(self, cluster_.send(self, connection, request, controller_timeout));
        bool has_failed = reply.error != Error::none;
        for (std::size_t i = 0; i < request.entries.size() && reply.error == Error::none; ++i) {
            const auto& [partition, change] = request.entries[i];
            const IsrAnswer& answer = std::get<std::vector<IsrAnswer>>(reply.body)[i];
            has_failed |= answer.error != Error::none;
            find(partition)->isr_change_answered(change, answer, self.now());
            follow_up(partition, *find(partition));
        }
        complete_waiting();
        if (has_failed) self.sleep_for(controller_backoff);
    }
}

void Broker::run_periodic_tasks(sim::Process& self) {
    struct Task {
        Duration period;
        Instant due;
        bool is_due(Instant now) {
            if (now < due) return false;
            due = now + period;
            return true;
        }
    };
    const auto every = [&](Duration period) { return Task{period, self.now() + period}; };
    Task checkpoint = every(checkpoint_interval);
    Task lag_check = every(cluster_.options().broker.replica_lag_time_max / 2);
    Task writeback = every(writeback_interval);
    Task retention = every(retention_check_interval);
    while (true) {
        self.sleep_until(std::min({checkpoint.due, lag_check.due, writeback.due, retention.due}));
        const Instant now = self.now();
        const bool saves = checkpoint.is_due(now);
        const bool checks_lag = lag_check.is_due(now) && view_ != nullptr;
        const bool flushes = writeback.is_due(now);
        const bool deletes = retention.is_due(now);
        for_each_replica([&](TopicPartition partition, Replica& replica) {
            if (saves) replica.checkpoint();
            if (flushes && replica.log().flushed_offset() < replica.log().end_offset()) {
                replica.flush();
                cluster_.note_change();
            }
            if (checks_lag && replica.is_leader()) replica.check_lag(view_->metadata, now);
            if (deletes) replica.apply_retention(now);
            if (checks_lag || deletes) follow_up(partition, replica);
        });
    }
}

}  // namespace redeliver::model::kafka

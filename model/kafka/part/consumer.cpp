// What a consumer does on its caller's thread, and how it commits.

#include "model/kafka/part/consumer.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "model/kafka/part/broker.h"
#include "model/kafka/part/consumer_threads.h"
#include "model/kafka/part/message_tracker.h"

namespace redeliver::model::kafka {

namespace {

/// `default.api.timeout.ms`
constexpr Duration api_timeout = std::chrono::seconds{60};

}  // namespace

ConsumerConfig ConsumerConfig::defaults_of(Client client, std::string group) {
    using namespace std::chrono_literals;
    switch (client) {
    case Client::java: break;
    case Client::librdkafka:
        return {.group = std::move(group),
                .auto_commit = AutoCommit::in_background,
                .isolation = Isolation::read_committed,
                .max_poll_records = 1};
    case Client::sarama:
        // sarama's timer commits only offsets that the application has marked. The model treats
        // that as a manual commit.
        return {.group = std::move(group),
                .auto_commit = AutoCommit::off,
                .max_poll_records = 1,
                .max_poll_interval = 60s,
                .session_timeout = 10s,
                .metadata_max_age = 10min};
    }
    return {.group = std::move(group)};
}

std::optional<Refusal> refusal_of(const ConsumerConfig& config) {
    using namespace std::chrono_literals;
    if (config.group.empty()) return Refusal{"group.id", "a consumer needs a group"};
    if (config.max_poll_records < 1) return Refusal{"max.poll.records", "it must be at least 1"};
    if (config.session_timeout < 6s || config.session_timeout > 30min)
        return Refusal{"session.timeout.ms", "brokers allow 6s to 30m"};
    if (config.heartbeat_interval >= config.session_timeout)
        return Refusal{"heartbeat.interval.ms", "it must be less than session.timeout.ms"};
    return {};
}

std::string_view ConsumerRecord::header(std::string_view name) const {
    for (const auto& [each, value] : record->headers)
        if (each == name) return value;
    return {};
}

ConsumerThreads::ConsumerThreads(Cluster& cluster, const ConsumerConfig& config)
    : NetworkClient(cluster, config.request_timeout, config.metadata_max_age),
      config_(config),
      member_{config.group},
      last_valid_member_{config.group, "unknown", 0} {
    if (config_.client_id.empty()) config_.client_id = self().name();
}

Consumer::Consumer(Cluster& cluster, const ConsumerConfig& config) {
    if (const auto refusal = refusal_of(config))
        throw std::logic_error(refusal->setting + ": " + refusal->why);
    threads_ = std::make_shared<ConsumerThreads>(cluster, config);
}

Consumer::~Consumer() { threads_->shut_down(); }

void Consumer::subscribe(const std::vector<std::string>& topics, RebalanceListener listener) {
    ConsumerThreads* const threads = threads_.get();
    if (topics.empty() || !threads->topics_.empty())
        throw std::logic_error("call subscribe() once, with at least one topic");
    for (const std::string& topic : topics)
        threads->topics_.push_back(threads->cluster_.topic_id(topic));
    threads->listener_ = std::move(listener);
    const ConsumerConfig& config = threads->config_;
    threads->cluster_.tracker().subscribe(config.group, threads->topics_, config.protocol);
    threads->next_auto_commit_ = threads->self().now() + config.auto_commit_interval;
    threads->start();
    threads->spawn([threads](sim::Process& self) { threads->run_heartbeats(self); });
    if (config.auto_commit != AutoCommit::off)
        threads->spawn([threads](sim::Process& self) { threads->run_committer(self); });
}

std::vector<ConsumerRecord> Consumer::poll(Duration timeout) {
    ConsumerThreads& threads = *threads_;
    if (threads.topics_.empty() || threads.is_closed_)
        throw std::logic_error("poll() comes after subscribe() and before close()");
    sim::Process& self = threads.self();
    const Instant deadline = self.now() + timeout;
    threads.is_polling_ = true;
    std::vector<ConsumerRecord> records;
    while (true) {
        threads.take_part_in_rebalance();
        Instant wake_at = deadline;
        if (threads.config_.auto_commit == AutoCommit::in_poll) {
            if (self.now() >= threads.next_auto_commit_) {
                threads.next_auto_commit_ = self.now() + threads.config_.auto_commit_interval;
                threads.async_commit_ = threads.uncommitted();
                threads.commit_has_work_.notify();
            }
            wake_at = std::min(wake_at, threads.next_auto_commit_);
        }
        if (threads.lacks_positions_) threads.find_positions(deadline);
        if (threads.lacks_positions_)
            wake_at = std::min(wake_at, self.now() + ConsumerThreads::backoff(4));
        // The calls above block, so the group may have moved on meanwhile.
        if (threads.has_rebalance_work()) continue;
        records = threads.take_records();
        if (!records.empty() || self.now() >= deadline) break;
        threads.poll_has_work_.wait(self, wake_at);
    }
    threads.is_polling_ = false;
    threads.last_poll_ = self.now();
    return records;
}

void ConsumerThreads::find_positions(Instant deadline) {
    OffsetFetchRequest request{config_.group, {}};
    for (const auto& [partition, owned] : assigned_)
        if (owned.position == no_offset && !owned.reset) request.partitions.push_back(partition);
    if (!request.partitions.empty()) {
        const Reply reply = ask_coordinator(request, deadline);
        if (reply.error != Error::none) return;
        for (const PartitionOffset& each : std::get<std::vector<PartitionOffset>>(reply.body)) {
            OwnedPartition& owned = assigned_.at(each.partition);
            owned.position = owned.committed = each.offset;
            if (each.offset == no_offset) owned.reset = config_.auto_offset_reset;
        }
    }

    std::map<BrokerId, ListOffsetsRequest> lists;
    for (const auto& [partition, owned] : assigned_)
        if (owned.reset)
            if (const BrokerId leader = leader_of(partition); leader != no_broker)
                lists[leader].entries.push_back({partition, *owned.reset});
    for (auto& [leader, list] : lists) {
        list.isolation = config_.isolation;
        const Reply reply = await_reply(self(), send(leader, list));
        const auto* const offsets = std::get_if<std::vector<PartitionOffset>>(&reply.body);
        if (offsets == nullptr || offsets->size() < list.entries.size()) refresh_metadata();
        if (offsets == nullptr) continue;
        for (const PartitionOffset& each : *offsets) {
            OwnedPartition& owned = assigned_.at(each.partition);
            owned.position = each.offset;
            if (std::exchange(owned.reset, {}) == OffsetReset::latest)
                cluster_.tracker().position_reset(node_, config_.group, each);
            else if (owned.committed == no_offset)
                owned.committed = each.offset;  // No need to commit the start of the log.
        }
    }
    lacks_positions_ = std::ranges::any_of(
        assigned_, [](const auto& each) { return each.second.position == no_offset; });
    restart_fetches();
}

std::vector<ConsumerRecord> ConsumerThreads::take_records() {
    std::vector<ConsumerRecord> records;
    const auto has_room = [&] { return std::ssize(records) < config_.max_poll_records; };
    MessageTracker& tracker = cluster_.tracker();
    const sim::StepNumber cause = cluster_.world().cause();
    for (auto next = buffered_.begin(); next != buffered_.end() && has_room();) {
        const TopicPartition partition = *next;
        OwnedPartition& owned = assigned_.at(partition);
        const std::string_view topic = cluster_.options().topics[partition.topic].name;
        const bool settles = tracker.settles(config_.group, partition.topic);
        while (!owned.is_paused && !owned.buffer.empty() && has_room()) {
            const RecordBatch& batch = owned.buffer.front();
            const sim::NodeId broker = cluster_.broker(owned.fetched_from).node();
            owned.position = std::max(owned.position, batch.base_offset);
            if (batch.records == nullptr) owned.position = batch.end_offset();
            for (; owned.position < batch.end_offset() && has_room(); ++owned.position) {
                const Record& record =
                    (*batch.records)[static_cast<std::size_t>(owned.position - batch.base_offset)];
                records.push_back({topic, partition, owned.position, {batch.records, &record}});
                cluster_.world().set_cause(cause);
                if (settles)
                    tracker.record<Delivered>(node_, partition, owned.position, record.message,
                                              broker);
                else
                    tracker.record<Polled>(node_, partition, owned.position, record.message,
                                           broker);
            }
            cluster_.note_use(partition);
            owned.last_epoch = batch.leader_epoch;
            if (owned.position == batch.end_offset()) owned.buffer.pop_front();
        }
        if (!owned.buffer.empty()) {
            ++next;
            continue;
        }
        next = buffered_.erase(next);
        fetch_has_work_.notify();
    }
    return records;
}

std::vector<TopicPartition> ConsumerThreads::assignment() const {
    std::vector<TopicPartition> partitions;
    partitions.reserve(assigned_.size());
    for (const auto& [partition, owned] : assigned_) partitions.push_back(partition);
    return partitions;
}

std::vector<PartitionOffset> ConsumerThreads::uncommitted() const {
    std::vector<PartitionOffset> offsets;
    for (const auto& [partition, owned] : assigned_)
        if (owned.position != no_offset && owned.position != owned.committed)
            offsets.push_back({partition, owned.position});
    return offsets;
}

Error ConsumerThreads::commit(const std::vector<PartitionOffset>& offsets, Instant deadline) {
    if (offsets.empty()) return Error::none;
    const sim::Subject about = cluster_.tracker().message_before(offsets.front());
    Error error = Error::none;
    for (std::uint32_t failures = 0;; ++failures) {
        const GroupMember member = member_;
        // Fail locally without a member id: the coordinator would treat the commit as one from an
        // admin tool.
        error = member.member_id.empty() || has_lost_partitions_
                    ? Error::unknown_member_id
                    : ask_coordinator(OffsetCommitRequest{member, offsets}, deadline, about).error;
        const bool has_new_epoch =
            error == Error::stale_member_epoch && member_.generation != member.generation;
        if ((!is_retriable(error) && !has_new_epoch) || self().now() >= deadline || is_closed_)
            break;
        self().sleep_for(backoff(failures));
    }
    if (error != Error::none) {
        cluster_.host().reach(RarePath::commit_refused);
        cluster_.tracker().record<CommitRefused>(node_, offsets.front().partition,
                                                 offsets.front().offset, about, sim::NodeId::none,
                                                 cluster_.world().intern(name_of(error)));
        return error;
    }
    for (const PartitionOffset& each : offsets)
        if (const auto owned = assigned_.find(each.partition); owned != assigned_.end())
            owned->second.committed = each.offset;
    return Error::none;
}

void ConsumerThreads::run_committer(sim::Process& self) {
    while (!is_closed_) {
        if (config_.auto_commit == AutoCommit::in_background) {
            commit_has_work_.wait(self, self.now() + config_.auto_commit_interval);
            if (is_closed_) return;
            async_commit_ = uncommitted();
        } else if (async_commit_.empty()) {
            commit_has_work_.wait(self);
        }
        commit(std::exchange(async_commit_, {}), self.now() + backoff(4));
    }
}

void ConsumerThreads::revoke(const std::vector<TopicPartition>& partitions) {
    if (partitions.empty()) return;
    if (config_.auto_commit != AutoCommit::off) commit(uncommitted(), self().now() + api_timeout);
    if (listener_.on_revoked) listener_.on_revoked(partitions);
    cluster_.host().reach(RarePath::rebalanced);
    cluster_.record<Revoked>(node_, config_.group, cluster_.names_of(partitions));
    drop(partitions);
}

void ConsumerThreads::drop(const std::vector<TopicPartition>& partitions) {
    for (const TopicPartition partition : partitions) {
        assigned_.erase(partition);
        std::erase(buffered_, partition);
    }
    fetch_has_work_.notify();
}

void ConsumerThreads::move_to(TopicPartition partition, Offset position,
                              std::optional<OffsetReset> reset) {
    const auto found = assigned_.find(partition);
    if (found == assigned_.end()) return;
    OwnedPartition& owned = found->second;
    owned.position = position;
    owned.last_epoch = no_epoch;
    owned.reset = reset;
    owned.buffer.clear();
    std::erase(buffered_, partition);
    lacks_positions_ |= position == no_offset;
    restart_fetches();
}

Error Consumer::commit() { return commit(threads_->uncommitted()); }

Error Consumer::commit(const std::vector<PartitionOffset>& offsets) {
    return threads_->commit(offsets, threads_->self().now() + api_timeout);
}

std::vector<TopicPartition> Consumer::assignment() const { return threads_->assignment(); }

std::vector<PartitionOffset> Consumer::uncommitted() const { return threads_->uncommitted(); }

GroupMember Consumer::group_metadata() const { return threads_->last_valid_member_; }

void Consumer::pause(TopicPartition partition) {
    const auto found = threads_->assigned_.find(partition);
    if (found == threads_->assigned_.end()) return;
    found->second.is_paused = true;
    threads_->fetch_has_work_.notify();
}

void Consumer::resume(TopicPartition partition) {
    const auto found = threads_->assigned_.find(partition);
    if (found != threads_->assigned_.end() && std::exchange(found->second.is_paused, false))
        threads_->restart_fetches();
}

void Consumer::seek(TopicPartition partition, Offset offset) {
    if (offset < 0) throw std::logic_error("seek() needs an offset from 0 on");
    threads_->move_to(partition, offset, {});
}

void Consumer::seek_to_beginning(TopicPartition partition) {
    threads_->move_to(partition, no_offset, OffsetReset::earliest);
}

void Consumer::seek_to_committed(TopicPartition partition) {
    threads_->move_to(partition, no_offset, {});
}

void Consumer::close() {
    ConsumerThreads& threads = *threads_;
    if (threads.is_closed_) return;
    if (!threads.has_lost_partitions_) threads.revoke(threads.assignment());
    threads.leave_group();
    threads.shut_down();
    if (!threads.topics_.empty()) threads.cluster_.tracker().unsubscribe(threads.config_.group);
}

}  // namespace redeliver::model::kafka

// How a consumer joins its group and stays in it.

#include <algorithm>
#include <cstring>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "model/kafka/core/assignors.h"
#include "model/kafka/part/consumer_threads.h"
#include "sim/words.h"

namespace redeliver::model::kafka {

namespace {

/// In an encoded subscription, this partition number means "subscribed to the topic".
constexpr std::int32_t whole_topic = -1;

std::vector<TopicPartition> without(const std::vector<TopicPartition>& all,
                                    const std::vector<TopicPartition>& others) {
    std::vector<TopicPartition> rest;
    std::ranges::set_difference(all, others, std::back_inserter(rest));
    return rest;
}

}  // namespace

std::string encode_partitions(const std::vector<TopicPartition>& partitions) {
    std::string bytes(partitions.size() * sizeof(TopicPartition), '\0');
    if (!bytes.empty()) std::memcpy(bytes.data(), partitions.data(), bytes.size());
    return bytes;
}

std::vector<TopicPartition> decode_partitions(std::string_view bytes) {
    std::vector<TopicPartition> partitions(bytes.size() / sizeof(TopicPartition));
    if (!bytes.empty())
        std::memcpy(static_cast<void*>(partitions.data()), bytes.data(), bytes.size());
    return partitions;
}

std::string_view client_of_member(std::string_view member_id) {
    return member_id.substr(0, member_id.rfind('-'));
}

bool ConsumerThreads::has_rebalance_work() const {
    return has_lost_partitions_ || new_assignment_ ||
           (must_rejoin_ && membership_ != Membership::joining);
}

void ConsumerThreads::take_part_in_rebalance() {
    while (has_rebalance_work()) {
        if (has_lost_partitions_) {
            const std::vector<TopicPartition> lost = assignment();
            if (!lost.empty()) {
                cluster_.record<AssignmentLost>(node_, config_.group, cluster_.names_of(lost));
                if (listener_.on_lost) listener_.on_lost(lost);
            }
            drop(lost);
            has_lost_partitions_ = false;
        } else if (new_assignment_) {
            apply_assignment(*std::exchange(new_assignment_, {}));
        } else {
            if (config_.protocol == GroupProtocol::eager) revoke(assignment());
            if (has_lost_partitions_) continue;
            must_rejoin_ = false;
            membership_ = Membership::joining;
            heartbeat_has_work_.notify();
        }
    }
}

void ConsumerThreads::apply_assignment(const std::vector<TopicPartition>& partitions) {
    if (config_.protocol != GroupProtocol::consumer) last_valid_member_ = member_;
    const std::vector<TopicPartition> revoked = without(assignment(), partitions);
    const std::vector<TopicPartition> added = without(partitions, assignment());
    revoke(revoked);
    if (has_lost_partitions_) return;
    for (const TopicPartition partition : added) assigned_[partition];
    if (!added.empty()) {
        lacks_positions_ = true;
        cluster_.record<Assigned>(node_, config_.group, cluster_.names_of(added));
        if (listener_.on_assigned) listener_.on_assigned(added);
    }
    if (config_.protocol != GroupProtocol::consumer) {
        // A second rebalance gives the revoked partitions to their new owners.
        must_rejoin_ |= !revoked.empty();
    } else if (!revoked.empty() || !added.empty()) {
        must_report_assignment_ = true;
        heartbeat_has_work_.notify();
    }
}

void ConsumerThreads::run_heartbeats(sim::Process& self) {
    const bool is_classic = config_.protocol != GroupProtocol::consumer;
    Instant due{};
    while (!is_closed_) {
        const Instant poll_deadline =
            (is_polling_ ? self.now() : last_poll_) + config_.max_poll_interval;
        if (membership_ == Membership::outside) {
            heartbeat_has_work_.wait(self);
        } else if (membership_ == Membership::joining && is_classic) {
            join_classic_group();
            due = self.now() + config_.heartbeat_interval;
        } else if (self.now() >= poll_deadline) {
            cluster_.host().reach(RarePath::member_expelled);
            cluster_.record<MemberRemoved>(node_, config_.group,
                                           "it has not polled for max.poll.interval.ms, " +
                                               sim::length(config_.max_poll_interval));
            leave_group();
        } else if (self.now() < due && membership_ == Membership::member &&
                   !must_report_assignment_) {
            heartbeat_has_work_.wait(self, std::min(due, poll_deadline));
        } else {
            const Duration interval =
                is_classic ? send_classic_heartbeat() : send_consumer_heartbeat();
            due = self.now() + interval;
        }
    }
}

std::vector<std::int32_t> ConsumerThreads::partition_counts() const {
    std::vector<std::int32_t> counts;
    for (const Topic& topic : view()->metadata.topics)
        counts.push_back(static_cast<std::int32_t>(topic.partitions.size()));
    return counts;
}

std::vector<SyncGroup::Assignment> ConsumerThreads::assign(const JoinAnswer& joined) {
    std::vector<Subscription> subscriptions;
    for (const JoinAnswer::Member& member : joined.members) {
        Subscription& subscription = subscriptions.emplace_back(Subscription{member.id, {}, {}});
        for (const TopicPartition each : decode_partitions(member.metadata)) {
            if (each.partition == whole_topic)
                subscription.topics.push_back(each.topic);
            else
                subscription.owned.push_back(each);
        }
    }
    counts_when_assigned_ = partition_counts();
    const Assignment shares = config_.protocol == GroupProtocol::eager
                                  ? assign_range(subscriptions, counts_when_assigned_)
                                  : assign_cooperative_sticky(subscriptions, counts_when_assigned_);
    std::vector<SyncGroup::Assignment> assignments;
    assignments.reserve(shares.size());
    for (std::size_t i = 0; i < shares.size(); ++i)
        assignments.push_back({subscriptions[i].member_id, encode_partitions(shares[i])});
    return assignments;
}

void ConsumerThreads::join_classic_group() {
    std::vector<TopicPartition> subscription = assignment();
    for (const TopicId topic : topics_) subscription.push_back({topic, whole_topic});
    const char* const assignor =
        config_.protocol == GroupProtocol::eager ? "range" : "cooperative-sticky";
    const Instant deadline = Instant::max();
    counts_when_assigned_.clear();
    cluster_.note_wait(config_.request_timeout + config_.max_poll_interval);
    Reply reply =
        ask_coordinator(JoinGroup{.group = config_.group,
                                  .member_id = member_.member_id,
                                  .client_id = config_.client_id,
                                  .session_timeout = config_.session_timeout,
                                  .rebalance_timeout = config_.max_poll_interval,
                                  .protocols = {{assignor, encode_partitions(subscription)}}},
                        deadline, sim::Subject::none, config_.max_poll_interval);
    if (reply.error == Error::none) {
        const JoinAnswer joined = std::get<JoinAnswer>(std::move(reply.body));
        member_.member_id = joined.member_id;
        member_.generation = joined.generation;
        SyncGroup sync{member_};
        if (joined.leader == joined.member_id) sync.assignments = assign(joined);
        reply = ask_coordinator(std::move(sync), deadline);
    }
    if (membership_ != Membership::joining) return;  // The consumer was closed meanwhile.
    if (reply.error == Error::none) {
        membership_ = Membership::member;
        new_assignment_ = decode_partitions(std::get<SyncAnswer>(reply.body).assignment);
        poll_has_work_.notify();
        return;
    }
    if (reply.error == Error::inconsistent_group_protocol)
        throw std::logic_error("the members of the group " + config_.group +
                               " must all have the same GroupProtocol");
    handle_group_error(reply.error);
    self().sleep_for(backoff(1));
}

Duration ConsumerThreads::send_classic_heartbeat() {
    const GroupMember member = member_;
    const Error error =
        ask_coordinator(HeartbeatRequest{member}, self().now() + config_.heartbeat_interval).error;
    if (error == Error::rebalance_in_progress) {
        must_rejoin_ |= membership_ == Membership::member;
        poll_has_work_.notify();
    } else {
        handle_group_error(error);
    }
    return is_retriable(error) ? backoff(1) : config_.heartbeat_interval;
}

Duration ConsumerThreads::send_consumer_heartbeat() {
    if (member_.member_id.empty())
        member_ = {config_.group,
                   config_.client_id + '-' + std::to_string(cluster_.next_member_number()),
                   ConsumerHeartbeat::joins};
    // The join may take long: the partitions may belong to a member that is dead or does not poll.
    if (membership_ == Membership::joining)
        cluster_.note_wait(std::max(cluster_.options().groups.consumer_session_timeout,
                                    config_.max_poll_interval));
    ConsumerHeartbeat beat{member_};
    if (std::exchange(must_report_assignment_, false) || membership_ == Membership::joining)
        beat = {member_, config_.max_poll_interval, topics_, "range", assignment()};
    const Reply reply = ask_coordinator(beat, self().now() + config_.heartbeat_interval);
    if (membership_ == Membership::outside) return {};
    if (reply.error != Error::none) {
        // If the answer was lost, this member's epoch may have changed. Send a full heartbeat next.
        must_report_assignment_ = true;
        handle_group_error(reply.error);
        self().sleep_for(backoff(1));
        return {};
    }
    const auto& answer = std::get<ConsumerHeartbeatAnswer>(reply.body);
    membership_ = Membership::member;
    member_.generation = answer.member_epoch;
    last_valid_member_ = member_;
    if (answer.assignment) {
        new_assignment_ = answer.assignment;
        poll_has_work_.notify();
    }
    return answer.heartbeat_interval;
}

void ConsumerThreads::handle_group_error(Error error) {
    if (error != Error::unknown_member_id && error != Error::illegal_generation &&
        error != Error::fenced_member_epoch)
        return;
    cluster_.host().reach(RarePath::member_expelled);
    cluster_.record<MemberRemoved>(node_, config_.group,
                                   "the coordinator answers " + std::string(name_of(error)));
    const std::string member_id = member_.member_id;
    forget_membership();
    // Keep the member id if the coordinator still knows it. With a new id, the coordinator would
    // wait for the old member.
    if (error != Error::unknown_member_id)
        member_ = {
            config_.group, member_id,
            config_.protocol == GroupProtocol::consumer ? ConsumerHeartbeat::joins : no_epoch};
}

void ConsumerThreads::forget_membership() {
    member_ = {config_.group};
    membership_ = Membership::outside;
    must_rejoin_ = has_lost_partitions_ = true;
    new_assignment_.reset();
    poll_has_work_.notify();
}

void ConsumerThreads::leave_group() {
    GroupMember member = member_;
    forget_membership();
    if (member.member_id.empty()) return;
    const Instant deadline = self().now() + config_.heartbeat_interval;
    if (config_.protocol == GroupProtocol::consumer) {
        member.generation = ConsumerHeartbeat::leaves;
        ask_coordinator(ConsumerHeartbeat{member}, deadline);
    } else {
        ask_coordinator(LeaveGroupRequest{member}, deadline);
    }
}

}  // namespace redeliver::model::kafka

#include "model/kafka/core/classic_group.h"

#include <algorithm>
#include <string_view>
#include <utility>

// The request handlers of `ClassicGroup`. Rebalances and timers are in classic_rebalance.cpp.
namespace redeliver::model::kafka {

namespace {

/// Replaces the session timeout during a member's first join, because the member cannot send
/// heartbeats before it has its id.
constexpr Duration new_member_join_timeout = std::chrono::minutes{5};

bool names_no_member(const GroupMember& sender) {
    return sender.generation < 0 && sender.member_id.empty() && !sender.instance_id;
}

}  // namespace

const JoinGroup::Protocol* ClassicGroup::Member::protocol(const std::string& name) const {
    const auto found = std::ranges::find(protocols, name, &JoinGroup::Protocol::name);
    return found == protocols.end() ? nullptr : &*found;
}

void ClassicGroup::Member::update(RequestId request, const JoinGroup& join) {
    session_timeout = join.session_timeout;
    rebalance_timeout = join.rebalance_timeout;
    protocols = join.protocols;
    waiting_join = request;
}

ClassicGroup::ClassicGroup(const GroupConfig& config)
    : initial_rebalance_delay_(config.initial_rebalance_delay) {}

void ClassicGroup::join(RequestId request, const JoinGroup& join, std::uint64_t& member_ids,
                        Context context) {
    std::erase_if(pending_, [&](const auto& each) { return each.second <= context.now; });
    if (!supports(join)) {
        context.answers.add(request, JoinAnswer{.error = Error::inconsistent_group_protocol,
                                                .member_id = join.member_id});
    } else if (pending_.erase(join.member_id) > 0) {
        add_member(request, join, join.member_id, context);
    } else if (!join.member_id.empty()) {
        rejoin(request, join, context);
    } else {
        const std::string id = join.client_id + '-' + std::to_string(++member_ids);
        const auto old = find_instance(join.instance_id);
        if (old != current_.members.end()) {
            replace_static_member(request, join, old, id, context);
        } else if (join.can_join_again && !join.instance_id) {
            pending_[id] = context.now + join.session_timeout;
            context.answers.add(request,
                                JoinAnswer{.error = Error::member_id_required, .member_id = id});
        } else {
            add_member(request, join, id, context);
        }
    }
}

void ClassicGroup::add_member(RequestId request, const JoinGroup& join, const std::string& id,
                              Context context) {
    if (current_.members.empty()) {
        current_.protocol_type = join.protocol_type;
        current_.leader = id;
    }
    if (initial_delay_) has_new_member_ = true;
    Member& member = current_.members[id] = {.instance_id = join.instance_id, .is_new = true};
    member.update(request, join);
    start_timer(member.session_deadline, context.now + new_member_join_timeout);
    rebalance(context);
}

void ClassicGroup::replace_static_member(RequestId request, const JoinGroup& join,
                                         Members::iterator old, const std::string& id,
                                         Context context) {
    const std::string old_id = old->first;
    const std::string old_leader = current_.leader;
    Member& member = current_.members[id] = std::move(old->second);
    current_.members.erase(old);
    if (old_leader == old_id) current_.leader = id;

    if (member.waiting_join)
        context.answers.add(*member.waiting_join,
                            JoinAnswer{.error = Error::fenced_instance_id, .member_id = old_id});
    if (const auto waiting = std::exchange(member.waiting_sync, std::nullopt))
        context.answers.add(*waiting, SyncAnswer{.error = Error::fenced_instance_id});
    // Real Kafka keeps waiting for a SyncGroup from the old id, and rebalances when that times out.
    if (std::exchange(member.owes_sync, false)) has_lost_sync_ = true;
    member.is_new = false;
    renew_session(member, context.now);
    member.update(request, join);

    if (state_ != State::stable || select_protocol() != current_.protocol) {
        rebalance(context);
        return;
    }
    // The answer names the old leader id. A restarted leader then does not see itself as the
    // leader, and does not compute a new assignment.
    member.waiting_join.reset();
    stored_ = current_;
    context.answers.add(request, JoinAnswer{.generation = current_.generation,
                                            .protocol = current_.protocol,
                                            .leader = old_leader,
                                            .member_id = id});
}

void ClassicGroup::rejoin(RequestId request, const JoinGroup& join, Context context) {
    const auto [error, member] = identify(join.member_id, join.instance_id);
    if (error != Error::none) {
        context.answers.add(request, JoinAnswer{.error = error, .member_id = join.member_id});
        return;
    }
    // A member that rejoins with unchanged protocols has probably lost the last answer, so repeat
    // it. The exception is the leader of a stable group: it rejoins to trigger a new assignment,
    // for example because a topic has more partitions.
    const bool may_repeat_answer = state_ == State::completing_rebalance ||
                                   (state_ == State::stable && join.member_id != current_.leader);
    if (may_repeat_answer && member->protocols == join.protocols) {
        context.answers.add(request, join_answer(join.member_id));
        return;
    }
    member->update(request, join);
    rebalance(context);
}

void ClassicGroup::sync(RequestId request, const SyncGroup& sync, Context context) {
    auto [error, member] = identify(sync.member);
    if (error == Error::none && state_ == State::preparing_rebalance)
        error = Error::rebalance_in_progress;
    if (error != Error::none) {
        context.answers.add(request, SyncAnswer{.error = error});
        return;
    }
    member->owes_sync = false;
    if (state_ == State::stable) {
        context.answers.add(request, SyncAnswer{.assignment = member->assignment});
        return;
    }
    member->waiting_sync = request;
    if (sync.member.member_id != current_.leader) return;

    for (auto& [id, other] : current_.members) other.assignment.clear();
    for (const auto& [id, assignment] : sync.assignments)
        if (const auto found = current_.members.find(id); found != current_.members.end())
            found->second.assignment = assignment;
    answer_syncs(Error::none, context);
    state_ = State::stable;
    stored_ = current_;
}

Error ClassicGroup::heartbeat(const GroupMember& sender, Instant now) {
    const auto [error, member] = identify(sender);
    if (error != Error::none) return error;
    renew_session(*member, now);
    return state_ == State::preparing_rebalance ? Error::rebalance_in_progress : Error::none;
}

Error ClassicGroup::leave(const GroupMember& sender, Context context) {
    if (pending_.erase(sender.member_id) > 0) return Error::none;
    auto member = find_instance(sender.instance_id);
    if (!sender.member_id.empty()) {
        const Error error = identify(sender.member_id, sender.instance_id).error;
        if (error != Error::none) return error;
        member = current_.members.find(sender.member_id);
    }
    if (member == current_.members.end()) return Error::unknown_member_id;
    remove(member, context);
    rebalance(context);
    return Error::none;
}

ClassicGroup::Members::iterator ClassicGroup::remove(Members::iterator member, Context context) {
    if (const auto waiting = member->second.waiting_join)
        context.answers.add(*waiting, JoinAnswer{.error = Error::unknown_member_id});
    const bool was_leader = member->first == current_.leader;
    const auto next = current_.members.erase(member);
    if (was_leader)
        current_.leader = current_.members.empty() ? "" : current_.members.begin()->first;
    return next;
}

Error ClassicGroup::accept_commit(const GroupMember& sender, Instant now) {
    if (sender.generation < 0 && is_empty()) return Error::none;
    const auto [error, member] = identify(sender);
    if (error != Error::none) return error;
    // The member has the new generation, but cannot know its partitions yet.
    if (state_ == State::completing_rebalance) return Error::rebalance_in_progress;
    renew_session(*member, now);
    return Error::none;
}

Error ClassicGroup::validate_transactional_commit(const GroupMember& sender) {
    if (names_no_member(sender) || (sender.generation < 0 && is_empty())) return Error::none;
    return identify(sender).error;
}

std::optional<Instant> ClassicGroup::unused_since(Instant committed_at) const {
    if (current_.protocol_type.empty()) return committed_at;
    if (is_empty()) return current_.empty_since;
    return std::nullopt;
}

GroupDescription ClassicGroup::describe() const {
    constexpr std::string_view states[] = {"Empty", "PreparingRebalance", "CompletingRebalance",
                                           "Stable"};
    GroupDescription description{.name = {},
                                 .state = states[static_cast<std::size_t>(state_)],
                                 .generation = current_.generation};
    for (const auto& [id, member] : current_.members) {
        const JoinGroup::Protocol* protocol = member.protocol(current_.protocol);
        description.members.push_back({.id = id,
                                       .metadata = protocol != nullptr ? protocol->metadata : "",
                                       .assignment = member.assignment});
    }
    return description;
}

ClassicGroup::Sender ClassicGroup::identify(const std::string& member_id,
                                            const std::optional<std::string>& instance_id) {
    const auto found = current_.members.find(member_id);
    if (found != current_.members.end() &&
        (!instance_id || found->second.instance_id == instance_id))
        return {.member = &found->second};
    const bool is_replaced = find_instance(instance_id) != current_.members.end();
    return {.error = is_replaced ? Error::fenced_instance_id : Error::unknown_member_id};
}

ClassicGroup::Sender ClassicGroup::identify(const GroupMember& sender) {
    const Sender found = identify(sender.member_id, sender.instance_id);
    if (found.error == Error::none && sender.generation != current_.generation)
        return {.error = Error::illegal_generation};
    return found;
}

ClassicGroup::Members::iterator ClassicGroup::find_instance(
    const std::optional<std::string>& instance_id) {
    if (!instance_id) return current_.members.end();
    return std::ranges::find_if(
        current_.members, [&](const auto& row) { return row.second.instance_id == instance_id; });
}

bool ClassicGroup::supports(const JoinGroup& join) const {
    if (is_empty()) return !join.protocol_type.empty() && !join.protocols.empty();
    return join.protocol_type == current_.protocol_type &&
           std::ranges::any_of(join.protocols,
                               [&](const auto& protocol) { return is_common(protocol.name); });
}

bool ClassicGroup::is_common(const std::string& protocol) const {
    return std::ranges::all_of(current_.members, [&](const auto& row) {
        return row.second.protocol(protocol) != nullptr;
    });
}

JoinAnswer ClassicGroup::join_answer(const std::string& member_id) const {
    JoinAnswer answer{.generation = current_.generation,
                      .protocol = current_.protocol,
                      .leader = current_.leader,
                      .member_id = member_id};
    if (member_id != current_.leader) return answer;
    for (const auto& [id, member] : current_.members)
        answer.members.push_back(
            {id, member.instance_id, member.protocol(current_.protocol)->metadata});
    return answer;
}

}  // namespace redeliver::model::kafka

#include <algorithm>
#include <iterator>
#include <utility>

#include "model/kafka/core/classic_group.h"

// The phases of a rebalance in the classic protocol, and the timers that end them.
namespace redeliver::model::kafka {

void ClassicGroup::rebalance(Context context) {
    if (state_ != State::preparing_rebalance) prepare_rebalance(context);
    if (!initial_delay_ && have_all_joined()) complete_join(context);
}

void ClassicGroup::prepare_rebalance(Context context) {
    if (state_ == State::completing_rebalance) {
        for (auto& [id, member] : current_.members) member.assignment.clear();
        answer_syncs(Error::rebalance_in_progress, context);
    }
    Duration wait = rebalance_timeout();
    if (state_ == State::empty) {
        initial_delay_ = {.current = initial_rebalance_delay_,
                          .remaining = std::max(wait - initial_rebalance_delay_, Duration{})};
        wait = initial_rebalance_delay_;
    }
    state_ = State::preparing_rebalance;
    start_timer(phase_deadline_, context.now + wait);
}

void ClassicGroup::complete_join(Context context) {
    Members& members = current_.members;
    initial_delay_.reset();
    // A static member that has not joined stays until its session ends.
    for (auto next = members.begin(); next != members.end();) {
        const bool stays = next->second.waiting_join || next->second.instance_id;
        next = stays ? std::next(next) : remove(next, context);
    }
    if (members.empty()) {
        ++current_.generation;
        current_.protocol.clear();
        current_.empty_since = context.now;
        state_ = State::empty;
        phase_deadline_ = no_deadline;
        stored_ = current_;
        return;
    }

    // The timer is for the sync phase, or for another join phase if no member can lead. It must end
    // later than now, or a timeout of zero would repeat the join phase for ever.
    start_timer(phase_deadline_, context.now + std::max<Duration>(rebalance_timeout(),
                                                                  std::chrono::milliseconds{1}));
    if (!members.at(current_.leader).waiting_join) {
        const auto joined = std::ranges::find_if(
            members, [](const auto& row) { return row.second.waiting_join.has_value(); });
        if (joined == members.end()) return;
        current_.leader = joined->first;
    }

    ++current_.generation;
    current_.protocol = select_protocol();
    state_ = State::completing_rebalance;
    has_lost_sync_ = false;
    for (auto& [id, member] : members) {
        if (const auto waiting = std::exchange(member.waiting_join, std::nullopt))
            context.answers.add(*waiting, join_answer(id));
        renew_session(member, context.now);
        member.is_new = false;
        member.owes_sync = true;
    }
}

void ClassicGroup::answer_syncs(Error error, Context context) {
    for (auto& [id, member] : current_.members) {
        const auto waiting = std::exchange(member.waiting_sync, std::nullopt);
        if (!waiting) continue;
        context.answers.add(*waiting, SyncAnswer{error, member.assignment});
        renew_session(member, context.now);
    }
}

/// Each member votes for the first of its protocols that all members support.
std::string ClassicGroup::select_protocol() const {
    std::map<std::string, int> votes;
    for (const JoinGroup::Protocol& protocol : current_.members.begin()->second.protocols)
        if (is_common(protocol.name)) votes[protocol.name] = 0;
    for (const auto& [id, member] : current_.members) {
        const auto choice = std::ranges::find_if(
            member.protocols, [&](const auto& protocol) { return votes.contains(protocol.name); });
        ++votes[choice->name];
    }
    return std::ranges::max_element(votes, {}, [](const auto& row) { return row.second; })->first;
}

Duration ClassicGroup::rebalance_timeout() const {
    Duration longest{};
    for (const auto& [id, member] : current_.members)
        longest = std::max(longest, member.rebalance_timeout);
    return longest;
}

bool ClassicGroup::have_all_joined() const {
    return std::ranges::all_of(current_.members,
                               [](const auto& row) { return row.second.waiting_join.has_value(); });
}

void ClassicGroup::start_timer(Instant& timer, Instant deadline) {
    timer = deadline;
    earliest_ = std::min(earliest_, deadline);
}

void ClassicGroup::renew_session(Member& member, Instant now) {
    start_timer(member.session_deadline, now + member.session_timeout);
}

void ClassicGroup::expire(Context context) {
    while (earliest_ <= context.now) {
        const auto member = std::ranges::min_element(
            current_.members, {}, [](const auto& row) { return row.second.session_deadline; });
        const Instant session =
            member == current_.members.end() ? no_deadline : member->second.session_deadline;
        earliest_ = std::min(session, phase_deadline_);
        if (earliest_ > context.now) return;

        if (session == earliest_)
            end_session(member, context);
        else if (state_ == State::preparing_rebalance)
            end_join_phase(context);
        else
            end_sync_phase(context);
    }
}

void ClassicGroup::end_session(Members::iterator member, Context context) {
    Member& silent = member->second;
    // A member that waits for an answer sends no heartbeats. The answer renews its session.
    if (!silent.is_new && (silent.waiting_join || silent.waiting_sync)) {
        silent.session_deadline = no_deadline;
        return;
    }
    remove(member, context);
    initial_delay_.reset();
    rebalance(context);
}

void ClassicGroup::end_join_phase(Context context) {
    if (!initial_delay_ || !has_new_member_ || initial_delay_->remaining == Duration{}) {
        complete_join(context);
        return;
    }
    has_new_member_ = false;
    const auto [waited, remaining] = *initial_delay_;
    const Duration wait = std::min(initial_rebalance_delay_, remaining);
    initial_delay_ = {.current = wait, .remaining = std::max(remaining - waited, Duration{})};
    start_timer(phase_deadline_, context.now + wait);
}

void ClassicGroup::end_sync_phase(Context context) {
    phase_deadline_ = no_deadline;
    Members& members = current_.members;
    const std::size_t before = members.size();
    for (auto next = members.begin(); next != members.end();)
        next = next->second.owes_sync ? remove(next, context) : std::next(next);
    if (members.size() < before || has_lost_sync_) rebalance(context);
}

void ClassicGroup::fail_over(Instant now) {
    current_ = stored_;
    state_ = current_.members.empty() ? State::empty : State::stable;
    initial_delay_.reset();
    has_new_member_ = false;
    phase_deadline_ = no_deadline;
    earliest_ = no_deadline;
    for (auto& [id, member] : current_.members) {
        // Only the metadata of the selected protocol is stored.
        std::erase_if(member.protocols,
                      [&](const auto& protocol) { return protocol.name != current_.protocol; });
        renew_session(member, now);
    }
}

}  // namespace redeliver::model::kafka

// Members of consumer groups.
//
// Lag says little here: a committed message may not be done, and a finished one may never be
// committed. The timers that matter are in the clients, so time passes in jumps that are shorter
// than a session, for as long as something is missing. After a fault, one more message shows that
// the partition is not held up.

#include <algorithm>

#include <fmt/format.h>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {

std::vector<const WorkerView*> strangers(const Snapshot& trial, const Backlog& backlog) {
    std::vector<const WorkerView*> found;
    for (const WorkerView& worker : trial.workers) {
        const auto groups = backlog.groups.find(worker.broker);
        if (worker.is_served() && groups != backlog.groups.end() &&
            !groups->second.members.contains(worker.port))
            found.push_back(&worker);
    }
    return found;
}

bool Decider::awaits_groups_at_start() {
    if (trial_.has_exits && !trial_.has_fault_fired) return false;
    // A worker that ignores the clock would lose its session in the first jumps.
    if (!known_.has_baseline && trial_.progress.jumps == 0 && !trial_.has_checked_clock)
        return look({Look::Fact::clock});
    if (awaits_members()) return true;
    if (const auto unfetched = unfetched_partition())
        return give_up(fmt::format(
            "the consumer group is stable, but redeliver waited in vain for {}", *unfetched));
    return !are_groups_ready() &&
           give_up(trial_.why_cannot_publish.value_or(
               "the workers' consumer group never settled with an owner that reads each "
               "partition"));
}

bool Decider::awaits_groups() {
    if (!has_members()) return false;
    const Snapshot::Count& count = trial_.count;
    if (!count.at && !(count.is_reusable && trial_.now < count.next))
        return look({.fact = Look::Fact::effects,
                     .interval = timing::group_recount,
                     .measures_lateness = trial_.plan.is_baseline});
    const Messages missing = missing_effects();
    return may_work_unseen(missing) || awaits_members() || awaits_progress(missing);
}

/// Whether every worker is a member, and every partition is being read.
bool Decider::are_groups_ready() {
    return strangers(trial_, backlog()).empty() &&
           std::ranges::all_of(backlog().groups,
                               [](const auto& each) { return each.second.is_balanced; });
}

bool Decider::awaits_members() {
    if (memory_.has_given_up_on_members || members().empty() || are_groups_ready()) return false;
    Milliseconds limit = group_horizon();
    // A member that has gone unnoticed holds up a rebalance until its session ends.
    for (const auto& [server, groups] : backlog().groups)
        limit = std::max(limit, groups.session_timeout + timing::rebalance);
    memory_.has_given_up_on_members = !passes_time(limit, "the consumer group to rebalance");
    if (memory_.has_given_up_on_members) return false;
    decision_.reason = unfetched_partition().value_or(decision_.reason);
    return true;
}

/// What a stable group still lacks, as the reason of a wait.
std::optional<std::string> Decider::unfetched_partition() {
    if (!strangers(trial_, backlog()).empty()) return {};
    for (const auto& [server, groups] : backlog().groups)
        for (const WorkerView& worker : trial_.workers)
            if (const auto& found = groups.unfetched;
                found && worker.state != WorkerState::State::ended && worker.port == found->owner)
                return fmt::format("{}, which owns partition {} of '{}' and never fetches it",
                                   worker.name, found->partition, found->topic);
    return {};
}

/// A worker may be waiting for a server that redeliver does not see. If time were skipped now, its
/// session could end in the middle of healthy work.
bool Decider::may_work_unseen(const Messages& missing) {
    if (is_skipping()) return false;
    const bool is_in_progress = std::ranges::any_of(
        missing, [&](std::uint32_t number) { return !message(number).holders.empty(); });
    const bool is_held = std::ranges::any_of(trial_.workers, [](const WorkerView& worker) {
        return worker.is_served() && !worker.in_hand.empty();
    });
    if (!is_in_progress && !is_held) return waits(timing::late_work, "late work");
    return waits(is_in_progress && !known_.has_baseline ? trial_.plan.patience : known_.work_time(),
                 "a worker to finish its work");
}

/// Waits for commits, for effects that are missing, and after a fault for late duplicates.
bool Decider::awaits_progress(const Messages& missing) {
    if (memory_.has_given_up_on_members || last_with(MessageState::Role::group_probe) > 0 ||
        members().empty())
        return false;
    // A worker that is paused keeps what the others cannot take over.
    const Milliseconds limit = trial_.faults.pause ? commit_time() : group_horizon();
    std::set<std::string>& futile = memory_.shortcuts.futile_waits;
    // Some clients never repeat a commit that has failed.
    const auto is_open = [&](const Location& location) {
        return location.is_in_log && known_.is_unfinished(location) &&
               !backlog().offered.contains(location.record);
    };
    for (const auto& [number, each] : backlog().messages) {
        if (std::ranges::none_of(each.locations, is_open) ||
            (futile.contains("commit") && each.has_effect))
            continue;
        if (passes_time(limit, "a commit of " + each.key)) return true;
        if (trial_.plan.is_baseline && missing.empty() && !trial_.plan.has_poison)
            futile.insert("commit");
        return false;
    }
    const auto has_failed = [&](const Location& each) {
        return known_.is_named_for_failures(each);
    };
    for (const std::uint32_t number : missing)
        if (is_with_member(number) && std::ranges::none_of(message(number).locations, has_failed))
            return passes_time(limit, "the effect of " + message(number).key);
    return (trial_.plan.has_fault || !missing.empty()) && passes_time(commit_time(), "late work");
}

/// A client's own threads keep its session alive while the worker's loop is stuck.
bool Decider::awaits_group_probe() {
    // Effects that show no key would be counted for the trial's message.
    if (!trial_.plan.has_fault || memory_.has_given_up_on_members || known_.needs_single_messages ||
        members().empty())
        return false;
    const std::uint32_t probe = last_with(MessageState::Role::group_probe);
    if (probe == 0) return missing_effects().empty() && act(Probe{MessageState::Role::group_probe});
    if (memory_.ignored_probe > 0) return awaits_second_probe(probe);
    if (message(probe).has_effect || !is_uncommitted(probe)) return probes_disturbed_member(probe);
    if (passes_time(std::max(group_horizon(), timing::probe),
                    "a worker to take " + message(probe).key))
        return true;
    memory_.ignored_probe = probe;
    return act(Probe{MessageState::Role::group_probe});
}

/// A worker that skips one record is not deaf. It commits past that record with the next one.
bool Decider::awaits_second_probe(std::uint32_t probe) {
    const std::uint32_t ignored = memory_.ignored_probe;
    if (message(probe).has_effect && !message(ignored).has_effect && !is_uncommitted(ignored)) {
        memory_.skipped_probe = ignored;
        return false;
    }
    if (passes_time(timing::probe, "a worker to take " + message(probe).key)) return true;
    memory_.has_given_up_on_members = true;
    return false;
}

/// A healthy member may have taken the probe in place of one whose loop the fault has ended. So the
/// healthy ones are stopped, and another probe follows. That costs a start, so trials with the same
/// fault at the same step do it only until one has passed.
bool Decider::probes_disturbed_member(std::uint32_t probe) {
    std::set<std::string>& checked = memory_.shortcuts.futile_waits;
    const std::string check = "the member after " + trial_.plan.shared_check;
    const Workers all = members();
    const auto is_suspect = [&](const WorkerView* each) {
        const auto groups = backlog().groups.find(each->broker);
        return each->is_disturbed && groups != backlog().groups.end() &&
               groups->second.members.contains(each->port);
    };
    if (!trial_.has_clock || std::ranges::count_if(all, is_suspect) != 1) return false;
    const WorkerView& suspect = **std::ranges::find_if(all, is_suspect);
    if (std::ranges::count(message(probe).holders, suspect.index) > 0 &&
        !trial_.plan.shared_check.empty())
        checked.insert(check);
    if (std::ranges::count(message(probe).holders, suspect.index) > 0 ||
        memory_.has_stopped_listeners || checked.contains(check))
        return false;
    Probe next = {MessageState::Role::group_probe};
    for (const WorkerView* const other : all)
        if (other != &suspect && other->service == suspect.service)
            next.stopped.push_back(other->index);
    if (next.stopped.empty()) return false;
    // The suspect would otherwise repeat work that the others have done and not committed.
    for (const auto& [number, each] : backlog().messages)
        if (is_uncommitted(number)) return passes_time(commit_time(), "a commit before the probe");
    memory_.has_stopped_listeners = true;
    return act(next);
}

/// Returns false once `limit` has passed without progress while waiting for this.
bool Decider::passes_time(Milliseconds limit, const std::string& what) {
    const Milliseconds time = trial_.progress.clock_time(trial_.now, trial_.has_clock);
    if (!memory_.group_wait || memory_.group_wait->what != what) memory_.group_wait = {what, time};
    const Milliseconds elapsed = time - memory_.group_wait->began;
    if (elapsed >= limit) {
        memory_.waited = std::max(memory_.waited, elapsed);
        return false;
    }
    if (!trial_.has_clock) return act(Wait(), what);
    // A client leaves a silent connection through a chain of timeouts. Each long jump would add to
    // it, until an outer timeout fires that would not in real time.
    const bool is_reconnecting =
        trial_.faults.least_horizon.count() > 0 && time < timing::silent_reconnect;
    const Milliseconds usual = is_reconnecting || trial_.measures_retry_delay
                                   ? timing::measuring_jump
                               : elapsed < timing::early_group_time ? timing::early_group_jump
                                                                    : timing::late_group_jump;
    const Milliseconds length = std::min(usual, limit - elapsed);
    return jump(length, length, what);
}

Milliseconds Decider::group_horizon() const {
    return trial_.has_clock ? horizon() : trial_.plan.patience;
}

Milliseconds Decider::commit_time() const {
    return std::max(trial_.has_clock ? timing::commit : known_.work_time(),
                    2 * known_.commit_delay);
}

bool Decider::is_with_member(std::uint32_t number) {
    return std::ranges::any_of(message(number).holders, [&](std::size_t holder) {
        return trial_.workers.at(holder).style.has_groups;
    });
}

bool Decider::is_uncommitted(std::uint32_t number) {
    return std::ranges::any_of(message(number).locations, [&](const Location& location) {
        return location.is_in_log && known_.is_unfinished(location);
    });
}

}  // namespace redeliver::tester

// The actions that rules choose from, and the facts that they read.

#include "tester/decide/decider.h"

#include <algorithm>
#include <utility>

namespace redeliver::tester {

bool Decider::act(decltype(Decision::action) action, std::string reason) {
    decision_.action = std::move(action);
    decision_.reason = std::move(reason);
    return true;
}

bool Decider::give_up(std::string why) { return act(End{End::Kind::undecided}, std::move(why)); }

bool Decider::waits(Elapsed limit, const std::string& what) {
    return quiet() < limit && act(Wait{std::chrono::ceil<Milliseconds>(limit - quiet())}, what);
}

bool Decider::waits_once(const std::string& name, Elapsed limit, Elapsed short_limit,
                         const std::string& what) {
    std::set<std::string>& futile = memory_.shortcuts.futile_waits;
    if (waits(futile.contains(name) ? std::min(limit, short_limit) : limit, what)) return true;
    futile.insert(name);
    return false;
}

bool Decider::jump(Milliseconds least, Milliseconds most, const std::string& what) {
    if (!are_all_asleep()) return act(Wait(), what);
    most = std::min(most, trial_.limits.longest_jump.value_or(most));
    const bool is_blind = std::ranges::any_of(trial_.workers, &WorkerView::has_hidden_timers);
    if (is_blind) most = std::min(most, trial_.limits.longest_blind_jump.value_or(most));
    if (trial_.plan.confirms && !trial_.progress.is_repeating()) {
        // A worker that spins shows no timer at all.
        const bool spins = std::ranges::any_of(trial_.workers, [](const WorkerView& worker) {
            return worker.is_served() && worker.is_spinning;
        });
        if (is_blind || spins)
            most = std::min(most, timing::least_jump);
        else
            least = timing::least_timer;
    }
    // A jump that passes a timer delays what follows, which must not make a message late.
    if (const auto& within = trial_.plan.within; within && trial_.progress.skipped < 2 * *within) {
        constexpr int jumps_to_limit = 200;
        least = std::min(least, std::max(*within / jumps_to_limit, timing::least_outage_jump));
    }
    // A read that gets a message waits for its turn, and a long jump would have made its worker
    // time out by then. So the jump that makes a message due is a tiny one.
    if (const auto& deadline = trial_.sleep->next_deadline)
        most = std::min(most, std::max(*deadline - timing::least_timer, timing::least_timer));
    const Milliseconds timer = trial_.sleep->next_timer;
    const Milliseconds length = std::min(std::max(timer, least), most);
    return act(Jump{.length = length, .overshoots = length - timer > timing::overshoot}, what);
}

Milliseconds Decider::horizon() const {
    if (trial_.chosen_horizon) return *trial_.chosen_horizon;
    return std::max<Milliseconds>(trial_.limits.horizon, trial_.faults.least_horizon);
}

bool Decider::look(const Look& look) {
    if (!missing_fact_) missing_fact_ = look;
    return true;
}

const Backlog& Decider::backlog() {
    static const Backlog nothing;
    if (trial_.backlog) return *trial_.backlog;
    look({Look::Fact::backlog});
    return nothing;
}

const MessageState& Decider::message(std::uint32_t number) {
    static const MessageState nothing;
    const auto found = backlog().messages.find(number);
    return found == backlog().messages.end() ? nothing : found->second;
}

Activity Decider::activity(const WorkerView& worker) {
    if (!worker.activity) look({Look::Fact::threads, worker.index});
    return worker.activity.value_or(Activity());
}

bool Decider::are_all_asleep() {
    if (!trial_.sleep) look({Look::Fact::sleep});
    return trial_.sleep && trial_.sleep->are_all_asleep;
}

Decider::Workers Decider::members() const {
    Workers found;
    for (const WorkerView& worker : trial_.workers)
        if (worker.is_served() && worker.style.has_groups) found.push_back(&worker);
    return found;
}

Decider::Workers Decider::readers() const {
    Workers found;
    for (const WorkerView& worker : trial_.workers)
        if (worker.is_served() && !worker.style.has_groups) found.push_back(&worker);
    return found;
}

bool Decider::has_members() const {
    return std::ranges::any_of(trial_.workers,
                               [](const WorkerView& worker) { return worker.style.has_groups; });
}

bool Decider::has_readers() const {
    return std::ranges::any_of(trial_.workers,
                               [](const WorkerView& worker) { return !worker.style.has_groups; });
}

Messages Decider::left_for_readers() {
    const auto is_left = [&](const Location& location) {
        return !location.is_in_log && known_.is_unfinished(location);
    };
    Messages left;
    for (const auto& [number, each] : backlog().messages)
        if (each.role != MessageState::Role::probe &&
            each.role != MessageState::Role::group_probe &&
            std::ranges::any_of(each.locations, is_left))
            left.push_back(number);
    return left;
}

Messages Decider::missing_effects() {
    Messages missing;
    for (const auto& [number, each] : backlog().messages)
        if (each.is_missing) missing.push_back(number);
    return missing;
}

}  // namespace redeliver::tester

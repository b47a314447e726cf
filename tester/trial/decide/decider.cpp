// The actions that rules choose from, and the facts that they read.

#include "tester/trial/decide/decider.h"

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

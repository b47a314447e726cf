#include "scenarios/own/own_referee.h"

#include <algorithm>

namespace redeliver::own {

namespace {

using namespace std::chrono_literals;

/// A trial ends after this many uncaught exceptions. By then, processes are only restarting and
/// throwing the same one again.
constexpr std::uint64_t enough_throws = 100;
/// After this long without progress, the referee checks whether any work is left.
constexpr Duration breather = 3s;
/// The longest sleep that counts as a pause between two polls.
constexpr Duration nap = 1s;
/// A process that sleeps for longer is taken to sleep for ever.
constexpr Duration longest_sleep = 48h;

}  // namespace

void OwnReferee::watch(scenarios::Deployment& deployment, const scenarios::Scenario& scenario,
                       const scenarios::Plan& plan, Judges) {
    system_context_ = &dynamic_cast<SystemContext&>(deployment);
    timers_ = kind_.durations(scenario).timers;
    messages_ = plan.messages.size();
    quiet_ = kind_.quiet_limits(scenario);
    quiet_.with_work_left += system_context_->longest_own_work();
    plan_ = &plan;
    next_look_ = last_awake_ = postponed_until_ = last_other_poll_ = disturbed_until_ = {};
    open_polls_.clear();
    last_refusal_ = postponed_after_ = looked_restful_ = std::nullopt;
    deployment.world().recorder().add_sink(
        *this, sim::kinds_of<sim::Sent, sim::Arrived, sim::Lost, sim::Refused, sim::Crashed,
                             sim::FaultFired>);
}

void OwnReferee::observe(const sim::Step& step) {
    const auto is_other_poll = [&](sim::NodeId server) {
        return sim::series_of(step.subject) == sim::node_series &&
               system_context_->declared().members[static_cast<std::size_t>(server)].role !=
                   scenarios::Role::broker;
    };
    const auto close_poll = [&](sim::OperationKind operation) {
        if (sim::series_of(step.subject) != sim::node_series) return;
        const auto found = std::ranges::find(open_polls_, std::pair(step.actor, operation));
        if (found != open_polls_.end()) open_polls_.erase(found);
    };
    if (const auto* const sent = step.as<sim::Sent>()) {
        if (!is_other_poll(sent->server)) return;
        last_other_poll_ = step.at;
        open_polls_.emplace_back(step.actor, sent->operation);
    } else if (const auto* const reply = step.as<sim::Arrived>()) {
        close_poll(reply->operation);
    } else if (const auto* const lost = step.as<sim::Lost>()) {
        close_poll(lost->operation);
        if (is_other_poll(lost->server)) last_other_poll_ = step.at;
    } else if (const auto* const refused = step.as<sim::Refused>()) {
        last_refusal_ = step.at;
        if (is_other_poll(refused->server)) last_other_poll_ = step.at;
    } else if (const auto* const fired = step.as<sim::FaultFired>()) {
        const Duration lasts = scenarios::length_of(plan_->faults[fired->fault].what);
        disturbed_until_ = std::max(disturbed_until_, step.at + lasts);
    } else {
        std::erase_if(open_polls_, [&](const auto& poll) { return poll.first == step.actor; });
    }
}

model::Backlog OwnReferee::backlog() const {
    model::Backlog sum;
    for (const model::Part* const part : system_context_->parts()) {
        const model::Backlog own = part->backlog().value_or(model::Backlog{});
        sum.unread += own.unread;
        sum.unacknowledged += own.unacknowledged;
        sum.next_deadline = std::max(sum.next_deadline, own.next_deadline);
    }
    return sum;
}

bool OwnReferee::may_end_early(sim::Instant now) const {
    const sim::Instant progress = system_context_->last_progress();
    const auto& members = system_context_->declared().members;
    if (last_other_poll_ > progress || !open_polls_.empty() ||
        (last_refusal_ && now < *last_refusal_ + breather) ||
        std::ranges::count(members, scenarios::Role::broker, &scenarios::Member::role) == 0)
        return false;
    // With an empty backlog there is nothing to claim, so do not wait for an idle time after which
    // workers claim messages. Any other duration setting may be a timer that causes more work, so
    // wait for it.
    return std::ranges::all_of(timers_, [&](Duration each) {
        return system_context_->is_claim_threshold(each) || now >= progress + each + breather;
    });
}

void OwnReferee::look_for_timers(sim::Instant now) const {
    const sim::Instant progress = system_context_->last_progress();
    const bool is_first_look = postponed_after_ != progress;
    // Do not postpone the end again for an endless retry, which sets a new deadline in each round.
    if (!is_first_look && system_context_->retry_loops().last_retry() > progress) return;
    postponed_after_ = progress;
    // Wait a little past the broker's deadline, so that its effects can show as progress.
    if (const auto deadline = backlog().next_deadline; deadline > now)
        postponed_until_ = *deadline + breather;
    // Wait for a sleeping process only once, because it may sleep in a loop.
    if (!is_first_look || last_awake_ > progress) return;
    for (Duration sleep = nap; sleep <= longest_sleep; sleep *= 2)
        if (system_context_->world().loop().is_at_rest(now + sleep)) {
            postponed_until_ = std::max(postponed_until_, now + sleep + breather);
            return;
        }
}

std::optional<sim::Ending> OwnReferee::ending(sim::Instant now) const {
    if (system_context_->throws() >= enough_throws) return sim::Ending::quiet;
    if (system_context_->sent() < messages_) return {};
    const sim::Instant progress = system_context_->last_progress();
    const sim::Instant repair_time = system_context_->world().injector().repair_time();
    if (now >= std::max(progress + breather, next_look_)) {
        next_look_ = now + nap;
        const bool is_awake = system_context_->world().loop().is_at_rest(next_look_);
        if (is_awake) last_awake_ = now;
        const bool is_at_rest =
            is_awake && now >= std::min(disturbed_until_, repair_time) && backlog().is_empty();
        // A process in a short sleep may be polling or working. So end the trial only if two checks
        // in a row find it at rest, with no progress in between.
        if (is_at_rest && looked_restful_ > progress && may_end_early(now))
            return sim::Ending::settled;
        looked_restful_ = is_at_rest ? std::optional(now) : std::nullopt;
    }
    const bool is_at_rest = looked_restful_ > progress;
    // Also wait for the idle thresholds seen in claims, which may be constants and not settings.
    const Duration quiet = std::max(is_at_rest ? quiet_.at_rest : quiet_.with_work_left,
                                    2 * system_context_->longest_patience());
    if (now < std::max(progress, repair_time) + quiet) return {};
    look_for_timers(now);
    if (now < postponed_until_) return {};
    return is_at_rest ? sim::Ending::settled : sim::Ending::quiet;
}

}  // namespace redeliver::own

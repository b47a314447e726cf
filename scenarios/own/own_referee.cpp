#include "scenarios/own/own_referee.h"

#include <algorithm>
#include <utility>

#include "model/redis/part/scripted.h"
#include "model/subjects.h"
#include "scenarios/own/row_step.h"

namespace redeliver::own {

namespace {

using namespace std::chrono_literals;

/// A trial ends after this many uncaught exceptions. By then, processes are only restarting and
/// throwing the same one again.
constexpr std::uint64_t enough_throws = 100;
/// After this long without a change, the referee looks whether any work is left.
constexpr Duration breather = 3s;
/// The time between two such looks. A sleep that lasts longer may be a timer.
constexpr Duration between_looks = 1s;
/// A process that sleeps for longer is taken to sleep for ever.
constexpr Duration longest_sleep = 48h;

constexpr sim::KindMask writes =
    sim::kinds_of<model::Noted, model::Stored, model::KeyCommand, RowChanged>;

}  // namespace

void OwnReferee::watch(scenarios::Deployment& deployment, const scenarios::Scenario& scenario,
                       const scenarios::Plan& plan, Judges) {
    system_context_ = &dynamic_cast<SystemContext&>(deployment);
    const std::set<Duration> timers = kind_.durations(scenario).timers;
    longest_timer_ = timers.empty() ? Duration{} : *timers.rbegin();
    messages_ = plan.messages.size();
    quiet_ = kind_.quiet_limits(scenario);
    quiet_.with_work_left += system_context_->longest_own_work();
    postponed_until_ = last_other_poll_ = last_write_ = {};
    look_ = {};
    open_polls_.clear();
    last_refusal_ = postponed_after_ = std::nullopt;
    deployment.world().recorder().add_sink(
        *this,
        writes | sim::kinds_of<sim::Sent, sim::Arrived, sim::Lost, sim::Refused, sim::Crashed>);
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
    } else if (sim::contains(writes, step.kind)) {
        // The steps about a message count as progress, unless it is in an endless retry.
        if (!model::is_run(step.subject)) last_write_ = step.at;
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

sim::Instant OwnReferee::last_change() const {
    return std::max({system_context_->last_progress(), last_write_,
                     system_context_->world().injector().last_fault_end(),
                     sim::at(system_context_->declared().last_operation)});
}

void OwnReferee::look(sim::Instant now, sim::Instant change) const {
    sim::World& world = system_context_->world();
    const bool is_calm =
        world.loop().is_calm() && !system_context_->has_work_in_hand() && backlog().is_empty();
    if (!is_calm || look_.calm_since <= change) look_ = {};
    look_.next = now + between_looks;
    if (!is_calm) return;
    const std::vector<sim::Sleeper> sleepers = world.processes().sleepers();
    look_.is_idle = look_.calm_since && std::ranges::all_of(sleepers, [&](const auto& each) {
                        return each.polled_at >= *look_.calm_since;
                    });
    if (!look_.calm_since) look_.calm_since = now;
    const bool has_long_sleep =
        std::ranges::any_of(sleepers, [&](const auto& each) { return each.wakes_at > look_.next; });
    look_.without_long_sleep = has_long_sleep ? 0 : look_.without_long_sleep + 1;
}

bool OwnReferee::may_settle_early(sim::Instant now) const {
    const auto& members = system_context_->declared().members;
    // A single look may come in the last second of a long sleep.
    return look_.without_long_sleep >= 2 && last_other_poll_ <= system_context_->last_progress() &&
           open_polls_.empty() && (!last_refusal_ || now >= *last_refusal_ + breather) &&
           std::ranges::contains(members, scenarios::Role::broker, &scenarios::Member::role);
}

void OwnReferee::postpone(sim::Instant now) const {
    const sim::Instant progress = system_context_->last_progress();
    const bool is_first_time = std::exchange(postponed_after_, progress) != progress;
    // Wait a little past each deadline, so that its effects can show as progress.
    const auto wait_for = [&](sim::Instant deadline) {
        postponed_until_ = std::max(postponed_until_, deadline + breather);
    };
    for (const sim::Sleeper& each : system_context_->world().processes().sleepers()) {
        // Wait for a sleep only once, because a process may sleep in a loop that never polls.
        const bool may_hold_work = is_first_time && each.polled_at <= progress + breather &&
                                   each.wakes_at <= now + longest_sleep;
        if (may_hold_work || each.working_since <= progress) wait_for(each.wakes_at);
    }
    // Do not postpone the end again for an endless retry, which sets a new deadline in each round.
    if (!is_first_time && system_context_->retry_loops().last_retry() > progress) return;
    if (const auto deadline = backlog().next_deadline; deadline > now) wait_for(*deadline);
}

std::optional<sim::Ending> OwnReferee::ending(sim::Instant now) const {
    if (system_context_->throws() >= enough_throws) return sim::Ending::quiet;
    if (system_context_->sent() < messages_ || now < system_context_->last_due()) return {};
    const sim::Instant change = last_change();
    const bool looks = now >= std::max(change + breather, look_.next);
    if (looks) look(now, change);
    const bool is_idle = look_.is_idle && look_.calm_since > change;
    const bool is_settled = is_idle && now >= change + longest_timer_ + breather;
    if (looks && is_settled && may_settle_early(now)) return sim::Ending::settled;

    // The polls of a process that only reads memory between short sleeps cannot be seen.
    const bool only_naps = look_.without_long_sleep >= 2 && look_.calm_since > change;
    // Also wait for the idle thresholds seen in claims, which may be constants and not settings.
    const Duration quiet = std::max(is_idle || only_naps ? quiet_.at_rest : quiet_.with_work_left,
                                    2 * system_context_->longest_patience());
    // A write that is about no message does not restart this period, because heartbeats never end.
    const sim::Instant quiet_since = std::max(
        {system_context_->last_progress(), system_context_->world().injector().repair_time(),
         sim::at(system_context_->declared().last_operation)});
    if (now < std::max(quiet_since + quiet, postponed_until_)) return {};
    postpone(now);
    if (now < postponed_until_) return {};
    return is_settled ? sim::Ending::settled : sim::Ending::quiet;
}

}  // namespace redeliver::own

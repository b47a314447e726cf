#include "scenarios/own/own_referee.h"

#include <algorithm>

namespace redeliver::own {

namespace {

using namespace std::chrono_literals;

/// So many exceptions are enough: each process restarts and meets the same one.
constexpr std::uint64_t enough_throws = 100;
/// After so long without progress, the referee looks whether anything is left to do.
constexpr Duration breather = 3s;
/// A process that polls sleeps no longer than this.
constexpr Duration nap = 1s;

}  // namespace

void OwnReferee::watch(scenarios::Deployment& deployment, const scenarios::Scenario& scenario,
                       const scenarios::Plan& plan, Judges) {
    backstage_ = &dynamic_cast<Backstage&>(deployment);
    timers_ = kind_.durations(scenario).timers;
    messages_ = plan.messages.size();
    faults_until_ = sim::at(faults_until(scenario));
    quiet_ = kind_.quiet_limits(scenario);
    next_look_ = after_deadline_ = last_other_poll_ = {};
    looked_restful_.reset();
    deployment.world().recorder().add_sink(*this, sim::kinds_of<sim::Sent>);
}

void OwnReferee::observe(const sim::Step& step) {
    if (sim::series_of(step.subject) != sim::node_series) return;
    const auto server = static_cast<std::size_t>(step.as<sim::Sent>()->server);
    if (backstage_->declared().members[server].role != scenarios::Role::broker)
        last_other_poll_ = step.at;
}

model::Backlog OwnReferee::backlog() const {
    model::Backlog sum;
    for (const model::Part* const part : backstage_->parts()) {
        const model::Backlog own = part->backlog().value_or(model::Backlog{});
        sum.unread += own.unread;
        sum.unacknowledged += own.unacknowledged;
        sum.next_deadline = std::max(sum.next_deadline, own.next_deadline);
    }
    return sum;
}

bool OwnReferee::may_end_early(sim::Instant now) const {
    const sim::Instant progress = backstage_->last_progress();
    const auto& members = backstage_->declared().members;
    if (last_other_poll_ > progress ||
        std::ranges::count(members, scenarios::Role::broker, &scenarios::Member::role) == 0)
        return false;
    // With an empty backlog, a claim has nothing to wait for. Any other duration may be a timer.
    return std::ranges::all_of(timers_, [&](Duration each) {
        return backstage_->is_claim_threshold(each) || now >= progress + each + breather;
    });
}

std::optional<sim::Ending> OwnReferee::ending(sim::Instant now) const {
    if (backstage_->throws() >= enough_throws) return sim::Ending::quiet;
    if (backstage_->sent() < messages_) return {};
    const sim::Instant progress = backstage_->last_progress();
    if (now >= std::max(progress + breather, next_look_)) {
        next_look_ = now + nap;
        const bool is_at_rest = backstage_->world().is_at_rest(next_look_) && backlog().is_empty();
        // A process that sleeps for less than that may poll or work. The next look tells which.
        if (is_at_rest && looked_restful_ > progress && may_end_early(now))
            return sim::Ending::settled;
        looked_restful_ = is_at_rest ? std::optional(now) : std::nullopt;
    }
    const bool is_at_rest = looked_restful_ > progress;
    // A worker may keep its idle threshold in a constant.
    const Duration quiet = std::max(is_at_rest ? quiet_.at_rest : quiet_.with_work_left,
                                    2 * backstage_->longest_patience());
    if (now < std::max(progress, faults_until_) + quiet) return {};
    if (const auto deadline = backlog().next_deadline; deadline > now)
        after_deadline_ = *deadline + breather;
    if (now < after_deadline_) return {};
    return is_at_rest ? sim::Ending::settled : sim::Ending::quiet;
}

}  // namespace redeliver::own

#include "tester/trial/observer.h"

#include <algorithm>

#include "tester/evidence/excuses/questions.h"

namespace redeliver::tester {
namespace {

std::string shared_check_of(const TrialState& trial) {
    const TrialPlan& plan = trial.plan;
    if (!plan.fault || !plan.then.empty() || plan.processes == Processes::fresh ||
        trial.is_exhaustive)
        return {};
    return std::string(plan.fault->fault.name) + " at " + plan.fault->at.name();
}

}  // namespace

void Observer::begin() {
    for (model::Server* const broker : trial_.servers.brokers())
        if (trial_.servers.style_of(*broker).has_groups)
            for (const model::ServerBacklog backlog = broker->backlog();
                 const auto& [group, has_members] : backlog.groups.value().subscribers)
                first_groups_.insert(group);
}

Snapshot Observer::take(std::optional<std::string> busy_with) {
    const Progress& progress = trial_.progress;
    Snapshot snapshot = {
        .now = trial_.now(),
        .plan = {.patience = trial_.setup.patience,
                 .is_start_up = trial_.is_start_up(),
                 .idle_for = trial_.plan.idle_for,
                 .has_fault = trial_.plan.fault.has_value(),
                 .is_baseline = trial_.is_baseline(),
                 .is_fresh = trial_.plan.processes == Processes::fresh,
                 .confirms = trial_.plan.confirms,
                 .is_ordered = trial_.message.is_ordered(),
                 .has_poison = trial_.poison.has_value(),
                 .entry = trial_.entry_style(),
                 .within = trial_.setup.within,
                 .is_application = trial_.setup.is_application(),
                 .awaits_later_timers = trial_.plan.awaits_later_timers,
                 .only_tries_request = trial_.plan.only_tries_request,
                 .only_waits = trial_.plan.only_waits,
                 .keeps_failing = trial_.plan.has(Fault::always_fails),
                 .may_drop_job = trial_.plan.has(Fault::always_fails) &&
                                 !is_denied(trial_.setup.claims, Claim::may_be_dropped),
                 .only_measures = trial_.record.only_measures(),
                 .settles_for = trial_.plan.staging.settles_for,
                 .watch_for = trial_.plan.staging.watch_for,
                 .watch_jump = trial_.plan.staging.watch_jump,
                 .shared_check = shared_check_of(trial_),
                 .has_chosen_real_time = trial_.setup.is_real_time},
        .progress = progress,
        .faults = trial_.faults,
        .memory = trial_.memory,
        .has_clock = trial_.pool.has_clock(),
        .limits = time_limits(),
        .chosen_horizon = trial_.setup.horizon,
        .busy_with = std::move(busy_with),
        .running = running_request(),
        .has_unseen_servers = !trial_.pool.other_servers().empty(),
        .has_exits = !trial_.record.ended.empty(),
        .has_fault_fired = trial_.record.was_struck,
        .measures_retry_delay = from_.commits.measures_retry_delay(),
        .has_postponed = from_.publisher.has_postponed(),
        .has_second_round = from_.publisher.has_second_round(),
        .has_late_duplicate = from_.injector.has_late_duplicate(),
        .next_request = from_.caller.wait_before_next(),
        .next_restart = from_.injector.wait_before_restart(),
        .count = {.next = next_count_,
                  .is_reusable = trial_.effects.runs_a_command() &&
                                 counted_for_ == std::pair(progress.moved, progress.jumps),
                  .first_effect = first_effect_}};
    for (const Worker& worker : trial_.pool.workers()) snapshot.workers.push_back(view_of(worker));
    snapshot.has_orphaned_requests =
        std::ranges::any_of(trial_.servers.all(), &model::Server::has_orphaned_requests);
    if (trial_.is_start_up()) snapshot.why_cannot_publish = from_.supervisor.why_cannot_publish();
    if (trial_.jump_policy) snapshot.jump_policy.reset();
    return snapshot;
}

WorkerView Observer::view_of(const Worker& worker) {
    WorkerView view{worker};
    if (!worker.child) return view;
    view.port = trial_.gate.port_of(worker.client, trial_.broker_of(worker));
    view.has_hidden_timers = worker.clock && worker.clock->has_go_process();
    for (const ConnectionId id : worker.waiting)
        if (const auto timeout = trial_.timeout_of(id))
            view.read_timeout = std::min(*timeout, view.read_timeout.value_or(*timeout));
    return view;
}

std::optional<Snapshot::Running> Observer::running_request() {
    for (const Worker& worker : trial_.pool.workers()) {
        if (!worker.is_served()) continue;
        for (const ConnectionId id : trial_.gate.connections_of(worker.client)) {
            const Gate::Connection& connection = trial_.gate.at(id);
            if (connection.state != Gate::Connection::State::running) continue;
            const Exchange& exchange = from_.requests.of(id);
            // A request to join a group waits for the other members, and so for their timers.
            // A call of another service waits for that service's steps.
            if (!trial_.servers.style_of(*connection.server).has_groups &&
                !connection.server->leads_to_service() &&
                (exchange.step || !trial_.seen.requests.is_background(exchange.shape)))
                return {{id, std::string(connection.server->name()), connection.request.name,
                         connection.asked_at}};
        }
    }
    return {};
}

model::TimeLimits Observer::time_limits() const {
    const auto lower = [](std::optional<Milliseconds>& limit, std::optional<Milliseconds> other) {
        if (other) limit = std::min(*other, limit.value_or(*other));
    };
    model::TimeLimits all = {.horizon = {}};
    for (model::Server* const broker : trial_.servers.brokers()) {
        if (trial_.setup.is_application() &&
            !trial_.seen.servers.contains(std::string(broker->name())))
            continue;
        const model::TimeLimits own = broker->time_limits();
        lower(all.longest_jump, own.longest_jump);
        lower(all.longest_blind_jump, own.longest_blind_jump);
        all.horizon = std::max(all.horizon, own.horizon);
    }
    if (all.horizon.count() == 0) all.horizon = model::TimeLimits().horizon;
    return all;
}

bool Observer::add(const Look& look, Snapshot& snapshot) {
    switch (look.fact) {
    case Look::Fact::backlog:
        from_.ledger.relocate();
        snapshot.backlog = backlog();
        break;
    case Look::Fact::threads:
        snapshot.workers.at(look.worker).activity =
            trial_.pool.workers().at(look.worker).child->activity();
        break;
    case Look::Fact::sleep:
        snapshot.sleep = from_.timekeeper.look_at_sleep();
        for (WorkerView& view : snapshot.workers)
            view.is_spinning = trial_.pool.workers().at(view.index).is_spinning;
        break;
    case Look::Fact::lock: {
        Snapshot::Running& request = snapshot.running.value();
        request.has_checked_lock = true;
        request.waits_for_lock =
            trial_.gate.at(request.connection).server->waits_for_lock(request.connection);
        break;
    }
    case Look::Fact::clock:
        trial_.pool.check_clock();
        snapshot.has_clock = trial_.pool.has_clock();
        snapshot.has_checked_clock = true;
        break;
    case Look::Fact::jump_policy: snapshot.jump_policy = trial_.jump_policy(trial_.record); break;
    case Look::Fact::effects: {
        const Moment began = trial_.now();
        if (!count_effects(look)) return false;
        snapshot = take();
        snapshot.count.at = began;
    }
    }
    snapshot.now = trial_.now();
    return true;
}

Backlog Observer::backlog() const {
    Backlog backlog = from_.ledger.backlog();
    backlog.first_groups = first_groups_;
    backlog.offered = from_.commits.offered();
    backlog.latest_expiry = latest_expiry(backlog);
    return backlog;
}

Milliseconds Observer::latest_expiry(const Backlog& backlog) const {
    const auto is_of_finished_message = [&](const model::Place& place) {
        return std::ranges::any_of(backlog.messages, [&](const auto& each) {
            const std::vector<Location>& list = each.second.locations;
            const auto is_own = [&](const Location& at) {
                return at.is_own && at.place == place.name;
            };
            const auto is_open = [&](const Location& at) {
                return trial_.calibration.is_unfinished(at);
            };
            return each.second.has_effect && std::ranges::any_of(list, is_own) &&
                   std::ranges::none_of(list, is_open);
        });
    };
    Milliseconds latest{0};
    for (model::Server* const broker : trial_.servers.brokers()) {
        // A retry queue or a visibility timeout may outlast the horizon.
        if (const auto due = broker->time_limits().next_deadline) {
            const auto left =
                std::chrono::ceil<Milliseconds>(*due - (trial_.server_start + trial_.server_time));
            latest = std::max(latest, std::min(left, timing::lasting_expiry));
        }
        for (const model::Place& place : broker->places())
            if (place.expires_in > timing::renewed_expiry &&
                place.expires_in <= timing::lasting_expiry && !is_of_finished_message(place))
                latest = std::max(latest, *place.expires_in + timing::margin);
    }
    return latest;
}

void Observer::count_while_serving() {
    from_.ledger.count_effects([this, began = real_now()] { serve_(began); });
}

bool Observer::count_effects(const Look& look) {
    const Progress& progress = trial_.progress;
    const Effects& effects = trial_.record.effects;
    const Moment moved = progress.moved;
    const Elapsed quiet = std::min<Elapsed>(trial_.quiet(), trial_.setup.patience);
    const std::size_t known = effects.size();
    count_while_serving();
    counted_for_ = {moved, progress.jumps};
    next_count_ = trial_.now() + look.interval;
    const bool is_undisturbed = !trial_.is_over && progress.moved == moved;
    if (effects.size() > known) {
        from_.commits.note_work();
        Milliseconds& lateness = trial_.calibration.lateness;
        if (look.measures_lateness && has_counted_ && is_undisturbed && progress.jumps == 0)
            lateness = std::max(lateness, std::chrono::ceil<Milliseconds>(quiet));
    }
    const auto has_effect = [&](std::uint32_t message) { return effects.contains(message); };
    if (!first_effect_ &&
        std::ranges::any_of(from_.ledger.with_role(Ledger::Role::expected), has_effect))
        first_effect_ = trial_.clock_time();
    has_counted_ |= is_undisturbed;
    return is_undisturbed;
}

std::optional<Snapshot> Observer::take_last(const Messages& left) {
    const Progress& progress = trial_.progress;
    const Moment moved = progress.moved;
    // Readers that have finished everything without a jump have just been counted.
    const bool has_members = std::ranges::any_of(
        trial_.pool.workers(), [](const Worker& worker) { return worker.style.has_groups; });
    if (from_.ledger.query_results().forget() || !left.empty() || progress.jumps > 0 || has_members)
        count_while_serving();
    if (trial_.is_over || progress.moved != moved) return {};
    Snapshot snapshot = take();
    snapshot.backlog = backlog();
    // The ledger does not follow the brokers of an application.
    for (model::Server* const broker : trial_.servers.brokers())
        if (trial_.setup.is_application() && trial_.servers.style_of(*broker).has_groups)
            snapshot.backlog->groups[trial_.servers.index_of(*broker)] =
                broker->backlog().groups.value();
    if (!snapshot.has_clock)
        for (const Worker& worker : trial_.pool.workers())
            if (worker.is_served()) add({Look::Fact::threads, worker.index}, snapshot);
    return snapshot;
}

}  // namespace redeliver::tester

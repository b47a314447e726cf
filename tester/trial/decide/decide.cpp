// The order of the rules, and those about the start-up, servers and faults.

#include "tester/trial/decide/decide.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {

Decision decide(const Snapshot& snapshot, const Calibration& calibration) {
    return Decider(snapshot, calibration).decide();
}

Decision Decider::decide() && {
    choose();
    if (missing_fact_) return {.action = *missing_fact_, .memory = trial_.memory};
    decision_.memory = std::move(memory_);
    return std::move(decision_);
}

bool Decider::choose() {
    if (trial_.busy_with) return act(Wait(), *trial_.busy_with);
    if (trial_.plan.is_application) return chooses_for_application();
    // Only consumer groups need time to pass before they have started.
    if (trial_.plan.is_start_up && !has_members()) return ends_start_up();

    if (waits(timing::together, {}) || awaits_servers()) return true;
    if ((is_skipping() || has_members()) && !are_all_asleep()) return act(Wait());
    if (awaits_faults() || awaits_outage()) return true;
    if (trial_.plan.is_start_up) return awaits_groups_at_start() || ends_start_up();
    if (awaits_held_request()) return true;

    if (!is_skipping() && awaits_readers()) return true;
    // A group that is created after its messages may rightly skip them.
    if (trial_.has_postponed)
        return awaits_members() || awaits_listeners() || act(Proceed::publish_postponed);
    if (awaits_probe() || awaits_groups()) return true;

    const Messages left = left_for_readers();
    if (trial_.faults.pause) {
        // The others get the chance to take over what the paused worker holds.
        const bool needs_jump = !left.empty() || (trial_.plan.entry.is_tracked &&
                                                  rest_of_pause() > Milliseconds::zero());
        if (has_readers() && (may_be_working(false) || (needs_jump && offers_recovery(left))))
            return true;
        memory_.has_given_up_on_members = false;
        return act(Proceed::resume);
    }
    if (has_readers()) {
        if (may_be_working(left.empty())) return true;
        const bool has_waited =
            memory_.waited_until == trial_.progress.moved || !memory_.circling.empty();
        if (!has_waited && (left.empty() ? awaits_effects() : offers_recovery(left))) return true;
    }
    if (trial_.has_late_duplicate) return act(Proceed::publish_duplicate);
    if (trial_.has_second_round) return act(Proceed::publish_second_round);

    memory_.waited_until = trial_.progress.moved;
    // Each of its rounds shows that the workers listen, and would begin any further wait again.
    if (!memory_.circling.empty()) return act(End{End::Kind::settled, left});
    return awaits_group_probe() || probes_for_deafness(left) || act(End{End::Kind::settled, left});
}

bool Decider::ends_start_up() {
    if (trial_.has_exits && !trial_.has_fault_fired) return act(End{End::Kind::started});
    if (trial_.plan.entry.is_tracked && trial_.why_cannot_publish) {
        const bool all_block = std::ranges::all_of(trial_.workers, [](const WorkerView& worker) {
            return worker.state == WorkerState::State::ended || worker.last_waiting;
        });
        return waits(all_block ? timing::start_blocked : trial_.plan.patience,
                     "the workers to read messages") ||
               give_up(*trial_.why_cannot_publish);
    }
    const bool is_over = trial_.now - trial_.progress.began >= trial_.plan.idle_for &&
                         std::ranges::none_of(trial_.workers, [&](const WorkerView& worker) {
                             return worker.owes_request(trial_.now, false);
                         });
    return is_over ? act(End{End::Kind::started}) : act(Wait());
}

bool Decider::awaits_servers() {
    const auto limit = std::max<Milliseconds>(trial_.plan.patience, 3 * known_.slowest_request);
    const ActiveFaults& faults = trial_.faults;
    if (const auto& request = trial_.running) {
        const Elapsed running = trial_.now - std::max(request->asked_at, trial_.progress.moved);
        // A worker that is paused or held releases its locks only when it goes on.
        if ((faults.pause || faults.held) && running > timing::lock_suspicion &&
            trial_.now > memory_.next_lock_check) {
            if (!request->has_checked_lock) return look({Look::Fact::lock});
            memory_.next_lock_check = trial_.now + timing::lock_check;
            const bool is_overdue = running > 3 * known_.slowest_request + timing::margin;
            if (!request->waits_for_lock.value_or(is_overdue)) return act(Wait());
            return act(faults.pause ? Proceed::resume : Proceed::release_request);
        }
        if (running <= limit)
            return act(Wait(), fmt::format("{} to answer{}{}", request->server,
                                           request->request.empty() ? "" : " ", request->request));
        return give_up(
            fmt::format("{} did not answer {} within {} s: if it needs longer, raise --patience",
                        request->server, request->request,
                        std::chrono::ceil<std::chrono::seconds>(limit).count()));
    }
    if (faults.pause || !trial_.has_orphaned_requests) {
        memory_.without_orphans = trial_.now;
        return false;
    }
    if (trial_.now - std::max(memory_.without_orphans, trial_.progress.moved) > limit)
        return give_up("a query of a killed worker is still running");
    return act(Wait(), "a query of a killed worker to end");
}

bool Decider::awaits_outage() {
    if (!trial_.faults.outage) return false;
    const ActiveFaults::Outage& outage = *trial_.faults.outage;
    const Milliseconds left = outage.left(trial_.progress, trial_.now);
    if (left <= Milliseconds::zero()) return act(Proceed::end_outage);
    const std::string what = fmt::format("the outage of {} to end", outage.server_name);
    if (!trial_.has_clock || may_be_working(false)) return act(Wait(), what);
    // Long jumps leave out attempts, so a worker that counts them would seem to outlast the outage.
    constexpr std::size_t many_steps = 200;
    const bool is_retrying = trial_.progress.steps > outage.steps + many_steps;
    const bool spins = std::ranges::any_of(trial_.workers, [](const WorkerView& worker) {
        return worker.state != WorkerState::State::ended && worker.is_spinning;
    });
    const int share = is_retrying ? 2 : spins ? 5 : 30;
    return jump(std::max(timing::least_outage_jump, (outage.length - left) / share), left, what);
}

bool Decider::awaits_held_request() {
    if (!trial_.faults.held) return false;
    const ActiveFaults::HeldRequest& held = *trial_.faults.held;
    const Milliseconds until_commit = trial_.has_clock
                                          ? std::max(timing::auto_commit, 2 * known_.commit_delay)
                                          : known_.work_time() + 2 * known_.commit_delay;
    const Milliseconds wanted = held.length.value_or(
        trial_.plan.is_application || is_uncommitted(held.message) ? until_commit
                                                                   : Milliseconds::zero());
    const Milliseconds length =
        held.awaited ? std::min(wanted, horizon() / 2 + timing::slow_work_margin) : wanted;
    const Milliseconds elapsed =
        trial_.progress.clock_time(trial_.now, trial_.has_clock) - held.since;
    const Milliseconds left = length - elapsed;
    const WorkerView& worker = trial_.workers.at(held.worker);
    if (left <= Milliseconds::zero() || worker.state == WorkerState::State::ended ||
        worker.client != held.client)
        return act(Proceed::release_request);
    const std::string what = "the end of a request that is held";
    if (!trial_.has_clock || (!is_skipping() && quiet() < timing::hold_reaction))
        return act(Wait(), what);
    // Heartbeats must stay in time, so the jumps grow slowly.
    constexpr int growth = 200;
    if (held.awaited)
        return jump(std::clamp(elapsed / growth, timing::least_jump, timing::early_group_jump),
                    left, what);
    const Milliseconds step =
        left > timing::early_group_time ? timing::late_group_jump : timing::hold_jump;
    return jump(step, step, what);
}

}  // namespace redeliver::tester

#include "tester/campaign/horizon/trial_progress.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ensure.h"
#include "tester/evidence/excuses/rules.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/verdict/endings/comparison.h"
#include "tester/verdict/schedules/scheduled_runs.h"

namespace redeliver::tester {

bool has_work_since(const Record& record, std::size_t steps) {
    sim::ensure(steps <= record.steps.size(), "a running trial loses no step");
    return std::any_of(record.steps.begin() + static_cast<std::ptrdiff_t>(steps),
                       record.steps.end(), [&](const Step& step) {
                           const StepTraits& traits = record.traits.at(step);
                           return !traits.is_late && !traits.is_routine;
                       });
}

bool has_pending_work(const ApplicationJob& job) {
    const auto is_running = [](const Worker& each) { return each.is_request && each.child; };
    return std::ranges::any_of(job.pool.workers(), is_running) || !job.data.leftovers().empty();
}

/// Jumps in a row are one event.
bool TrialProgress::has_new_events(const Record& so_far) {
    return std::exchange(seen_events_, so_far.events.size()) != so_far.events.size();
}

bool TrialProgress::update(const Record& so_far, bool may_shorten) {
    bool has_late_work = false;
    if (has_new_events(so_far)) {
        const bool has_worked =
            has_work_since(so_far, std::exchange(seen_steps_, so_far.steps.size()));
        has_late_work = has_worked && status_.is_finished && !has_run_scheduled_job(so_far);
        status_.needs_many_polls = needs_many_polls(so_far);
        status_.is_finished = is_finished(so_far);
        status_.has_repeated_write =
            plan_.confirms && status_.is_finished && has_repeated_write(so_far);
        note_state(may_shorten ? state_of(so_far) : "", has_worked);
    }
    status_.time_in_state =
        std::chrono::floor<Milliseconds>(job_.context.shared_time.time_of_day() - status_.since);
    return has_late_work;
}

void TrialProgress::note_state(std::string state, bool has_worked) {
    if (!has_worked && state == status_.state && status_.jumps > 0) return;
    if (!status_.state.empty())
        job_.evidence->waits().note_time_in(status_.state, status_.time_in_state);
    status_.state = std::move(state);
    status_.since = job_.context.shared_time.time_of_day();
    status_.jumps = 0;
}

std::string TrialProgress::state_of(const Record& so_far) const {
    if (!plan_.fault || !so_far.was_struck || has_pending_work(job_)) return {};
    // A new process does not know where the old one has died.
    return fmt::format("{} {} {} {}\n{}", plan_.fault->at.service, ends_process(*plan_.fault),
                       so_far.application.value().request_failure.empty(),
                       profile_.has_all_steps(so_far),
                       fmt::join(profile_.shapes().of(job_.recorder.so_far(so_far)), "\n"));
}

bool TrialProgress::is_finished(const Record& so_far) const {
    if (plan_.confirms) return has_done_all_work(so_far);
    if (has_pending_work(job_)) return false;
    const bool repeats_baseline = has_caught_up_ && !plan_.fault && !plan_.is_probe;
    return repeats_baseline ? has_caught_up_(so_far) : has_final_data(so_far);
}

/// Whether the trial has the steps and the data of a baseline, or has failed without a write.
bool TrialProgress::has_final_data(const Record& so_far) const {
    const References::Pointer known = job_.evidence->reference();
    if (!known || (plan_.fault && !so_far.was_struck)) return false;
    const TrialWrites writes = job_.recorder.so_far(so_far);
    const std::set<std::string> shapes = profile_.shapes().of(writes);
    ApplicationResult result = so_far.application.value();
    const bool has_failed = !result.request_failure.empty();
    if (has_failed && (plan_.is_probe || shapes.empty())) return !plan_.is_probe;
    if (!profile_.has_all_steps(so_far)) return false;
    const bool has_baseline_order = job_.evidence->ask(
        [&](const Verdicts& verdicts) { return verdicts.references().has_baseline_order(result); });
    const auto is_known = [&](const std::string& shape) {
        return profile_.has_shape(shape) ||
               (!has_baseline_order && job_.evidence->has_order_shape(shape));
    };
    if (!std::ranges::all_of(shapes, is_known)) return false;
    return job_.evidence->ask([&](const Verdicts& verdicts) {
        if (has_baseline_order) return compare(*known, writes, {has_failed}).differences.empty();
        const std::vector<SerialOrder> orders = verdicts.references().orders_for(result);
        if (orders.empty()) return false;
        compare_with_orders(orders, writes, {}, false, result);
        return result.differences.empty();
    });
}

/// Whether the fault has fired, and has kept none of the baseline's steps and writes away.
bool TrialProgress::has_done_all_work(const Record& so_far) const {
    const References::Pointer known = job_.evidence->reference();
    return known && so_far.was_struck && !job_.context.is_exhaustive &&
           job_.data.leftovers().empty() && so_far.application.value().request_failure.empty() &&
           profile_.has_all_steps(so_far) &&
           !compare(*known, job_.recorder.so_far(so_far), {}).lacks_writes;
}

bool TrialProgress::has_repeated_write(const Record& so_far) const {
    const bool has_baseline_order = job_.evidence->ask([&](const Verdicts& verdicts) {
        return verdicts.references().has_baseline_order(so_far.application.value());
    });
    if (!has_baseline_order) return false;
    const Comparison result =
        compare(*job_.evidence->reference(), job_.recorder.so_far(so_far), {});
    return std::ranges::count(result.differences, TableDifference::Kind::repeated,
                              &TableDifference::kind) > 0;
}

bool TrialProgress::has_run_scheduled_job(const Record& so_far) const {
    const References::Pointer known = job_.evidence->reference();
    return known &&
           is_excused_by(compare(*known, job_.recorder.so_far(so_far), {}), Rule::next_run);
}

bool TrialProgress::needs_many_polls(const Record& so_far) const {
    const References::Pointer known = job_.evidence->reference();
    // The library may also take a job from a live worker, which only a baseline can show.
    if (!known) return has_job_that_polls_recover(job_.recorder.so_far(so_far));
    return std::ranges::any_of(known->roles().libraries, &JobLibrary::recovers_by_polls) &&
           !compare(*known, job_.recorder.so_far(so_far), {}).unfinished_jobs.empty();
}

/// With --scheduled, a trial has a fixed length and processes of its own, so it cannot share its
/// wait. But a run that is a process of its own remembers nothing. Once such a trial has the
/// baseline's data, and a further run has changed nothing, it goes on only if its state is new.
bool TrialProgress::may_skip_later_runs(const Record& so_far, Milliseconds period) {
    sim::ensure(plan_.fault || has_caught_up_, "the first baseline has all its runs");
    const TimeOfDay now = job_.context.shared_time.time_of_day();
    if (has_new_events(so_far))
        if (std::string state = plan_.fault              ? state_of(so_far)
                                : has_caught_up_(so_far) ? "that of the earlier baselines"
                                                         : "";
            state != status_.state) {
            status_.state = std::move(state);
            status_.since = now;
        }
    const auto remembers = [](const Worker& each) {
        return each.clock && each.clock->has_client_with_timer();
    };
    status_.is_finished =
        !status_.state.empty() && now - status_.since > period + timing::around_run;
    if (!status_.is_finished || std::ranges::any_of(job_.pool.workers(), remembers)) return false;
    if (!plan_.fault) return true;
    TrialWrites writes = job_.recorder.so_far(so_far);
    number_runs(writes);
    return job_.evidence->waits().shortest_time_in(status_.state) == timing::far_future &&
           compare(*job_.evidence->reference(), writes, {}).differences.empty();
}

}  // namespace redeliver::tester

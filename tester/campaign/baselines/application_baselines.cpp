#include "tester/campaign/baselines/application_baselines.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ensure.h"
#include "tester/campaign/baselines/only_sqlite.h"
#include "tester/campaign/coverage/evidence_gaps.h"
#include "tester/verdict/endings/comparison.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {

Record ApplicationBaselines::run(const TrialPlan& plan) {
    job_.host.take_refused();
    Record record = job_.host.run_trial(plan, 1);
    if (job_.host.must_repeat()) return record;
    refuse_broken_baseline(job_.evidence->assessed(plan, record));
    refuse_failed_request(job_, record);
    check_refusals(job_.host, job_.setup, record);
    for (const std::string& path : job_.data.changed_files())
        job_.evidence->facts().changed_files.insert(path);
    if (!record.steps.empty()) job_.evidence->facts().steps = record.steps;
    // A probe may end before the schedule's next round.
    std::erase_if(job_.evidence->facts().steps,
                  [&](const Step& step) { return is_of_schedule(step, record); });
    parts_.profile.learn_timers(count_timers(job_.pool));
    parts_.roles.scalable = record.application.value().scalable;
    job_.evidence->facts().replicable =
        job_.context.may_add_replicas ? parts_.roles.scalable : std::set<std::string>();
    for (const Service& service : job_.context.topology.services)
        if (service.replicas > 1) job_.evidence->facts().replicable.insert(service.name);
    return record;
}

void ApplicationBaselines::spread_keys() const {
    for (Store* const store : job_.context.servers.stores()) store->spread_keys();
}

Record ApplicationBaselines::run_fresh(const TrialPlan& plan, Milliseconds ahead) {
    job_.host.prepare({Processes::fresh, start_reason::baseline, ahead});
    spread_keys();
    return run(plan);
}

Record ApplicationBaselines::run_first_again() {
    return run_fresh({.is_slow = true}, job_.idle_watch_length());
}

Record ApplicationBaselines::run_slow() try {
    const std::set<std::string> known = job_.context.calibration.endless_steps;
    Record record = run({.is_slow = true});
    // The trial that finds an endless schedule lasts far longer than any other will.
    if (known == job_.context.calibration.endless_steps || job_.host.must_repeat()) return record;
    return run_first_again();
} catch (const NotTestable&) {
    // The token of a login may have expired during the wait for its jobs.
    if (!parts_.scripts.stop_waiting_for_jobs()) throw;
    return run_first_again();
}

Record ApplicationBaselines::run_first() try {
    return run_slow();
} catch (const NotTestable& error) {
    const auto has_had_trouble = [](const Worker& worker) {
        return worker.stack_log && StackLog::may_have_harmed(worker.log->text());
    };
    if (!StackLog::may_have_harmed(error.what()) &&
        std::ranges::none_of(job_.pool.workers(), has_had_trouble))
        throw;
    if (!job_.pool.logs_stacks()) throw;
    job_.host.announce(
        fmt::format("{}; the services start again {}", error.what(), start_reason::no_hooks));
    job_.pool.log_stacks(false);
    job_.host.prepare({Processes::fresh, start_reason::no_hooks, job_.idle_watch_length()});
    return run({.is_slow = true});
}

/// Processes that have served other operations may remember what the restore has taken back.
Record ApplicationBaselines::run_second(const Record& first) {
    spread_keys();
    if (parts_.processes.are_new()) return run();
    try {
        Record second = run();
        if (job_.host.must_repeat() ||
            job_.evidence->reference_of(first, second).optional().empty())
            return second;
    } catch (const NotTestable&) {
        job_.host.discard_processes();
    }
    return run_fresh();
}

Record ApplicationBaselines::learn_by_data(Record first) {
    sim::ensure(job_.evidence->find(Purpose::baseline) == nullptr, "an operation learns once");
    Record second;
    parts_.horizon.repeat_baselines(first, first, [&] { second = run_second(first); });
    if (job_.host.must_repeat()) return {};
    // A row that only one baseline has is not compared, which must not be the doing of the hooks.
    if (!first.stacks.empty() && !job_.evidence->reference_of(first, second).optional().empty())
        first = run_first_again();
    if (job_.host.must_repeat()) return {};
    std::optional<Record> kept;
    Record third;
    parts_.horizon.repeat_baselines(first, second, [&] {
        kept = run_kept(first, second);
        third = kept ? *kept : run_fresh();
    });
    if (job_.host.must_repeat()) return {};
    std::uint32_t index = 0;
    for (const Record* const record : {&first, &second, &third})
        parts_.shared_wait.store(
            {{Purpose::baseline, 0, index++, {.is_slow = record == &first}}, *record});
    parts_.profile.learn({&first, &second, &third});
    if (const std::string why = why_nothing_is_compared(*job_.evidence->reference(),
                                                        job_.evidence->facts(), job_.setup);
        !why.empty()) {
        const std::string advice = advice_on_sqlite(job_, third);
        throw NotTestable(
            advice.empty() ? why
                           : "the application changes no data that redeliver compares: " + advice,
            telling_log(second));
    }
    describe(second);
    spares_.emplace(Processes::fresh, first);
    if (job_.setup.is_scheduled)
        spares_.emplace(Processes::kept, third);
    else if (!kept)
        try_kept_processes();
    if (!job_.evidence->facts().needs_fresh_processes) check_for_pause(first, third);
    if (kept) spares_.emplace(Processes::kept, third);
    return second;
}

/// A baseline in kept processes counts only if it agrees with the baselines of fresh processes. A
/// total that a service keeps in memory would otherwise pass for a random value.
std::optional<Record> ApplicationBaselines::run_kept(const Record& first, const Record& second) {
    if (job_.setup.is_scheduled || !parts_.processes.restore_data()) return {};
    spread_keys();
    Record record = job_.host.run_trial({}, 1);
    const ApplicationResult& result = record.application.value();
    if (record.ending == Record::Ending::undecided || !record.ended.empty() ||
        !result.request_failure.empty())
        return {};
    if (!compare(job_.evidence->reference_of(first, second), *result.writes, {})
             .differences.empty())
        return {};
    // A probe is compared with these steps, and has none with which a new process fills a cache.
    std::erase_if(job_.evidence->facts().steps,
                  [&](const Step& step) { return !record.traits.contains(step); });
    return record;
}

/// A service may remember in its own memory what restoring the data has taken back. If only the
/// first of two trials differs, that was chance.
void ApplicationBaselines::try_kept_processes() {
    const TrialPlan probe = {.is_probe = true};
    job_.evidence->facts().needs_fresh_processes = true;
    if (!parts_.processes.restore_for_probe()) return;
    const Record first = job_.host.run_trial(probe, 1);
    if (!job_.evidence->ends_like_baseline(first)) {
        if (job_.evidence->assessed(probe, first).application.value().other_values.empty()) return;
        if (!parts_.processes.restore_for_probe() ||
            !job_.evidence->ends_like_baseline(job_.host.run_trial(probe, 1)))
            return;
        const Observation& sample = parts_.shared_wait.store({{Purpose::sample}, first});
        const auto widens = [&](const Verdicts& all) { return all.references().widens(sample); };
        if (!job_.evidence->ask(widens)) return;
    }
    job_.evidence->facts().needs_fresh_processes = false;
    parts_.profile.learn({&first});
}

/// A probe ends with its work, so the next trial's request comes right after it.
void ApplicationBaselines::check_for_pause(const Record& fresh, const Record& kept) {
    const TrialPlan probe = {.is_probe = true};
    RequestProfile& profile = parts_.profile;
    profile.jumps_of_pause = 0;
    if (!parts_.horizon.may_shorten(probe) || job_.setup.is_scheduled) return;
    // Where jumps are short, a whole horizon takes hundreds of them, and most caches expire sooner.
    constexpr int short_pause = 60;
    for (const int jumps : {0, short_pause}) {
        profile.jumps_of_pause = jumps;
        const Record first = parts_.processes.run({.plan = probe}).record;
        Record next;
        parts_.horizon.repeat_baselines(fresh, kept,
                                        [&] { next = parts_.processes.run({}).record; });
        if (job_.evidence->ends_like_baseline(next) &&
            next.steps.size() >= std::max(first.steps.size(), profile.step_count())) {
            spares_.emplace(Processes::kept, next);
            return;
        }
        parts_.processes.set_needs_check(true);
    }
    profile.jumps_of_pause = RequestProfile::whole_horizon;
}

std::optional<Record> ApplicationBaselines::take_spare(Processes which) {
    if (!spares_.contains(which)) return {};
    return std::move(spares_.extract(spares_.lower_bound(which)).mapped());
}

/// A service may rely on a file that its first request has made, such as a folder for uploads.
Record ApplicationBaselines::learn_by_key() {
    Record record = run();
    if (job_.host.must_repeat() || !job_.data.has_left_files(job_.pool.processes())) return record;
    const bool had_effect = record.effects.contains(1);
    if (parts_.processes.restore_data()) {
        record = job_.host.run_trial({}, 1);
        if (record.application.value().request_failure.empty() && record.ended.empty() &&
            record.effects.contains(1) == had_effect)
            return record;
    }
    job_.evidence->facts().needs_fresh_processes = true;
    return run_fresh();
}

void ApplicationBaselines::describe(Record& record) const {
    ApplicationResult& result = record.application.value();
    const References::Pointer known = job_.evidence->reference();
    for (const Change& change : known ? known->changes_of(*result.writes) : std::vector<Change>())
        for (const std::size_t position : change.writes)
            if (const Write& write = result.writes->writes[position];
                write.cause == Write::Cause::step && write.step > 0)
                record.traits.at(record.steps.at(write.step - 1)).is_work = true;
    // The end of a long loop matters as much as its beginning.
    for (auto& [step, traits] : record.traits) {
        Step next = step;
        ++next.occurrence;
        if (traits.leaves_trace && !record.traits.contains(next))
            traits.is_incidental = traits.is_routine;
    }
    if (job_.setup.is_scheduled) mark_later_runs(record);
    for (std::uint32_t request = 0; request < job_.setup.requests.size(); ++request)
        if (job_.setup.has_key(request) && job_.setup.compares_data())
            result.keyed_requests.insert(request);
    if (job_.setup.operation.has_second_customer) result.keyed_requests.insert(0);
    result.scalable.merge(parts_.roles.scalable_in(record, job_.setup));
    result.may_run_twice = parts_.roles.may_run_twice(job_.context);
}

}  // namespace redeliver::tester

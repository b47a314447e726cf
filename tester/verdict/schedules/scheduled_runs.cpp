#include "tester/verdict/schedules/scheduled_runs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include "tester/evidence/delayed_work.h"

namespace redeliver::tester {
namespace {

/// No run is silent for longer, as far as its steps and writes are grouped.
constexpr Milliseconds silence_between_runs = timing::around_run / 3;

std::string kind_of_write(const Write& write) {
    return fmt::format("{}\n{}\n{}", write.place, write.after.has_value(),
                       masked(fmt::format("{}", fmt::join(changed_columns(write), " "))));
}

}  // namespace

ScheduledRuns::ScheduledRuns(const Record& watch, const TrialWrites& writes,
                             const IgnoreList& ignored) {
    AllSeries all = series_in(writes, ignored);
    std::set<std::string> heartbeats;
    for (const Series& each : all)
        if (each.is_heartbeat()) heartbeats.insert(each.place);
    // A counter's first write adds its row.
    std::erase_if(all, [&](const Series& each) {
        return each.is_heartbeat() || (heartbeats.contains(each.place) &&
                                       each.entries.back().at < timing::shortest_schedule);
    });
    if (!std::ranges::all_of(all, &Series::is_frequent))
        std::erase_if(all, [](const Series& each) { return each.is_frequent(); });
    for (const Series& each : all) {
        add_spans(each);
        jobs_.push_back(each.period
                            ? Job{each.runs.front().ended, each.runs.back().began, each.period}
                            : job_of_single_run(each, watch));
        have_recurred_ &= jobs_.back().period.has_value();
    }
    std::set<std::string> between;
    for (const Write& write : writes.writes) {
        const auto time =
            std::chrono::round<Milliseconds>(write.clock.value_or(writes.began) - writes.began);
        (is_during_run(time) ? own_writes_ : between).insert(kind_of_write(write));
    }
    for (const std::string& kind : between) own_writes_.erase(kind);
}

std::optional<Milliseconds> ScheduledRuns::longest_period() const {
    if (jobs_.empty() || !have_recurred_) return {};
    return std::ranges::max(jobs_, {}, &Job::period).period;
}

void ScheduledRuns::add_spans(const Series& series) {
    const Milliseconds margin =
        std::min(timing::around_run, series.period.value_or(timing::far_future) / 4);
    for (const Series::Entry& entry : series.entries) {
        Milliseconds began = entry.at - margin;
        Milliseconds ended = entry.at + margin;
        for (const auto next = spans_.upper_bound(ended);
             next != spans_.begin() && std::prev(next)->second >= began;) {
            const auto touched = spans_.extract(std::prev(next));
            began = std::min(began, touched.key());
            ended = std::max(ended, touched.mapped());
        }
        spans_[began] = ended;
    }
}

bool ScheduledRuns::is_during_run(Milliseconds time) const {
    const auto next = spans_.upper_bound(time);
    return next != spans_.begin() && std::prev(next)->second >= time;
}

/// A billing run charges the customers that are due, and the next one finds none. So the period is
/// that of the query whose reply has changed.
ScheduledRuns::Job ScheduledRuns::job_of_single_run(const Series& series, const Record& watch) {
    const Milliseconds began = series.entries.front().at;
    const auto is_near = [&](Milliseconds time) {
        return time > began - timing::around_run && time <= began + timing::margin;
    };
    std::set<std::string> shapes;
    for (const auto& [request, times] : watch.request_times)
        if (is_near(times.front())) shapes.insert(request.first);
    Job job = {.first = began};
    for (const Series::Entry& entry : series.entries)
        if (entry.at - job.first < timing::around_run) job.first = entry.at;
    std::map<std::string, std::set<Milliseconds>> later;
    for (const auto& [request, times] : watch.request_times)
        if (shapes.contains(request.first))
            later[request.first].insert(
                std::ranges::upper_bound(times, job.first + timing::around_run), times.end());
    for (const auto& [shape, times] : later)
        if (!times.empty() && *times.begin() > job.later)
            job.period = (job.later = *times.begin()) - began;
    job.has_single_run = true;
    return job;
}

Staging ScheduledRuns::staging(Milliseconds horizon) const {
    constexpr int most_runs = 120;
    const Job& fastest = *std::ranges::min_element(
        jobs_, {}, [](const Job& each) { return std::pair(each.has_single_run, each.period); });
    if (!fastest.has_single_run) horizon = std::min(horizon, most_runs * fastest.period.value());
    Milliseconds end{0};
    for (const Job& job : jobs_)
        end = std::max(end, job.first + std::max({horizon, timing::least_recovery,
                                                  2 * job.period.value_or(Milliseconds())}));
    if (fastest.has_single_run) return {.watch_for = end + timing::least_recovery};
    const Milliseconds period = fastest.period.value();
    end = fastest.later + (end - fastest.later + period / 2) / period * period + period / 2;
    return {
        .watch_for = end,
        .watch_jump = std::min(period / 4, std::max(period / 48, timing::watch_jump(period * 4)))};
}

void ScheduledRuns::mark_requests(const Record& watch, RequestHistory& history) const {
    std::map<std::string, bool> is_only_in_runs;
    for (const auto& [request, times] : watch.request_times) {
        const bool is_in_runs =
            std::ranges::all_of(times, [&](Milliseconds time) { return is_during_run(time); });
        if (is_in_runs) history.add_scheduled_reply(request.second);
        is_only_in_runs.emplace(request.first, true).first->second &= is_in_runs;
    }
    for (const auto& [shape, is_scheduled] : is_only_in_runs)
        if (is_scheduled) history.add_scheduled(shape);
}

TrialWrites ScheduledRuns::background_of(TrialWrites writes) const {
    std::erase_if(writes.writes,
                  [&](const Write& write) { return own_writes_.contains(kind_of_write(write)); });
    return writes;
}

TimeOfDay quiet_time_after(TimeOfDay now) {
    using namespace std::chrono_literals;
    constexpr auto offset = 1min + 5s;
    return std::chrono::ceil<std::chrono::duration<std::int64_t, std::ratio<600>>>(now - offset) +
           offset;
}

void number_runs(TrialWrites& trial) {
    TimeOfDay last = {};
    std::size_t run = 0;
    for (Write& write : trial.writes) {
        if (write.cause == Write::Cause::timer || !write.clock) continue;
        if (*write.clock - std::exchange(last, *write.clock) > silence_between_runs) ++run;
        write.call = run;
    }
}

void mark_later_runs(Record& baseline) {
    std::vector<std::vector<Step>> runs;
    std::chrono::microseconds last{0};
    for (const auto& [step, event] : timed_steps(baseline)) {
        if (event->at - std::exchange(last, event->at) > silence_between_runs || runs.empty())
            runs.emplace_back();
        runs.back().push_back(step);
    }
    std::set<std::string> known;
    for (const std::vector<Step>& run : runs) {
        // The start and the end of a long loop.
        constexpr std::uint32_t most_occurrences = 10;
        const bool is_known =
            std::ranges::all_of(run, [&](const Step& step) { return known.contains(step.name()); });
        std::map<std::string, std::vector<Step>> by_name;
        for (const Step& step : run) by_name[step.name()].push_back(step);
        for (const auto& [name, steps] : by_name) {
            known.insert(name);
            for (std::size_t i = 0; i < steps.size(); ++i)
                baseline.traits.at(steps[i]).is_incidental =
                    is_known || (i >= most_occurrences && i + 1 < steps.size());
        }
    }
}

}  // namespace redeliver::tester

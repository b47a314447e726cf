#pragma once

#include <functional>
#include <string>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "tester/verdict/checks.h"
#include "tester/verdict/verdicts.h"

/// Trials of an application, as lists of writes that are made by hand.
namespace redeliver::tester::recorded {

using Writes = std::vector<Write>;
/// The writes of the n-th trial. The baselines are 1 to 3.
using Script = std::function<Writes(int n)>;

inline Write insert(std::string table, Row row, Write::Kind kind = Write::Kind::row) {
    return {.kind = kind,
            .place = std::move(table),
            .key = {"id"},
            .after = std::move(row),
            .cause = Write::Cause::step,
            .writer = "worker"};
}

inline Write update(std::string table, const Row& before, Row changed) {
    changed.insert(before.begin(), before.end());
    Write write = insert(std::move(table), std::move(changed));
    write.before = before;
    return write;
}

inline Write with_cause(Write::Cause cause, Write write) {
    write.cause = cause;
    return write;
}

inline std::string key(int n) { return fmt::format("o-{}", n); }

/// As in a real run, the first baseline is two hours ahead, and later trials are further.
inline TimeOfDay start_of(int n) {
    using namespace std::chrono_literals;
    return std::chrono::sys_days(2026y / 12 / 28) + 8h + n * 1s +
           (n == 1  ? 2h
            : n > 3 ? (n - 3) * 2h
                    : 0h);
}

inline std::string time(int n, int days_ahead = 0) {
    return fmt::format("{:%Y-%m-%d %H:%M:%S}+00",
                       fmt::gmtime(std::chrono::system_clock::to_time_t(
                           start_of(n) + std::chrono::days(days_ahead))));
}

inline TrialWrites trial(int n, Writes writes) {
    for (Write& write : writes)
        if (write.cause != Write::Cause::unknown) write.clock = start_of(n);
    const TimeOfDay machine = start_of(0) + std::chrono::seconds(n);
    return {std::move(writes), key(n), start_of(n), start_of(n) + std::chrono::hours(2),
            machine,           machine};
}

inline Reference::Evidence evidence_of(const Script& script, Writes idle = {}) {
    return {.baselines = {trial(1, script(1)), trial(2, script(2)), trial(3, script(3))},
            .idle = {trial(0, std::move(idle))}};
}

inline Record record_of(TrialWrites writes, bool has_failed = false) {
    Record record = {.was_struck = true, .has_worker_clock = true};
    ApplicationResult& result = record.application.emplace();
    result.request_failure = has_failed ? "exit code 22" : "";
    result.calls = {{.failure = result.request_failure}};
    result.writes = std::make_shared<const TrialWrites>(std::move(writes));
    return record;
}

inline Setup setup_of(const IgnoreList& ignored = {}) {
    return {.messages = 1,
            .services = {"api: ./api"},
            .requests = {"./order {key}"},
            .ignored = ignored};
}

inline Evidence stored(const Reference::Evidence& lists) {
    Evidence evidence;
    for (const auto& [purpose, trials] :
         {std::pair(Purpose::idle, &lists.idle), std::pair(Purpose::baseline, &lists.baselines),
          std::pair(Purpose::sample, &lists.controls)})
        for (std::uint32_t i = 0; i < trials->size(); ++i)
            evidence.add({{purpose, 0, i}, record_of((*trials)[i])});
    return evidence;
}

/// A kill after the trial's one step. A mail with `step` 1 is the last write before it.
inline Record assessed(const Reference& reference, TrialWrites writes, bool has_failed = false) {
    for (std::size_t i = 0; i < writes.writes.size(); ++i)
        if (writes.writes[i].kind == Write::Kind::mail && writes.writes[i].step == 1)
            writes.writing_steps.push_back({1, "", i});
    Record record = record_of(std::move(writes), has_failed);
    record.steps = {{"DATA", 1}};
    record.fault_positions = {1};
    const Evidence evidence = stored(reference.evidence());
    const Setup setup = setup_of(reference.evidence().ignored);
    return Verdicts(evidence, setup)
        .assessed({.fault = PlannedFault{record.steps[0], Fault::killed_after}}, record);
}

inline std::vector<Breach> breaches_of(const Reference& reference, const TrialWrites& writes,
                                       bool has_failed = false) {
    return judge(assessed(reference, writes, has_failed), {{1, 1}});
}

/// `LOST`, or empty for a pass.
inline std::string verdict_of(const Record& record) {
    std::string words;
    for (const Breach& breach : judge(record, {{1, 1}}))
        words += fmt::format("{}{}", words.empty() ? "" : ", ", info_of(breach.promise).breach);
    return words;
}

inline std::string verdict_of(const Reference& reference, const TrialWrites& writes,
                              bool has_failed = false) {
    return verdict_of(assessed(reference, writes, has_failed));
}

}  // namespace redeliver::tester::recorded

#pragma once

#include <functional>
#include <string>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "tester/checks/checks.h"
#include "tester/endings/comparison.h"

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

inline std::vector<Breach> breaches_of(const Reference& reference, const TrialWrites& writes,
                                       bool has_failed = false) {
    Record record = {.effects = {{1, 1}}};
    record.application = {compare(reference, writes, has_failed), has_failed ? "exit code 22" : ""};
    return judge(record, {{1, 1}});
}

/// `LOST`, or empty for a pass.
inline std::string verdict_of(const Reference& reference, const TrialWrites& writes,
                              bool has_failed = false) {
    std::string words;
    for (const Breach& breach : breaches_of(reference, writes, has_failed))
        words += fmt::format("{}{}", words.empty() ? "" : ", ", info_of(breach.promise).breach);
    return words;
}

}  // namespace redeliver::tester::recorded

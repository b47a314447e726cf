#pragma once

#include <cstdint>
#include <vector>

#include "sim/names.h"

/// How runs are numbered and written.
///
/// The n-th message of a workload becomes `run-n`. A gateway that is handed the same message again
/// makes up a new id, as it would in life: `run-nb`, then `run-nc`. Where the idempotency key
/// works, that second id never becomes a row.
namespace redeliver::model {

/// How many ids one message may give rise to.
inline constexpr std::uint32_t ids_per_intention = 16;

/// The id that the `handling`-th handling (from 1) of the `message`-th message (from 1) makes up.
constexpr sim::Subject run_of(std::uint32_t message, std::uint32_t handling = 1) {
    return sim::subject_of(sim::first_free_series + handling - 1, message);
}

/// Where a subject has its series. What follows is asked several times for each step, and so leaves
/// the number where it is.
inline constexpr auto series_mask = static_cast<std::uint32_t>(sim::subject_of(sim::max_series, 0));

/// The message that a run came from, as its first id: equal for `run-6` and `run-6b`.
constexpr sim::Subject intention_of(sim::Subject run) {
    return sim::Subject{(static_cast<std::uint32_t>(run) & ~series_mask) |
                        static_cast<std::uint32_t>(run_of(0))};
}

constexpr bool is_run(sim::Subject subject) {
    const std::uint32_t from_first =
        static_cast<std::uint32_t>(subject) - static_cast<std::uint32_t>(run_of(0));
    return (from_first & series_mask) <
           static_cast<std::uint32_t>(sim::subject_of(ids_per_intention, 0));
}

/// The series as a world wants them.
std::vector<sim::Series> run_series();

}  // namespace redeliver::model

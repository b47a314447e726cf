#pragma once

#include <optional>
#include <string>

#include "tester/evidence/values/changes.h"

/// A program may store or send how long something has taken. Such a duration is no longer than the
/// trial up to its write, unlike one that the program has been given, as in `valid for 15 minutes`.
namespace redeliver::tester {

/// Whether the cell has a measured duration, such as `00:00:00.014` or `down for 32 seconds`.
bool has_measured_duration(const Cell& cell);
/// The value of `found` with the duration of `usual` wherever both have measured one. Nothing if
/// that changes nothing.
std::optional<std::string> with_usual_durations(const Cell& found, const Cell& usual);
/// Whether the cell is a plain number of seconds or milliseconds that may have been measured.
bool may_be_measured_number(const Cell& cell);

}  // namespace redeliver::tester

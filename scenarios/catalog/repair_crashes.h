#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace redeliver::scenarios {

/// For a built-in story that is suggested as a fix, returns the result of injecting a crash at
/// every step. The text starts with `survives a crash at every step`, or describes a crash that
/// breaks the story. Returns nothing for other stories.
///
/// Some of these searches take minutes, so repair_crashes.json stores their results.
/// tests/advice/repair_crashes.py writes and checks that file.
std::optional<std::string> crash_result_of(std::string_view repair);

}  // namespace redeliver::scenarios

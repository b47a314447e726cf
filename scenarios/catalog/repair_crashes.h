#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace redeliver::scenarios {

/// What a crash at every step does to an included story that is offered as a repair: `survives a
/// crash at every step`, or a clause that names a crash which breaks it. Nothing for other stories.
///
/// Some of these searches take minutes, so repair_crashes.json stores their results.
/// tests/advice/repair_crashes.py writes and checks that file.
std::optional<std::string> crash_result_of(std::string_view repair);

}  // namespace redeliver::scenarios

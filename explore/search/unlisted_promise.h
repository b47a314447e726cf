#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// A note for a promise that broke in `violated` of `trials`, if a pipeline declares it and the
/// story's `expect` leaves it out. The story passes, which its author is unlikely to expect.
std::optional<std::string> unlisted_promise_note(const Scenario& story, std::string_view promise,
                                                 std::uint64_t violated, std::uint64_t trials);

}  // namespace redeliver::scenarios

#include "explore/search/unlisted_promise.h"

#include <fmt/format.h>

#include "explore/trial/judgement.h"
#include "scenarios/story/system_kind.h"
#include "sim/words.h"

namespace redeliver::scenarios {

std::optional<std::string> unlisted_promise_note(const Scenario& story, std::string_view promise,
                                                 std::uint64_t violated, std::uint64_t trials) {
    if (violated == 0 || expected_of(story, promise) != Expected::nothing) return {};
    const SystemKind& system = system_of(story);
    // Only a pipeline has handlers, and only its promises are written in the story itself.
    if (system.handler_steps().empty() || system.is_implied(promise)) return {};
    return fmt::format(
        "{} broke in {} of {}: the pipeline declares it, but \"expect\" leaves it out; to fail the "
        "story, add it to expect.holds",
        promise, sim::grouped(violated), sim::counted(trials, "trial"));
}

}  // namespace redeliver::scenarios

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "properties/checking/verdict.h"
#include "properties/delivery/outcomes.h"
#include "scenarios/story/case.h"

namespace redeliver::scenarios {

/// What the same seeds of a whole story come to as it is, and with a change.
struct Price {
    /// The number of seeds, unless the trials of the story are too long for the budget.
    static constexpr std::uint64_t most_seeds = 100;

    properties::Outcomes before;
    properties::Outcomes after;
    std::uint64_t seeds = most_seeds;
    std::uint64_t broken_before = 0;  ///< The seeds that break the promise without the change.
    /// With the change, a healthy message is retried without end in some seed.
    bool has_endless_retry = false;
    /// With the change, some seed tests the promise. Seeds without faults may never do that.
    bool has_held = false;
};

/// A trial in which a changed system violates a promise.
struct Counterexample {
    Case trial;
    std::string promise;
    properties::Breach breach = properties::Breach::done;
};

/// What every single fault at every step has shown of a change.
struct Proof {
    bool is_finished = false;
    std::uint64_t trials = 0;
    /// A fault that breaks the explained promise, with the change as without it.
    std::optional<sim::Fault> still_broken_by = {};
    /// A promise that a single fault breaks only with the change.
    std::string newly_broken = {};
    /// The faults that do not count, because they last longer than a promise's deadline.
    std::uint64_t beyond_deadline = 0;
    /// The longest outage that the case survives, if a longer one breaks it.
    std::optional<Duration> longest_outage = {};
    /// After some fault, a healthy message is retried without end.
    bool has_endless_retry = false;
    /// Some trial has tested the explained promise, and it held.
    bool has_held = false;
};

/// The command with which a user confirms a change, and what it will say.
struct FixCheck {
    std::string command;
    std::optional<std::string> file = {};  ///< The repaired story, if it was saved.
    /// Why the command will not exit with 0, one sentence each.
    std::vector<std::string> remains = {};
    /// The trials that were run, if a limit stopped the check before its end.
    std::optional<std::uint64_t> stopped_after = {};
};

/// A change to the system with which the whole story keeps the promise that the case broke, and
/// every other that it kept.
struct Variation {
    enum class Origin : std::uint8_t {
        repair,  ///< what the story names as its repair
        amount,  ///< another number or duration
        usual,   ///< the default value
        other    ///< another policy, or a Redesign
    };
    enum class Faults : std::uint8_t {
        strike,  ///< every fault of the case fires again
        miss     ///< some do not, because the change removes their step
    };
    /// The whole change as one argument of `--set`: `worker.idle_threshold=41s`.
    std::string setting;
    std::string was;  ///< The value in the story: `30s`.
    Origin origin = Origin::other;
    Faults faults = Faults::strike;
    /// Promises that the case kept and now breaks, though the whole story comes to no more harm.
    std::vector<std::string> also_breaks = {};
    /// Of an amount: the nearest value found with which the promise still breaks, `40s`.
    std::optional<std::string> still_breaks = {};
    Price price = {};
    Proof proof = {};
    /// How many values or named repairs it combines.
    std::size_t parts = 1;
    /// How many other promises the failing trial still breaks with this value, and should not.
    std::size_t violations_left = 0;

    // Only a Redesign has these.
    std::string says = {};
    struct Edit {
        std::string path;
        std::optional<std::string> before;  ///< Nothing if the story does not write it.
        std::string after;
    };
    std::vector<Edit> edits = {};
    bool only_retries_longer = false;
    std::vector<std::string> guards = {};
    bool drops_messages = false;
    /// How it holds up healthy messages, as a clause. Empty if it does not.
    std::string harm = {};
    /// The command line adds it, because only that knows how the story was run.
    std::optional<FixCheck> check = {};

    /// The change as arguments of `--set`, one for each edit.
    std::vector<std::string> settings() const {
        std::vector<std::string> all;
        all.reserve(edits.size());
        for (const Edit& edit : edits) all.push_back(edit.path + "=" + edit.after);
        return all.empty() ? std::vector{setting} : all;
    }

    bool is_fix() const {
        return proof.is_finished && !proof.still_broken_by && proof.newly_broken.empty() &&
               !only_retries_longer && harm.empty();
    }
};

}  // namespace redeliver::scenarios

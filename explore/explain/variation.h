#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "explore/trial/story_names.h"
#include "properties/checking/verdict.h"
#include "properties/delivery/outcomes.h"
#include "scenarios/story/case.h"

namespace redeliver::explore {

/// The cost of a change: the outcomes of the same seeds of a story, without the change and with it.
struct Price {
    /// The number of seeds to compare. Fewer are used if the story's trials are too long.
    static constexpr std::uint64_t most_seeds = 100;

    properties::Outcomes before;
    properties::Outcomes after;
    std::uint64_t seeds = most_seeds;
    std::uint64_t broken_before = 0;  ///< How many seeds break the promise without the change.
    /// With the change, a healthy message is retried without end in some seed.
    bool has_endless_retry = false;
    /// With the change, the promise is tested and holds in some seed. Seeds without faults may
    /// never test it.
    bool has_held = false;
};

/// A trial in which a changed system violates a promise.
struct Counterexample {
    Case trial;
    std::string promise;
    properties::Breach breach = properties::Breach::done;
};

/// The result of testing a change with one fault per trial, at every step. See ProofTrials.
struct Proof {
    bool is_finished = false;
    std::uint64_t trials = 0;
    /// A fault that still breaks the explained promise with the change.
    std::optional<sim::Fault> still_broken_by = {};
    /// A promise that a single fault breaks only with the change.
    std::string newly_broken = {};
    /// How many faults were ignored because they last longer than the promise's deadline.
    std::uint64_t beyond_deadline = 0;
    /// The longest outage that the case survives, if a longer one breaks it.
    std::optional<Duration> longest_outage = {};
    /// After some fault, a healthy message is retried without end.
    bool has_endless_retry = false;
    /// Some trial has tested the explained promise, and it held.
    bool has_held = false;
    /// A number of workers, above the story's, with which the explained promise still breaks.
    std::optional<std::uint32_t> broken_with_workers = {};
};

/// The command that a user can run to confirm a change, and what that command will report.
struct FixCheck {
    std::string command;
    std::optional<std::string> file = {};  ///< The repaired story, if it was saved.
    /// Why the command will not exit with 0, one sentence each.
    std::vector<std::string> remains = {};
    /// The command will report the very promise that the change was meant to repair.
    bool breaks_same_promise = false;
    /// How many trials were run, if a limit stopped the check before its end.
    std::optional<std::uint64_t> stopped_after = {};
};

/// A change to the system that may fix a broken promise, and the results of testing that change.
struct Variation {
    enum class Origin : std::uint8_t {
        repair,  ///< the value from the story's `repaired_by`
        amount,  ///< another number or duration
        usual,   ///< the default value
        other    ///< another policy, or a Redesign
    };
    enum class Faults : std::uint8_t {
        strike,  ///< every fault that fired in the case fires again
        miss     ///< some fault no longer fires, e.g. because the change removes its step
    };
    /// The whole change as one argument of `--set`: `worker.idle_threshold=41s`.
    std::string setting;
    std::string was;  ///< The old value, such as `30s`. May be empty for a Redesign.
    Origin origin = Origin::other;
    Faults faults = Faults::strike;
    /// Promises that the change newly breaks in the case, although the whole story gets no worse.
    std::vector<std::string> also_breaks = {};
    /// For a number or duration: the nearest value found with which the promise still breaks, such
    /// as `40s`.
    std::optional<std::string> still_breaks = {};
    Price price = {};
    Proof proof = {};
    /// How many settings or named repairs the change combines.
    std::size_t parts = 1;
    /// How many other promises that need a fix are still broken in the failing trial.
    std::size_t violations_left = 0;

    // The next members, up to `drops_messages`, describe a Redesign (a named repair) or a pair of
    // settings. `only_retries_longer` is also set for a number or duration that survives only short
    // outages.
    std::string says = {};
    struct Edit {
        std::string path;
        std::optional<std::string> before;  ///< Empty if the story does not set this path.
        std::string after;
    };
    std::vector<Edit> edits = {};
    bool only_retries_longer = false;
    std::vector<std::string> guards = {};
    bool drops_messages = false;
    /// A clause that says how the change harms healthy messages: they wait far longer, or are
    /// retried without end. Empty if it does neither.
    std::string harm = {};
    /// Filled in by the command-line code, which alone knows how the story was run.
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
               !proof.broken_with_workers && !only_retries_longer && harm.empty();
    }
    /// The check may try kinds of fault that the proof has left out, so it has the last word.
    bool passes() const { return is_fix() && !(check && check->breaks_same_promise); }
};

}  // namespace redeliver::explore

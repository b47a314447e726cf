#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tester/findings/effect_table.h"
#include "tester/findings/tried.h"

namespace redeliver::tester {

/// One effect, and what a kill just after it leaves.
struct EffectRow {
    /// Of several trials, the last of these counts.
    enum class Outcome : std::uint8_t {
        not_tried,
        safe,
        /// The data differs, and a rule or an answer allows that.
        allowed,
        undecided,
        question,
        accepted,
        damaged
    };

    const Course* course = nullptr;
    /// See `FaultSite::position`. The row of a loop stands for several.
    std::vector<std::uint32_t> positions = {};
    std::string name = {};
    std::optional<SourceLine> source = {};
    Outcome outcome = Outcome::not_tried;
    Damage damage = {};
    /// The faults and the events of one trial with that outcome.
    TrialPlan plan = {};
    std::vector<std::string> events = {};
};

/// Each course is followed by its branches. The start of a course has a row only if a kill there
/// does harm. The rows point into the table.
std::vector<EffectRow> effect_rows(const EffectTable& table, const std::vector<Tried>& trials);

}  // namespace redeliver::tester

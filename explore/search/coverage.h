#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "explore/trial/story_names.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::explore {

class JournalEntry;

/// Which handlers, steps and branches of a design the trials reached. Counts add up in any order.
struct Coverage {
    /// For each of DesignOutline::coverage_points, how many trials reached it.
    std::vector<std::uint64_t> trials = {};
    /// How many trials ended while a message was still being retried without limit.
    std::uint64_t endless_retries = 0;

    static Coverage of(const Scenario& story);
    void count(const Judged& trial);
    void add(const Coverage& more);
    void pass(JournalEntry& entry);
};

/// The coverage points that no trial has reached, apart from those in `expect.unreached`. If a
/// branch never ran, its steps are not listed too.
std::vector<CoveragePoint> unreached_points(const Scenario& story, const Coverage& coverage);
/// Describes an unreached point, for example:
/// `the handler reaper never ran: no step gives a row the status 'pendng'`
std::string sentence_of(const CoveragePoint& unreached);
/// Warnings about the design that change no verdict. Unreached points are not included.
std::vector<std::string> design_warnings(const Scenario& story, const Coverage& coverage);
/// design_warnings, followed by the unreached points. Use it where not every point must be reached.
std::vector<std::string> design_notes(const Scenario& story, const Coverage& coverage);

}  // namespace redeliver::explore

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

class JournalEntry;

/// What some trials have shown of a design, apart from its promises. Counts add up in any order.
struct Coverage {
    /// For each of SystemKind::coverage_points, the trials that reached it.
    std::vector<std::uint64_t> trials = {};
    /// The trials that ended while a message was retried without end.
    std::uint64_t endless_retries = 0;

    static Coverage of(const Scenario& story);
    void count(const Judged& trial);
    void add(const Coverage& more);
    void pass(JournalEntry& entry);
};

/// The points that no trial has reached, apart from those in `expect.unreached`. If a branch never
/// ran, its steps are not listed too.
std::vector<CoveragePoint> unreached_points(const Scenario& story, const Coverage& coverage);
/// `the handler reaper never ran: no step gives a row the status 'pendng'`
std::string sentence_of(const CoveragePoint& unreached);
/// What a reader should know although it changes no verdict. It leaves out the unreached points.
std::vector<std::string> design_warnings(const Scenario& story, const Coverage& coverage);
/// The warnings, and then the unreached points, for trials that need not reach them.
std::vector<std::string> design_notes(const Scenario& story, const Coverage& coverage);

}  // namespace redeliver::scenarios

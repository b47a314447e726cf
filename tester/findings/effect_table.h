#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/course.h"
#include "tester/world/sources/source_lines.h"

namespace redeliver::tester {

/// The effects of one operation in their order, which is the scale on which its faults are placed.
struct EffectTable {
    using CoursePointer = std::shared_ptr<const Course>;

    /// Those of the baseline, and then each branch once.
    std::vector<CoursePointer> courses = {};
    /// By `Course::key`: the names of the steps whose error leads into that branch.
    std::map<std::string, std::set<std::string>> errors = {};
    /// The events of one kill for each `row_key`.
    std::map<std::string, std::vector<std::string>> kills = {};
    std::vector<Sources> sources = {};
    /// The same branch has other occurrences of its steps after another error.
    std::map<PlannedFault, CoursePointer> branches = {};
    /// The names of all steps of any baseline. One that only some have, as when it fills a cache,
    /// makes no branch.
    std::set<std::string> usual_steps = {};

    /// `course` is null for a step of the baseline. Nothing unless the line is certain.
    std::optional<SourceLine> source_of(const Course* course, const Step& step) const;
};

std::string row_key(const Course& course, std::uint32_t position);
/// Whether it is one of the plain kills that fill the table.
bool is_plain_kill(const PlannedFault& fault);

/// `single` is a worker's trial with one message, which alone has the steps that name none.
EffectTable effect_table_of(const Record& baseline, const Record* single, const Record& points,
                            const Effects& expected);
/// Keeps the branch of a trial with an error, and the events of one with a kill.
void add_trial(EffectTable& table, const TrialPlan& plan, const Record& record, bool has_damage);

/// Where the last fault has come in the work on `message`. 0 means the message of that fault.
FaultSite site_in(const EffectTable& table, const TrialPlan& plan, const Record& record,
                  std::uint32_t message = 0);

}  // namespace redeliver::tester

#include "tester/evidence/course.h"

#include <algorithm>
#include <initializer_list>

namespace redeliver::tester {

bool CourseStep::touches(std::string_view place) const {
    if (place == step.command) return true;
    // Either name may have a server, a database or a schema before it.
    return !target.empty() &&
           (place == target || place.ends_with("." + target) || place.ends_with(" " + target) ||
            target.ends_with("." + std::string(place)));
}

std::string Course::name_before(std::uint32_t position) const {
    if (position == 0) return std::string(error ? error_name : start_name);
    return effects.at(position - 1).name;
}

std::string Course::name_after(std::uint32_t position) const {
    return position < effects.size() ? effects[position].name : std::string(end_name);
}

FaultFamily family_of(const PlannedFault& planned) {
    using enum FaultFamily;
    if (planned.fault == Fault::backlog) return other;
    const Fault fault = planned.injected();
    const auto is_among = [&](std::initializer_list<std::string_view> names) {
        return std::ranges::contains(names, fault.name);
    };
    if (kills(fault) ||
        is_among({"killed twice", "killed late", "child killed", "terminated", "deployment"}))
        return stop;
    if (fault == Fault::answer_lost) return lost_reply;
    if (fault == Fault::requests_overlap) return overlap;
    if (is_among({"second replica", "paused", "short pause", "slow work"})) return pause;
    return is_among({"request lost", "failed", "failed in part", "always fails", "memory full",
                     "deadlock", "short outage", "long outage", "lasting outage", "timed out",
                     "cancelled", "blocked", "broker restarts", "leader moves", "silent connection",
                     "call never answered"})
               ? error
               : other;
}

std::set<Step> writing_steps_of(const Record& record) {
    std::set<Step> steps;
    const auto writes = record.application ? record.application->writes : nullptr;
    for (const WritingStep& each : writes ? writes->writing_steps : std::vector<WritingStep>()) {
        // Another service may have begun a step while this one ran.
        std::size_t position = std::min(each.position, record.steps.size());
        while (position > 0 && record.steps[position - 1].service != each.service) --position;
        if (position > 0) steps.insert(record.steps[position - 1]);
    }
    return steps;
}

bool is_effect_by_role(const StepTraits& traits, bool knows_writes) {
    if (traits.is_fetch || traits.settles || traits.is_late || traits.changes_broker) return true;
    if (!traits.leaves_trace) return false;
    // A broker reports each change of its data, but not what its subscribers do.
    if (traits.is_for_broker) return traits.access == model::Access::unknown;
    if (!traits.is_for_store()) return true;
    // A commit that is not known to have written ends a transaction that has only read.
    return knows_writes ? traits.may_write_rows() : traits.access != model::Access::reads;
}

}  // namespace redeliver::tester

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tester/findings/tried.h"

/// Trials with a site and damage, written by hand.
namespace redeliver::tester::located_trials {

using CoursePointer = std::shared_ptr<const Course>;

/// Each of its steps is an effect.
inline CoursePointer course_of(const std::string& service, const std::vector<std::string>& effects,
                               std::uint32_t number = 0) {
    Course course = {.key = service, .service = service, .number = number};
    for (const std::string& name : effects) {
        const auto index = static_cast<std::uint32_t>(course.steps.size());
        course.steps.push_back({.step = {.command = name, .message = 1, .service = service},
                                .name = name,
                                .position = index,
                                .is_effect = true});
        course.effects.push_back({.name = name, .steps = {index}});
    }
    return std::make_shared<const Course>(course);
}

inline Harm lost(const std::string& place, const std::string& column = {}) {
    return {Harm::Rank::only_written, Promise::none_lost, place, column};
}
inline Harm twice(const std::string& place) {
    return {place == "mail" ? Harm::Rank::sent : Harm::Rank::only_written, Promise::none_twice,
            place};
}

/// The fault comes when `position` effects are done, and the next one is not.
inline Tried trial(const CoursePointer& course, std::uint32_t position, const Damage& damage = {},
                   Fault fault = Fault::killed_before) {
    Tried tried = {.fault = {course->steps.at(position).step, fault}};
    tried.site = {family_of(tried.fault), course, position, position};
    if (tried.site.family == FaultFamily::other) tried.site = {};
    if (damage.empty()) return tried;
    tried.outcome = Tried::Outcome::broken;
    tried.breaches = {{.promise = damage.begin()->kind,
                       .message = 1,
                       .site = tried.site,
                       .damage = damage,
                       .new_damage = damage}};
    return tried;
}

}  // namespace redeliver::tester::located_trials

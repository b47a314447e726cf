#include "exercises/marks.h"

#include <fmt/format.h>

#include <numeric>

#include "exercises/story_check.h"
#include "exercises/worker_check.h"
#include "scenarios/json/bad_input.h"

namespace redeliver::exercises {

namespace {

Failure check_part(const Exercise& exercise, const Part& part, const Answer& answer,
                   const Conditions& conditions, AnswerCoverage& coverage) {
    for (const scenarios::json::Value& check : part.checks)
        if (Failure failure = exercise.is_simulated()
                                  ? check_story(exercise, check, answer, conditions, coverage)
                                  : check_worker(exercise, check, answer, conditions))
            return failure;
    return {};
}

}  // namespace

std::uint64_t Marks::total() const {
    return std::accumulate(points.begin(), points.end(), std::uint64_t{0});
}

Marks no_points(const Exercise& exercise, const std::string& reason) {
    return {.exercise = &exercise,
            .points = std::vector<std::uint64_t>(exercise.parts.size()),
            .reasons = {reason}};
}

Marks grade_answer(const Exercise& exercise, const Answer& answer, const Conditions& conditions) {
    try {
        AnswerCoverage coverage;
        if (exercise.keeps)
            if (const Failure failure =
                    check_part(exercise, *exercise.keeps, answer, conditions, coverage))
                return no_points(exercise, fmt::format("{}. Required for any points: {}", *failure,
                                                       exercise.keeps->text));
        Marks marks{.exercise = &exercise};
        for (const Part& part : exercise.parts) {
            const Failure failure = check_part(exercise, part, answer, conditions, coverage);
            marks.points.push_back(failure ? 0 : part.points);
            if (failure) marks.reasons.push_back(fmt::format("part {}: {}", part.name, *failure));
        }
        marks.notes = coverage.notes;
        return marks;
    } catch (const scenarios::BadInput& error) {
        return no_points(exercise, error.what());
    }
}

}  // namespace redeliver::exercises

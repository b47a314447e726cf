#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/ensure.h"
#include "sim/operation.h"
#include "sim/step.h"

namespace redeliver::sim {

/// The last step about a subject.
struct LastStep {
    Instant at{};
    StepNumber number = no_step;
};

/// Per subject: its last step, and how often each kind of operation has been performed for it.
///
/// One dense row per subject, so that counting costs an index and not a search. A byte does for
/// nearly every count, and there may be millions of subjects: only what outgrows it is looked up.
class SubjectTable {
public:
    explicit SubjectTable(std::size_t operation_kinds) : kinds_(operation_kinds) {}

    /// Before anything is counted: there are so many kinds after all.
    void widen(std::size_t operation_kinds) {
        ensure(std::ranges::all_of(series_, [](const Rows& rows) { return rows.counts.empty(); }),
               "operations are added before anything happens");
        kinds_ = operation_kinds;
    }

    LastStep& last_step(Subject subject) {
        return series_with(subject).last_steps[number_of(subject)];
    }

    /// Counts one more operation and says which occurrence it is, from 1.
    std::uint32_t count(Subject subject, OperationKind operation) {
        std::uint8_t& few = count_of(subject, operation);
        return few < outgrown - 1 ? ++few : count_many(subject, operation);
    }

    /// How often it has been performed so far.
    std::uint32_t performed(Subject subject, OperationKind operation) {
        const std::uint8_t few = count_of(subject, operation);
        return few < outgrown ? few : many_[{subject, operation}];
    }

private:
    static constexpr std::uint8_t outgrown = 0xff;

    struct Rows {
        std::size_t size = 0;
        std::vector<LastStep> last_steps;
        std::vector<std::uint8_t> counts;
    };

    std::uint8_t& count_of(Subject subject, OperationKind operation) {
        ensure(operation < kinds_, "an operation is one of those the world was given");
        return series_with(subject).counts[number_of(subject) * kinds_ + operation];
    }

    /// The rows of a subject's series, its own among them.
    Rows& series_with(Subject subject) {
        Rows& rows = series_[series_of(subject)];
        if (number_of(subject) >= rows.size) [[unlikely]]
            make_row(rows, number_of(subject));
        return rows;
    }

    [[gnu::noinline]] std::uint32_t count_many(Subject subject, OperationKind operation) {
        std::uint8_t& few = count_of(subject, operation);
        std::uint32_t& many = many_[{subject, operation}];
        if (few < outgrown) many = few++;
        return ++many;
    }

    [[gnu::noinline]] void make_row(Rows& rows, std::uint32_t number) const {
        constexpr std::size_t at_a_time = 16;
        rows.size = (number / at_a_time + 1) * at_a_time;
        rows.last_steps.resize(rows.size);
        rows.counts.resize(rows.size * kinds_);
    }

    std::size_t kinds_;
    std::array<Rows, max_series + 1> series_;
    std::map<std::pair<Subject, OperationKind>, std::uint32_t> many_;
};

}  // namespace redeliver::sim

#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <map>
#include <vector>

#include "sim/ensure.h"
#include "sim/operation.h"
#include "sim/packed_rows.h"
#include "sim/step.h"
#include "sim/subject_places.h"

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
    explicit SubjectTable(std::size_t operation_kinds)
        : kinds_(operation_kinds), rows_(row_bytes()) {
        forget_recent();
    }

    /// Before anything is counted: there are so many kinds after all.
    void widen(std::size_t operation_kinds) {
        ensure(rows_.size() == 0, "operations are added before anything happens");
        kinds_ = operation_kinds;
        rows_ = PackedRows(row_bytes());
    }

    /// It stays there until another subject is asked for.
    LastStep& last_step(Subject subject) { return *static_cast<LastStep*>(row_of(subject)); }

    /// Whether that takes no search.
    bool is_recent(Subject subject) { return recent_of(subject).subject == subject; }

    /// Counts one more operation and says which occurrence it is, from 1.
    std::uint32_t count(Subject subject, OperationKind operation) {
        std::uint8_t& few = count_of(subject, operation);
        return few < outgrown - 1 ? ++few : count_many(subject, operation);
    }

    /// How often it has been performed so far.
    std::uint32_t performed(Subject subject, OperationKind operation) {
        const std::uint8_t few = count_of(subject, operation);
        return few < outgrown ? few : many_of(subject)[operation];
    }

private:
    static constexpr std::uint8_t outgrown = 0xff;

    /// The way to the row of a subject that was asked for lately.
    struct Recent {
        Subject subject = Subject::none;
        void* row = nullptr;
    };

    /// The last step, and then the counts.
    std::size_t row_bytes() const { return sizeof(LastStep) + (kinds_ + 7) / 8 * 8; }

    std::uint8_t& count_of(Subject subject, OperationKind operation) {
        ensure(operation < kinds_, "an operation is one of those the world was given");
        return static_cast<std::uint8_t*>(row_of(subject))[sizeof(LastStep) + operation];
    }

    Recent& recent_of(Subject subject) {
        return recent_[static_cast<std::uint32_t>(subject) * 0x9e37'79b1 >> 25];
    }
    void* row_of(Subject subject) {
        const Recent& recent = recent_of(subject);
        return recent.subject == subject ? recent.row : look_up(subject);
    }
    /// An empty place names a subject that is looked for in another.
    void forget_recent() {
        recent_ = {};
        recent_of(Subject::none).subject = Subject{1};
    }

    /// Nodes poll, and so outgrow their bytes sooner or later; hardly anything else does.
    std::vector<std::uint32_t>& many_of(Subject subject) {
        const bool is_node = series_of(subject) == node_series;
        if (is_node && number_of(subject) >= many_of_nodes_.size())
            many_of_nodes_.resize(number_of(subject) + 1);
        auto& counts = is_node ? many_of_nodes_[number_of(subject)] : many_[subject];
        if (counts.empty()) counts.resize(kinds_);
        return counts;
    }

    [[gnu::noinline]] std::uint32_t count_many(Subject subject, OperationKind operation) {
        std::uint8_t& few = count_of(subject, operation);
        std::uint32_t& many = many_of(subject)[operation];
        if (few < outgrown) many = few++;
        return ++many;
    }

    [[gnu::noinline]] void* look_up(Subject subject) {
        const std::uint32_t place = places_[subject];
        if (rows_.pack_old()) forget_recent();
        if (place == rows_.size()) std::memset(rows_.grow(), 0, row_bytes());
        return (recent_of(subject) = {subject, rows_[place]}).row;
    }

    std::size_t kinds_;
    SubjectPlaces places_;
    PackedRows rows_;
    std::array<Recent, 128> recent_{};
    std::vector<std::vector<std::uint32_t>> many_of_nodes_;
    std::map<Subject, std::vector<std::uint32_t>> many_;
};

}  // namespace redeliver::sim

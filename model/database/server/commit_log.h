#pragma once

#include <cstdint>
#include <deque>
#include <utility>

#include "model/database/rows/relation.h"
#include "model/database/rows/results.h"
#include "model/database/rows/schema.h"
#include "sim/time.h"

namespace redeliver::model::database {

/// What it takes to undo the latest commits, newest first.
class CommitLog {
public:
    struct Change {
        sim::WallTime at;  ///< Of its commit, so that a commit is kept or undone as a whole.
        TableId table;
        RowId row;  ///< Where it was; elsewhere if it has since been deleted and restored.
        std::uint64_t birth;
        std::uint64_t stamp_before;
        Rows before;  ///< One row, or none if the commit inserted it.
        enum class Left : std::uint8_t { nothing, row } left;
    };

    void add(Change&& change) { changes_.push_back(std::move(change)); }

    /// Forgets how to undo commits up to that time.
    void trim(sim::WallTime until) {
        while (!changes_.empty() && changes_.front().at <= until) changes_.pop_front();
    }

    /// Whether the newest commit is later; all older than one that is not are kept, whatever their
    /// time, so that what remains is a prefix even if the clock was set back.
    bool ends_after(sim::WallTime cut) const {
        return !changes_.empty() && changes_.back().at > cut;
    }

    Change take_newest() {
        Change newest = std::move(changes_.back());
        changes_.pop_back();
        return newest;
    }

private:
    std::deque<Change> changes_;
};

}  // namespace redeliver::model::database

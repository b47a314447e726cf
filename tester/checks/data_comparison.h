#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tester/history/rows.h"

namespace redeliver::tester {

/// Compares what a trial has changed with what the baselines have changed.
///
/// Each column is compared as exactly as the baselines agree on it. Times and random ids differ
/// between them, and so are left out without anybody naming them.
class DataComparison {
public:
    struct Evidence {
        /// At least two trials without faults.
        std::vector<Changes> baselines;
        /// What changes without any request: while the services are idle, and when they restart.
        std::vector<Changes> background;
        /// The user's list of `TABLE` and `TABLE.COLUMN`, where `*` stands for any text.
        std::vector<std::string> ignored;
        /// As `2026-12-28`. A column that holds one of them is a time, even if all baselines agree.
        std::vector<std::string> recent_days;
    };

    explicit DataComparison(const Evidence& evidence);

    /// The changes as they are compared.
    Changes normalized(const Changes& changes) const;
    /// Takes normalized changes.
    std::vector<TableDifference> differences(const Changes& changes) const;

    /// Normalized.
    const Changes& baseline() const { return baseline_; }
    /// Tables and columns that are not compared, because they change without a request.
    const std::set<std::string>& background() const { return background_; }
    /// Those that differ between the baselines by more than their numbers and ids.
    const std::set<std::string>& unstable() const { return unstable_; }

private:
    /// From the most exact way to compare a cell to the least.
    enum class Exactness : std::uint8_t {
        value,
        without_times,
        reference,
        without_numbers,
        presence,
        none
    };
    using Side = std::vector<Row> TableChange::*;
    struct Column {
        std::string table;
        bool is_of_added_rows = true;
        std::string name;
        friend auto operator<=>(const Column&, const Column&) = default;
    };

    void learn_background(const Changes& changes);
    void learn(const Column& column, const std::vector<Changes>& baselines, Exactness least);
    bool is_ignored(const std::string& name) const;
    /// Drops what is ignored, and then the updates that have changed nothing else.
    Changes relevant(const Changes& changes) const;
    std::string cell(const Column& column, const std::string& value, const Changes& changes) const;
    std::string referenced_row(const Column& column, const std::string& id,
                               const Changes& changes) const;

    std::vector<std::string> ignored_;
    std::set<std::string> background_;
    std::set<std::string> unstable_;
    std::set<std::string> unstable_tables_;
    std::map<Column, Exactness> exactness_;
    Changes baseline_;
};

}  // namespace redeliver::tester

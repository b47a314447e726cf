#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "model/table.h"
#include "tester/evidence/record.h"

namespace redeliver::tester {

/// Records what only the page of a trial needs: the broker's tables and the workers' output. Every
/// trial does this, so everything has a limit.
class PageRecorder {
public:
    /// A broker that holds more items is not asked for its tables.
    static constexpr std::size_t most_items = 5000;
    static constexpr std::size_t most_tables = 40;
    static constexpr std::size_t most_rows = 50;
    static constexpr std::size_t longest_cell = 300;
    /// For the tables of all events of a trial together.
    static constexpr std::size_t most_bytes = std::size_t{2} << 20U;
    /// For one worker between two events, and for a whole trial.
    static constexpr std::size_t most_lines_in_a_row = 30;
    /// The last lines are kept as well, because a stack trace often ends with its cause.
    static constexpr std::size_t last_lines_in_a_row = 5;
    static constexpr std::size_t most_lines = 600;
    static constexpr std::size_t longest_line = 400;

    bool has_room_for_tables() const { return bytes_ < most_bytes; }
    /// Cuts the tables to the limits. Tables and rows that mention one of `keys` are kept first.
    std::shared_ptr<const std::vector<model::Table>> keep(std::vector<model::Table> tables,
                                                          const std::vector<std::string>& keys);

    /// Ignores what the logs of the record hold now. That output belongs to earlier trials.
    void skip_output(const Record& record);
    /// Adds the new complete lines in the logs of the record to its `output`.
    void read_output(Record& record, std::chrono::microseconds at);
    /// The same just before an event. Also says how many lines were left out since the last one.
    void flush_output(Record& record, std::chrono::microseconds at);

private:
    struct Reading {
        std::size_t offset = 0;
        /// Lines since the last event.
        std::size_t kept = 0;
        std::size_t left_out = 0;
        std::deque<OutputLine> last = {};
    };

    std::size_t bytes_ = 0;
    /// One for each log of the record.
    std::vector<Reading> readings_;
};

}  // namespace redeliver::tester

#pragma once

#include <cstdint>
#include <string>
#include <vector>

/// The state of a broker or a store at one moment, as reports show it.
namespace redeliver::model {

struct Column {
    enum class Shows : std::uint8_t {
        text,
        message,  ///< The cell holds a message's name, or a broker's id for one.
        instant,
        /// Reports show the cell as an age. The cell itself holds the time of the event, in whole
        /// milliseconds since the trial began, by the clock of the table's node.
        age
    };

    std::string name;
    Shows shows = Shows::text;
    /// False for a column that changes all the time, so that it does not mark its row as changed.
    bool is_compared = true;
};

/// The first cell of a row is its key. Rows must have the same order at every moment.
struct Table {
    /// The title must be unique among the tables of a system.
    std::string title;
    std::vector<Column> columns;
    std::vector<std::vector<std::string>> rows = {};
    /// The node that holds the data.
    std::string node = {};
};

}  // namespace redeliver::model

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tester/history/rows.h"

namespace redeliver::tester {

using TimeOfDay = std::chrono::system_clock::time_point;

/// One committed change of one row. An insert has no `before`, and a delete has no `after`.
struct Write {
    enum class Kind : std::uint8_t {
        /// In a database or in Redis.
        row,
        /// For a queue, topic or exchange that no service reads. No producer can avoid a repeat.
        message,
        mail,
        call,
        /// A line of a file that the user has named.
        line
    };

    Kind kind = Kind::row;
    /// The table, as users name it in --ignore.
    std::string place = {};
    /// The columns of its primary key, if it has one.
    std::vector<std::string> key = {};
    std::optional<Row> before = {};
    std::optional<Row> after = {};
    /// What the services' clock showed, if the source knows that.
    std::optional<TimeOfDay> clock = {};
};

}  // namespace redeliver::tester

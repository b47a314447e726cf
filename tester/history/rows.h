#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tester/messages/cells.h"

/// The data of an application. Mail, HTTP calls and the keys of a cache are tables too.
namespace redeliver::tester {

/// An update removes one row and adds another.
struct TableChange {
    std::vector<Row> added = {};
    std::vector<Row> removed = {};
};
/// By the name of the table. Tables without a change are left out.
using Changes = std::map<std::string, TableChange>;

/// How a table differs from the baseline at the end of a trial.
struct TableDifference {
    enum class Kind : std::uint8_t {
        /// Some of the baseline's changes were not made.
        lost,
        /// A row of the baseline was added again.
        repeated,
        different
    };

    std::string table = {};
    Kind kind = Kind::different;
    /// How many rows the table has gained in the trial, and in the baseline.
    std::int64_t rows = 0;
    std::int64_t baseline_rows = 0;
    std::vector<Row> missing = {};
    std::vector<Row> extra = {};
    /// The baseline's row, and the trial's that is most like it.
    std::vector<std::pair<Row, Row>> changed = {};
};

/// `payments has 2 new rows where the baseline has 1`
std::string difference_text(const TableDifference& difference);

inline constexpr std::uint32_t no_http_reply = 599;

/// What a trial shows about an application.
struct ApplicationResult {
    /// `exit code 22`. Empty if the request has succeeded, or if there is none.
    std::string request_failure = {};
    /// Of the last HTTP/1 reply that the request command got from a service. 0 if it made no such
    /// call, and `no_http_reply` if its last call got no reply.
    std::uint32_t http_status = 0;
    /// Without what is ignored. Empty if the user names the effects.
    Changes changes = {};
    std::vector<TableDifference> differences = {};
    /// What the trial has written, by absolute path. Only a trial that confirms a finding has them.
    std::map<std::string, std::string> files = {};
};

/// Whether the rows are the calls of the HTTP stub, as in `POST api.payments.test/charges`.
bool holds_calls(std::string_view table);

}  // namespace redeliver::tester

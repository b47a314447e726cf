#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/write.h"

/// The net changes of a trial: one for each row that its writes have left different.
namespace redeliver::tester {

/// Seconds since 1970.
struct TimeSpan {
    double from = 0;
    double to = 0;
};

/// Where the value of a new row's cell comes from.
enum class Origin : std::uint8_t {
    given,
    /// A random id, or a key that is the same in each trial. It may also stand for something
    /// outside the row.
    maybe_generated,
    generated
};

struct Cell {
    /// With `{key}` for the key of the request.
    std::string value = {};
    /// Only if an update has changed it.
    std::optional<std::string> old = {};
    /// How many writes changed it. 0 for a cell that only tells which row is meant.
    int writes = 0;
    /// How many of them added to it, less those that took an addition back.
    int additions = 0;
    /// It is the whole primary key of a new row.
    bool is_new_key = false;
    Origin origin = Origin::given;
    /// It is no Unix time, whatever its size.
    bool is_plain_number = false;
    /// See `ColumnRoles::has_fixed_clock`.
    bool has_fixed_clock = false;
    /// The tables in which another new row has this value as its key.
    std::set<std::string> parents = {};
    /// That is no coincidence, because the column is a foreign key or the value is a random id.
    bool is_reference = false;
    /// The one of them that reports and --accept files show. No comparison reads it.
    std::string parent = {};
    /// From the request to the last write, on the services' clock and on the machine's. Some
    /// databases follow only the second.
    TimeSpan span = {};
    TimeSpan machine_span = {};
};

/// Seconds since 1970, if the cell holds a time.
std::optional<double> time_of(const Cell& cell);

/// Whether an update has moved the cell from a past time to the time of the write, as `updated_at`.
bool is_time_stamp(const Cell& cell);

struct Change {
    Write::Kind kind = Write::Kind::row;
    Operation operation = Operation::insert;
    std::string place = {};
    /// An update has only its key and what has changed.
    std::map<std::string, Cell> cells = {};
    /// The positions of its writes in the trial.
    std::vector<std::size_t> writes = {};
};

/// The user's list of `TABLE` and `TABLE.COLUMN`, where `*` stands for any text.
using IgnoreList = std::vector<std::string>;
bool is_ignored(const IgnoreList& list, const std::string& name);

struct JobLibrary;

/// What is known about columns besides what their stores say. The keys are from `column_id`.
struct ColumnRoles {
    IgnoreList ignored = {};
    std::set<std::string> plain_numbers = {};
    std::map<std::string, Origin> origins = {};
    /// They point into one table, so their order is fixed.
    std::set<const JobLibrary*> libraries = {};
    /// All trials run at the same time of day, so equal deadlines may still come from the clock.
    bool has_fixed_clock = false;
};
std::string column_id(const Write& write, const std::string& column);
/// What the store says about the column, or the defaults.
const Column& declared(const Write& write, const std::string& column);

/// For each write, the position of the first write to the same row.
std::vector<std::size_t> first_writes(const std::vector<Write>& writes);
/// The positions of the PUT and DELETE calls whose URL has got other content later.
std::set<std::size_t> replaced_calls(const std::vector<Write>& writes,
                                     const std::vector<bool>& counts);
std::vector<std::string> changed_columns(const Write& write);

/// What the writes at these positions do to their one row, as if no other had come between them.
/// Nothing if they leave it as it was.
std::optional<Change> change_of(const TrialWrites& trial, const std::vector<std::size_t>& positions,
                                const ColumnRoles& roles);

/// In the order of their first writes. `counts` says for each write whether it is included. Of a
/// job library's storage, only unfinished jobs are. `rescheduled` gets the result of
/// `keep_unfinished_jobs`.
std::vector<Change> net_changes(const TrialWrites& trial, const std::vector<bool>& counts,
                                const ColumnRoles& roles,
                                std::set<std::string>* rescheduled = nullptr);

/// The table, the operation and the cells, without numbers, ids and times.
std::string shape_of(const Change& change);
/// Equal for two new rows that differ only in their times and their generated ids. Empty if nothing
/// else is left.
std::string content_of(const Change& change);

}  // namespace redeliver::tester

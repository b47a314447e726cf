#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/calls.h"
#include "tester/evidence/write.h"

/// How the trial of an application has ended, compared with the trials without faults.
namespace redeliver::tester {

/// A row that a trial has changed, with its real values.
struct ChangedRow {
    std::string table = {};
    Operation operation = Operation::insert;
    Row cells = {};
    /// The former values of the cells that an update has changed.
    Row old = {};
};

/// A differing row as a reader sees it, without marks. Two trials have the same ending whatever
/// these values are, so all objects of this type are equal.
struct RealValues {
    /// Whether the wrong cells show that a write is missing, or has run again.
    enum class Writes : std::uint8_t { as_usual, too_few, too_many };

    /// The row of the trial, or of the baseline if its insert is missing.
    Row cells = {};
    /// What each wrong cell should be.
    Row expected = {};
    /// The columns that tell the row from the others of its table.
    std::vector<std::string> identity = {};
    Writes writes = Writes::as_usual;

    friend bool operator==(const RealValues&, const RealValues&) { return true; }
    friend std::strong_ordering operator<=>(const RealValues&, const RealValues&) {
        return std::strong_ordering::equal;
    }
};

/// Its cells have marks such as `*` and `<time>` for what differs in every trial.
struct RowDifference {
    enum class How : std::uint8_t { missing, extra, different, same };
    How how = How::missing;
    Operation operation = Operation::insert;
    std::string table = {};
    Row cells = {};
    /// For a row that is different: the baseline's cells that it does not have.
    Row baseline = {};
    /// False if its table alone says which row of the baseline is meant.
    bool needs_cells = true;
    /// Empty for a row that was read from a file, and for a `Detail`.
    RealValues real = {};
    friend auto operator<=>(const RowDifference&, const RowDifference&) = default;
};

/// `missing`, `extra update`, `different`
std::string how_text(const RowDifference& row);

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
    std::vector<RowDifference> details = {};
    /// Only for a `Detail`, which has no rows to count.
    std::string sentence = {};
};

/// What is compared besides rows. Its differences have tables such as `headers of POST /charges`.
enum class Detail : std::uint8_t { answer, headers, message_ids, expiry, hash, notification };
std::string table_of(Detail detail, std::string_view place);
std::optional<Detail> detail_of(std::string_view table);

/// In place of a table, for the number of overlapping requests that have succeeded.
inline constexpr std::string_view outcomes_name = "the requests";

/// `payments has 2 new rows where the baseline has 1`
std::string difference_text(const TableDifference& difference);

/// A difference from the baseline that is no violation.
struct Excuse {
    /// The name of a row of `every_rule`.
    std::string rule = {};
    /// A table, a column or a few words.
    std::string what = {};
    friend auto operator<=>(const Excuse&, const Excuse&) = default;
};

/// What the user must confirm for a difference to be harmless.
struct Assumption {
    std::string table = {};
    /// `emails.attempts counts attempts`
    std::string claim = {};
    /// `emails.attempts is 2 where the baseline has 1`
    std::string seen = {};
    friend auto operator<=>(const Assumption&, const Assumption&) = default;
};

/// Whether each claim is true, according to the accept file.
using UserAnswers = std::map<std::string, bool>;

struct Comparison {
    /// Without the background, and without what is ignored.
    std::vector<ChangedRow> changes = {};
    std::vector<TableDifference> differences = {};
    /// One row of each table that has changes of the baseline.
    std::vector<RowDifference> same = {};
    /// Sentences about differences that are no violation.
    std::set<std::string> tolerated = {};
    /// The columns that differ after as many writes as in the baseline, which may be chance, and
    /// those that differ after more or fewer.
    std::set<std::string> other_values = {};
    std::set<std::string> other_counts = {};
    bool lacks_writes = false;
    /// It has a row that is no copy, or has set a cell that the baseline leaves empty.
    bool has_new_values = false;
    std::set<Excuse> excused = {};
    /// The other members take these for true, answered or not. So a run has the same trials before
    /// and after a yes.
    std::set<Assumption> assumptions = {};
    /// Jobs that still wait in the storage of a job library, unlike in the baseline.
    std::vector<ChangedRow> unfinished_jobs = {};
};

/// The tables and columns whose differences are excused, or left to a question. Two trials have the
/// same ending whatever these are, so all objects of this type are equal.
struct ExcusedPlaces {
    /// `audit_log`, `orders.updated_at`
    std::set<std::string> places = {};

    friend bool operator==(const ExcusedPlaces& /*a*/, const ExcusedPlaces& /*b*/) { return true; }
    friend std::strong_ordering operator<=>(const ExcusedPlaces& /*a*/,
                                            const ExcusedPlaces& /*b*/) {
        return std::strong_ordering::equal;
    }
};

/// What users accept, and what trials are grouped by.
struct Ending {
    bool has_failed = false;
    /// Empty if the data is the baseline's, or if a failed request has changed nothing.
    std::vector<RowDifference> rows = {};
    ExcusedPlaces excused = {};
    friend auto operator<=>(const Ending&, const Ending&) = default;
};

Ending ending_of(const Comparison& comparison, bool has_failed);

/// A place from which services consume, and that holds a message which they have not finished.
struct Leftover {
    std::string place = {};
    /// Consumers of a log need not commit what they have done.
    bool is_in_log = false;
};

/// What a trial shows about an application. It has no comparison if the user names the effects.
struct ApplicationResult : Comparison {
    struct FailedCheck {
        std::string check;
        /// `returns 2 rows`, `fails with exit code 1`
        std::string how;
        std::vector<std::string> lines;
    };

    /// What the calls of a trial change if they are sent one after the other.
    struct SerialEnding {
        Calls order = {};
        std::size_t successes = 0;
        std::vector<ChangedRow> changes = {};
    };

    /// `exit code 22`. Empty if the request has succeeded, or if there is none.
    std::string request_failure = {};
    /// The status of the last HTTP reply to the request command. 0 if it has made no HTTP call, and
    /// `no_http_reply` if its last call got no reply.
    std::uint32_t http_status = 0;
    std::vector<FailedCheck> failed_checks = {};
    /// What the trial has written, by absolute path. Only a trial that confirms a finding has them.
    std::map<std::string, std::string> files = {};

    /// If work is missing: the rows of a queue that nobody has finished.
    std::vector<ChangedRow> stranded = {};

    std::vector<SentCall> calls = {};
    /// The serial order that the comparison is with. Empty for the baseline's.
    Calls compared_order = {};
    /// If an overlap differs from all of them: the endings that would have been right.
    std::vector<SerialEnding> serial_endings = {};
    /// The request was retried until the horizon had passed, and has failed each time.
    bool is_retried_in_vain = false;
    /// No step had left anything behind when the request was first retried.
    bool has_failed_without_effect = false;
    /// A held request was released because another one waited for its lock.
    bool has_lock_wait = false;
    /// The service that had a second replica, and whether that has exited by itself.
    std::optional<std::string> replicated = {};
    bool has_replica_exited = false;
    /// For planning: the services with one replica that may get a second, and the --request
    /// commands that can be sent with another key.
    std::set<std::string> scalable = {};
    std::set<std::uint32_t> keyed_requests = {};
    /// The services that have several replicas, or that serve requests or jobs and may get a
    /// second.
    std::set<std::string> may_run_twice = {};
    /// The period of each place that recurring work writes. Only trials without faults have it.
    std::map<std::string, std::chrono::milliseconds> recurring = {};
    /// It is about a scheduled run, and had no request.
    bool is_scheduled = false;
    /// With flows: the name of each of `FlowOperation::requests`.
    std::vector<std::string> request_names = {};

    /// `POST /orders` in a flow, `request 2` if the fault is in one of several --request commands,
    /// and otherwise empty.
    std::string operation = {};

    /// Null if the user names the effects.
    std::shared_ptr<const TrialWrites> writes = {};
    std::vector<Leftover> leftovers = {};
    /// The --horizon, if it is shorter than the default.
    std::optional<std::chrono::seconds> short_horizon = {};

    Ending ending() const { return ending_of(*this, !request_failure.empty()); }
};

}  // namespace redeliver::tester

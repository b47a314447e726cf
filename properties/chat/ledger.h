#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "model/chat/steps.h"
#include "properties/chat/streams.h"
#include "properties/checking/by_number.h"
#include "properties/checking/run_table.h"
#include "properties/delivery/outcomes.h"
#include "sim/happenings.h"
#include "sim/recorder.h"
#include "sim/step.h"

namespace redeliver::properties {

/// What became of one run, and where it stands now. Counts of things that a loss can undo
/// (`replies`, `dead_letters`, `has_row`, `status`) are as the tables and streams are now; the
/// others only grow.
struct Biography {
    sim::Subject intention = sim::Subject::none;
    std::uint32_t session = 0;
    sim::Name reason{};  ///< Of a failed run.
    std::uint32_t replies = 0;
    std::uint32_t effects = 0;   ///< Reply rows ever committed.
    std::uint32_t absorbed = 0;  ///< Replies that gate two kept out.
    std::uint32_t executions = 0;
    std::uint32_t failures = 0;      ///< Executions that failed.
    std::uint32_t publications = 0;  ///< Entries ever added; Ledger::streams says which.
    std::uint32_t deliveries = 0;    ///< Redeliveries and claims among them.
    std::uint32_t claims = 0;
    std::uint32_t acknowledgements = 0;
    std::uint32_t dead_letters = 0;
    std::uint32_t removals = 0;  ///< Entries trimmed or deleted.
    std::uint32_t dropped = 0;   ///< Pending rows that vanished unacknowledged.
    model::Status status = model::Status::none;
    bool has_row = false;
    bool was_accepted = false;
    bool was_told = false;  ///< A user was told this id.
    bool was_forgotten = false;
    sim::NodeId given_to = sim::NodeId::none;  ///< First.

    bool is_terminal() const {
        return status == model::Status::done || status == model::Status::failed;
    }
};

/// What became of one message that a user wanted to send, under whichever run ids.
struct Intention {
    std::uint32_t attempts = 0;
    std::uint32_t user_crashes = 0;  // Of the user, when it was submitted last.
    sim::NodeId user = sim::NodeId::none;
    model::Content content = model::Content::healthy;
    std::uint8_t failures = 0;  ///< Of flaky content: how often the work fails.
    bool is_under_way = false;
    bool is_answered = false;     ///< At some time; a loss may have undone it.
    sim::Instant submitted_at{};  ///< First.
    sim::Instant answered_at{};
};

/// The sums over a trial, in the vocabulary in which queues are tested.
struct Totals {
    std::uint64_t intentions = 0;    ///< Messages that users submitted at least once.
    std::uint64_t attempted = 0;     ///< Submissions, retries included.
    std::uint64_t accepted = 0;      ///< Runs whose row was ever committed.
    std::uint64_t told = 0;          ///< Runs whose id a user was told.
    std::uint64_t published = 0;     ///< Entries added to the streams that workers read.
    std::uint64_t delivered = 0;     ///< Deliveries, redeliveries and claims included.
    std::uint64_t claimed = 0;       ///< Deliveries by XAUTOCLAIM or XCLAIM.
    std::uint64_t executions = 0;    ///< Times that work was started.
    std::uint64_t failures = 0;      ///< Times that it failed.
    std::uint64_t effects = 0;       ///< Replies ever stored.
    std::uint64_t absorbed = 0;      ///< Replies that gate two kept out.
    std::uint64_t refused = 0;       ///< Submissions that gate one kept out.
    std::uint64_t acknowledged = 0;  ///< Entries taken off a pending list by XACK.
    std::uint64_t recovered = 0;  ///< Runs delivered again or claimed, with one reply at the end.
    std::uint64_t forgotten = 0;  ///< Runs of which a loss undid something.

    // As the tables, the streams, the pending lists and the users are at the end.

    std::uint64_t done = 0;     ///< Rows with this status.
    std::uint64_t failed = 0;   ///< Rows with this status.
    std::uint64_t replies = 0;  ///< Reply rows.
    /// Runs that have a row or were told to a user, with neither a reply nor the status failed.
    std::uint64_t lost = 0;
    std::uint64_t duplicated = 0;  ///< Replies beyond the first of each run.
    /// Replies of runs that never had a row, and deliveries of entries that were never added.
    std::uint64_t unexpected = 0;
    std::uint64_t dead_lettered = 0;  ///< Entries in the dead-letter streams.
    std::uint64_t pending = 0;        ///< Rows on the pending lists.
    std::uint64_t unread = 0;         ///< Entries that a group has not been given.
};

/// A total and its name, as scenarios and reports write it: that of its field.
struct NamedTotal {
    std::string_view name;
    std::uint64_t Totals::*value;
};
/// All of them, in the order of the fields.
std::span<const NamedTotal> named_totals();

/// Messages by their numbers, the last one included.
struct MessageRange {
    std::uint32_t first = 1;
    std::uint32_t last = 1;
};

/// The biography of every run, folded from the steps, and what a trial's supervisor asks after
/// every event: whether there is anything left to wait for.
///
/// It follows what losses undo, so that at the end it equals the tables and the streams
/// (`properties/chat/reconcile.h` proves it without the steps).
class Ledger final : public sim::StepSink {
public:
    static constexpr sim::KindMask kinds =
        Streams::kinds |
        sim::kinds_of<sim::Crashed, model::Submitted, model::Answered, model::GaveUp,
                      model::Accepted, model::SubmissionAbsorbed, model::StatusChanged,
                      model::ReplyStored, model::ReplyAbsorbed, model::DatabaseForgot,
                      model::WorkStarted, model::WorkFinished>;

    /// It packs all tables that share these places.
    explicit Ledger(RunPlaces* places = nullptr)
        : places_(places), runs_(places), intentions_(places), streams_(places) {}

    void observe(const sim::Step& step) override;
    void on(const sim::Step& step, const model::Submitted& submitted);
    void on(const sim::Step& step, const model::Answered& answered);
    void on(const sim::Step& step, const model::GaveUp&);
    void on(const sim::Step& step, const sim::Crashed&);
    void on(const sim::Step& step, const model::Accepted& accepted);
    void on(const sim::Step&, const model::SubmissionAbsorbed&);
    void on(const sim::Step& step, const model::StatusChanged& changed);
    void on(const sim::Step& step, const model::ReplyStored&);
    void on(const sim::Step& step, const model::ReplyAbsorbed&);
    void on(const sim::Step& step, const model::DatabaseForgot& forgot);
    void on(const sim::Step& step, const model::Added& added);
    void on(const sim::Step& step, const model::Delivered& delivered);
    void on(const sim::Step& step, const model::Reread& reread);
    void on(const sim::Step& step, const model::Claimed& claimed);
    void on(const sim::Step& step, const model::Acknowledged& acknowledged);
    void on(const sim::Step& step, const model::EntryRemoved& removed);
    void on(const sim::Step& step, const model::PendingDropped& dropped);
    void on(const sim::Step& step, const model::DeadLettered& dead_lettered);
    void on(const sim::Step& step, const model::BrokerForgot& forgot);
    void on(const sim::Step& step, const model::WorkStarted&);
    void on(const sim::Step& step, const model::WorkFinished& finished);

    /// Makes it as new, for the next trial, and keeps the memory.
    void clear();

    // What is left to wait for, each in constant time.

    /// Runs with a row that is neither done nor failed.
    const std::uint64_t& unfinished_runs() const { return unfinished_; }
    std::uint64_t unread_entries() const { return streams_.unread(); }
    std::uint64_t pending_rows() const { return streams_.pending_rows(); }
    /// Pieces of work begun by nodes that have not crashed since.
    std::uint64_t works_in_progress() const { return works_; }
    /// Messages whose user is neither answered with a run nor dead, and has not given up.
    std::uint64_t submissions_under_way() const { return under_way_; }
    /// Messages submitted at least once: compare with the workload to see whether all have begun.
    std::uint64_t intentions() const { return totals_.intentions; }
    /// Whether all of the above but the last are nothing.
    bool is_settled() const {
        return unfinished_ + streams_.unread() + streams_.pending_rows() + works_ + under_way_ == 0;
    }
    /// When a run last became done or failed, or a pending list shorter by an entry of a run that
    /// was not published over and over again.
    sim::Instant last_progress() const { return last_progress_; }

    /// In time proportional to the number of runs.
    Totals totals() const;

    /// The same of these messages only, as far as it can be told of a single one: not what gate one
    /// kept out, what was unexpected or is unread.
    Totals totals(MessageRange messages) const;
    /// How many of these messages each worker was the first to be given, the most first.
    std::vector<std::uint64_t> shares(MessageRange messages) const;

    /// What became of each message, in time proportional to their number.
    Outcomes outcomes() const;

    /// Nullptr or a blank one when no step was about this run.
    const Biography* find(sim::Subject run) const { return runs_.find(run); }
    const Intention* find_intention(sim::Subject run) const {
        return model::is_run(run) ? intentions_.find(model::intention_of(run)) : nullptr;
    }
    /// Visits (run, biography), in the order of their numbers; gaps in the numbers appear as blank
    /// biographies.
    template <class Visit>
    void for_each(Visit visit) const {
        runs_.for_each(visit);
    }
    /// The entries of each run, and who holds them.
    const Streams& streams() const { return streams_; }

private:
    struct NodeTally {
        std::uint32_t works = 0;
        std::uint32_t under_way = 0;
        std::uint32_t crashes = 0;
    };

    NodeTally& node(sim::NodeId id);
    template <class Visit>
    void for_each_run_of(MessageRange messages, Visit visit) const;
    Intention& intention_of(const sim::Step& step) {
        return intentions_[model::intention_of(step.subject)];
    }
    /// Shows it to the streams. Nullptr when it is about no run.
    template <class P>
    Biography* follow(const sim::Step& step, const P& what);
    void close(Intention& intention);
    void set_status(const sim::Step& step, Biography& run, model::Status status);

    /// The last of these messages that there can be.
    std::uint32_t last_of(MessageRange messages) const {
        return std::min(messages.last, std::max(runs_.last_number(), intentions_.last_number()));
    }

    RunPlaces* places_;
    RunTable<Biography> runs_;
    RunTable<Intention> intentions_;
    ByNumber<NodeTally> nodes_;
    Streams streams_;
    Totals totals_;  // Those of its sums that only grow.
    std::uint64_t unfinished_ = 0;
    std::uint64_t works_ = 0;
    std::uint64_t under_way_ = 0;
    sim::Instant last_progress_{};
};

}  // namespace redeliver::properties

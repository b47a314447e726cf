#pragma once

#include <cstdint>
#include <vector>

#include "properties/chat/fold.h"
#include "properties/chat/messages.h"
#include "properties/chat/streams.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `poison_is_isolated`: the third headline promise.
///
/// Of every run that is dead-lettered: not before the pending list counted as many deliveries as
/// the threshold; only once, while its dead letter is there; in the end it is on no pending list
/// and, if it has a row, failed with a reason.
///
/// Of a run that no worker can ever succeed on (its work fails always, or kills whoever does it),
/// once it is accepted and delivered: it is dead-lettered at the first *judged* delivery from the
/// threshold on, and in the end has one dead letter. A delivery is judged when a worker compares
/// its count, or one of its own, with the threshold (`Judged`). One that a crash, a stall, a lost
/// answer, a statement that fails, or an overtaking claim cuts short is excused and counted, and so
/// is one that acts while somebody has a server refuse things, for want of memory say: the next one
/// takes its place. A message that kills never gets as far as being judged after its work, so all
/// its deliveries are of that sort, and only its end is judged.
///
/// Where losses are excused, so is a dead letter that nobody can write any more because the entry
/// of a ripe run was dropped from the pending list by an operator: whoever judges it may be too
/// late.
class PoisonIsIsolated final : public Fold<PoisonIsIsolated> {
public:
    explicit PoisonIsIsolated(const Terms& terms = {});

    void on(const sim::Step& step, const model::Submitted& submitted);
    void on(const sim::Step& step, const model::Accepted&);
    void on(const sim::Step& step, const model::StatusChanged& changed);
    void on(const sim::Step& step, const model::DatabaseForgot& forgot);
    void on(const sim::Step& step, const model::Added&);
    void on(const sim::Step& step, const model::Acknowledged&);
    void on(const sim::Step& step, const model::EntryRemoved&);
    void on(const sim::Step& step, const model::Delivered&);
    void on(const sim::Step& step, const model::Reread&);
    void on(const sim::Step& step, const model::Claimed&);
    void on(const sim::Step& step, const model::PendingDropped&);
    void on(const sim::Step& step, const model::BrokerForgot& forgot);
    void on(const sim::Step& step, const model::DeadLettered&);
    void on(const sim::Step& step, const model::Judged& judged);
    void on(const sim::Step& step, const sim::Sent&);
    void on(const sim::Step& step, const sim::Arrived&);
    void on(const sim::Step& step, const sim::Crashed&);
    void on(const sim::Step& step, const sim::Cut&);
    void on(const sim::Step& step, const sim::Lost&);
    void on(const sim::Step& step, const sim::Refused&);
    void on(const sim::Step& step, const sim::Stalled&);
    void on(const sim::Step& step, const model::StatementFailed&);
    void on(const sim::Step& step, const sim::FailedOver&);
    void on(const sim::Step& step, const sim::Disturbed& disturbed);

    /// Most steps of a trial are these. They change nothing until `minds_requests()`.
    static constexpr sim::KindMask requests = sim::kinds_of<sim::Sent, sim::Arrived>;
    /// Whether anything has been judged to be poison.
    bool minds_requests() const { return has_judges_; }

private:
    struct Run {
        std::uint32_t dead_letters = 0;
        std::uint32_t judged_at = 0;  // The delivery that was found to be poison, if any.
        sim::NodeId judge = sim::NodeId::none;
        sim::NodeId holder = sim::NodeId::none;  // Of the last delivery from the threshold on.
        model::Status status = model::Status::none;
        bool is_accepted = false;
        bool was_delivered = false;
        bool was_dead_lettered = false;
        bool has_reason = false;
        bool is_watched = false;
        bool delivery_was_cut = false;
        bool judgement_was_cut = false;
        bool judge_is_acting = false;   // It has a request about the run under way.
        bool was_dropped_ripe = false;  // From the pending list, by an operator.
    };

    void settle() override;
    void clear() override;
    void delivered(const sim::Step& step);
    std::uint32_t deliveries_known(const sim::Step& step, const model::Judged& judged) const;
    void judge_acts(const sim::Step& step);
    void interrupted(const sim::Step& step);
    static void cut_short(Run& run) { run.judgement_was_cut = run.delivery_was_cut = true; }
    void orders_end(sim::NodeId node);
    void settle(sim::Subject subject, const Run& run);

    Messages messages_{terms().places};
    StreamsInSight streams_;
    RunTable<Run> runs_{terms().places};
    std::vector<sim::Subject> watched_;  // Hopeless, ripe, and not dead-lettered yet.
    std::vector<sim::NodeId> ordered_;   // A node for each order that lasts.
    bool has_judges_ = false;
};

}  // namespace redeliver::properties

#pragma once

#include <cstdint>

#include "properties/chat/fold.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `no_acknowledgement_before_effect`: whoever acknowledges lets go of the message for good, so its
/// effect must be there: a reply, a run that is done or failed, or a dead letter. And it must be
/// durable: a loss of the database that leaves nothing of an acknowledged run breaks the promise
/// too, unless the broker has forgotten the acknowledgement as well.
class NoAcknowledgementBeforeEffect final : public Fold<NoAcknowledgementBeforeEffect> {
public:
    explicit NoAcknowledgementBeforeEffect(const Terms& terms = {});

    void on(const sim::Step& step, const model::StatusChanged& changed);
    void on(const sim::Step& step, const model::ReplyStored&);
    void on(const sim::Step& step, const model::DeadLettered&);
    void on(const sim::Step& step, const model::Acknowledged&);
    void on(const sim::Step& step, const model::DatabaseForgot& forgot);
    void on(const sim::Step& step, const model::BrokerForgot& forgot);

private:
    struct Run {
        std::uint32_t replies = 0;
        bool is_terminal = false;
        bool is_dead_lettered = false;
        bool is_acknowledged = false;
        bool has_effect() const { return replies > 0 || is_terminal || is_dead_lettered; }
    };

    void clear() override { runs_.clear(); }

    RunTable<Run> runs_{terms().places};
};

}  // namespace redeliver::properties

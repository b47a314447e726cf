#pragma once

#include <cstdint>
#include <map>

#include "properties/chat/fold.h"

namespace redeliver::properties {

/// `poison_work_is_bounded`: a poison message is worked on at most `poison_threshold` times, plus
/// once for each crash.
///
/// `poison_is_isolated` follows the delivery count, which belongs to one entry of the stream. A
/// republisher can add more entries, and each starts from zero. This promise counts the executions
/// of the message itself, over all its entries and run ids. A crash may come between a failure and
/// the dead letter, so each crash of any node allows one more.
class PoisonWorkIsBounded final : public Fold<PoisonWorkIsBounded> {
public:
    explicit PoisonWorkIsBounded(const Terms& terms = {});

    void on(const sim::Step& step, const model::Submitted& submitted);
    void on(const sim::Step& step, const model::WorkStarted&);
    void on(const sim::Step&, const sim::Crashed&) { ++crashes_; }

private:
    void clear() override;

    std::map<sim::Subject, std::uint32_t> executions_;  // Counted for each poison message.
    std::uint32_t crashes_ = 0;
};

}  // namespace redeliver::properties

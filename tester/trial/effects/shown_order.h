#pragma once

#include "tester/evidence/record.h"

namespace redeliver::tester {

/// The first message that takes effect after a later one, and that later one.
std::optional<std::pair<std::uint32_t, std::uint32_t>> first_overtaking(const EffectOrder& order);

/// Without `{k}` nobody requires an order, so this moves it to `Record::shown_order`. In one group
/// of a FIFO queue, overtaking is a question, and after a no it stays a violation.
void set_order_aside(const Effects& expected, const UserAnswers& answers, Record& record);

}  // namespace redeliver::tester

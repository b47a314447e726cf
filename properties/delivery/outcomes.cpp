#include "properties/delivery/outcomes.h"

#include <algorithm>
#include <numeric>

namespace redeliver::properties {

void Waits::add(sim::Duration waited) {
    std::int64_t unit = 1;
    for (std::int64_t digits = waited.count(); digits >= 100; digits /= 10) unit *= 10;
    count(sim::Duration{(waited.count() + unit - 1) / unit * unit}, 1);
}

void Waits::add(const Waits& others) {
    for (const auto& [waited, messages] : others.answered_) count(waited, messages);
    unanswered_ += others.unanswered_;
}

void Waits::count(sim::Duration rounded, std::uint64_t messages) {
    if (answered_.empty()) answered_.reserve(16);
    const auto place = std::ranges::lower_bound(answered_, rounded, {}, &Answered::waited);
    if (place != answered_.end() && place->waited == rounded) {
        place->messages += messages;
    } else {
        answered_.insert(place, {rounded, messages});
    }
}

std::uint64_t Waits::messages() const {
    return std::accumulate(answered_.begin(), answered_.end(), unanswered_,
                           [](std::uint64_t sum, const auto& each) { return sum + each.messages; });
}

std::optional<sim::Duration> Waits::percentile(std::uint32_t percent) const {
    const std::uint64_t wanted = (messages() * percent + 99) / 100;
    std::uint64_t met = 0;
    for (const auto& [waited, messages] : answered_) {
        met += messages;
        if (met >= wanted) return waited;
    }
    return {};
}

void Outcomes::add(const Outcomes& others) {
    messages += others.messages;
    lost += others.lost;
    answered_twice += others.answered_twice;
    worked_twice += others.worked_twice;
    redelivered += others.redelivered;
    unawaited += others.unawaited;
    waits.add(others.waits);
    poison_executions = std::max(poison_executions, others.poison_executions);
}

}  // namespace redeliver::properties

#include "properties/delivery/strain.h"

#include <algorithm>
#include <utility>

#include "sim/happenings.h"

namespace redeliver::properties {

void Strain::add(const Strain& others) {
    interrupted += others.interrupted;
    recoveries.add(others.recoveries);
    given_again += others.given_again;
    backlog = std::max(backlog, others.backlog);
    stream_length = std::max(stream_length, others.stream_length);
}

sim::KindMask DeliveryMeter::observes() const {
    return kinds_.kinds_with_meaning() | sim::kinds_of<sim::Crashed>;
}

void DeliveryMeter::observe(const sim::Step& step) {
    using model::Meaning;
    if (step.kind == sim::Crashed::kind) return crashed(step);
    if (step.subject == sim::Subject::none) return;
    Message& message = messages_[step.subject];
    switch (kinds_.meaning(step.kind)) {
    case Meaning::published: {
        ++message.copies;
        strain_.backlog = std::max(strain_.backlog, ++backlog_);
        const auto place = kinds_.find(step.kind)->place;
        const std::uint64_t length = ++lengths_[place == nullptr ? sim::Name::none : place(step)];
        strain_.stream_length = std::max(strain_.stream_length, length);
        return;
    }
    case Meaning::delivered:
        take_up(message, step.at);
        message.holder = step.actor;
        held_[step.actor].push_back(step.subject);
        if (++message.deliveries == 2) ++strain_.given_again;
        return;
    case Meaning::settled: take_up(message, step.at); [[fallthrough]];
    case Meaning::dropped:
        message.holder = sim::NodeId::none;
        if (message.copies == 0) return;
        --message.copies;
        --backlog_;
        return;
    default: return;
    }
}

void DeliveryMeter::take_up(Message& message, sim::Instant now) {
    if (const auto left_at = std::exchange(message.left_at, {}))
        strain_.recoveries.add(now - *left_at);
}

void DeliveryMeter::crashed(const sim::Step& step) {
    for (const sim::Subject subject : std::exchange(held_[step.actor], {})) {
        Message& message = messages_[subject];
        if (message.holder != step.actor || message.left_at) continue;
        message.left_at = step.at;
        ++strain_.interrupted;
    }
}

Strain DeliveryMeter::conclude() {
    messages_.for_each([&](sim::Subject, const Message& message) {
        if (message.left_at) strain_.recoveries.add_unanswered();
    });
    return std::exchange(strain_, {});
}

}  // namespace redeliver::properties

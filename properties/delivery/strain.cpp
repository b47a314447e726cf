#include "properties/delivery/strain.h"

#include <algorithm>
#include <utility>

#include "model/actor_steps.h"
#include "sim/happenings.h"

namespace redeliver::properties {

void Strain::add(const Strain& others) {
    interrupted += others.interrupted;
    recoveries.add(others.recoveries);
    given_again += others.given_again;
    repeated_deliveries += others.repeated_deliveries;
    dead_letters += others.dead_letters;
    for (const auto& [partition, curve] : others.partition_lags)
        partition_lags[partition].add(curve);
    backlog = std::max(backlog, others.backlog);
    stream_length = std::max(stream_length, others.stream_length);
    lag.add(others.lag);
    drains.add(others.drains);
}

void Strain::add(const LagMeter& meter) {
    for (const std::uint64_t peak : meter.curve().peaks()) backlog = std::max(backlog, peak);
    lag.add(meter.curve());
    if (const auto time = meter.drain_time()) {
        drains.add(*time);
    } else if (meter.has_messages()) {
        drains.add_unanswered();
    }
}

sim::KindMask DeliveryMeter::observes() const {
    return kinds_.kinds_with_meaning() | sim::kinds_of<sim::Crashed, model::WorkStarted>;
}

void DeliveryMeter::observe(const sim::Step& step) {
    using model::Meaning;
    if (step.kind == sim::Crashed::kind) return crashed(step);
    if (step.kind == model::WorkStarted::kind) {
        shows_work_ = true;
        return;
    }
    if (step.subject == sim::Subject::none) return;
    Message& message = messages_[step.subject];
    switch (kinds_.meaning(step.kind)) {
    case Meaning::published: return published(message, step);
    case Meaning::delivered: return delivered(message, step);
    case Meaning::settled: take_up(step); [[fallthrough]];
    case Meaning::dropped:
        message.holder = sim::NodeId::none;
        if (message.copies == 0) return;
        --message.copies;
        message.was_dropped = kinds_.meaning(step.kind) == Meaning::dropped;
        return lag_.set(step.at, lag_.lag() - 1);
    case Meaning::dead_lettered: ++strain_.dead_letters; return;
    default: return;
    }
}

void DeliveryMeter::published(Message& message, const sim::Step& step) {
    ++message.copies;
    ++message.undelivered;
    if (!message.was_published) lag_.on_new_message(step.at);
    message.was_published = true;
    lag_.set(step.at, lag_.lag() + 1);
    const auto place = kinds_.find(step.kind)->place;
    const std::uint64_t length = ++lengths_[place == nullptr ? sim::Name::none : place(step)];
    strain_.stream_length = std::max(strain_.stream_length, length);
}

void DeliveryMeter::delivered(Message& message, const sim::Step& step) {
    take_up(step);
    // A dropped message that is delivered after all, as to a new consumer group, counts again.
    if (message.copies == 0 && message.was_dropped) {
        message.copies = 1;
        lag_.set(step.at, lag_.lag() + 1);
    }
    message.holder = step.actor;
    if (message.undelivered > 0)
        --message.undelivered;
    else
        ++strain_.repeated_deliveries;
    if (message.deliveries == 1) ++strain_.given_again;
    if (message.deliveries < 2) ++message.deliveries;
    held_.add(step.actor, step.subject,
              [&](sim::Subject each) { return messages_.get(each).holder == step.actor; });
}

void DeliveryMeter::take_up(const sim::Step& step) {
    const auto left = left_at_.find(step.subject);
    if (left == left_at_.end()) return;
    strain_.recoveries.add(step.at - left->second);
    left_at_.erase(left);
}

void DeliveryMeter::crashed(const sim::Step& step) {
    for (const sim::Subject subject : held_.take(step.actor))
        if (messages_.get(subject).holder == step.actor &&
            left_at_.emplace(subject, step.at).second)
            ++strain_.interrupted;
}

Strain DeliveryMeter::conclude() {
    for (std::size_t left = 0; left < left_at_.size(); ++left) strain_.recoveries.add_unanswered();
    strain_.add(lag_);
    // A system that records `WorkStarted` steps reports repeated work in `Outcomes::worked_twice`
    // instead.
    if (std::exchange(shows_work_, false)) strain_.given_again = 0;
    return std::exchange(strain_, {});
}

}  // namespace redeliver::properties

#include "scenarios/own/arrival_feed.h"

#include <algorithm>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "model/actor_steps.h"
#include "sim/world.h"

namespace redeliver::own {

void ArrivalFeed::plan(std::span<const scenarios::Message> messages, std::uint32_t series,
                       properties::Inputs& inputs) {
    messages_ = messages;
    series_ = series;
    by_time_.resize(messages.size());
    std::iota(by_time_.begin(), by_time_.end(), 0U);
    if (!std::ranges::is_sorted(messages, {}, &scenarios::Message::at))
        std::ranges::stable_sort(by_time_, {},
                                 [&](std::uint32_t index) { return messages[index].at; });
    inputs.planned.reserve(messages.size());
    for (const std::uint32_t index : by_time_) {
        const scenarios::Message& each = messages[index];
        const sim::Subject id = inputs.planned.emplace_back(sim::subject_of(series, each.number));
        inputs.messages[id] = {.is_known = true,
                               .always_fails = each.content == model::Content::poison ||
                                               each.content == model::Content::killer,
                               .key = each.session,
                               .sent_at = each.at};
        if (each.content != model::Content::healthy || each.work_time)
            special_[id] = {each.content, each.failures, each.work_time};
    }
}

void ArrivalFeed::restart(sim::NodeId sender) {
    sender_ = sender;
    is_sending_ = is_waiting_ = false;
}

std::optional<Arrival> ArrivalFeed::next(sim::Process& self) {
    if (self.is_dying()) return {};
    if (self.node() != sender_ || is_waiting_)
        throw std::logic_error(
            "next_arrival() is for the sender of a workload(), one process at a time");
    if (std::exchange(is_sending_, false) && ++submitted_ >= current().submissions) {
        submitted_ = 0;
        ++sent_;
    }
    if (sent_ == by_time_.size()) return {};
    const scenarios::Message& message = current();
    if (message.at > self.now()) {
        is_waiting_ = true;
        self.sleep_until(message.at);
        is_waiting_ = false;
    }
    const sim::Subject id = sim::subject_of(series_, message.number);
    self.record(
        id, model::MessageArrived{message.session, static_cast<std::uint32_t>(message.content)});
    is_sending_ = true;
    return Arrival{.id = id,
                   .number = message.number,
                   .key = message.session,
                   .content = message.content,
                   .failures = message.failures};
}

}  // namespace redeliver::own

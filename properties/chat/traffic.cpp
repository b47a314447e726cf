#include "properties/chat/traffic.h"

#include <algorithm>
#include <utility>

namespace redeliver::properties {

namespace {

bool ends_a_run(model::Status status) {
    return status == model::Status::done || status == model::Status::failed;
}

}  // namespace

void Traffic::observe(const sim::Step& step) {
    // An XADD with trimming adds the entry first and trims afterwards. No reader can see the length
    // in between, so do not measure it.
    const bool trims_at_once =
        step.kind == model::EntryRemoved::kind && grown_ && step.number == last_ + 1;
    if (!trims_at_once) measure();
    streams_.observe(step);
    last_ = step.number;
    last_at_ = step.at;
    switch (step.kind) {
    case model::Added::kind: return added(step);
    case model::Reread::kind:
    case model::Claimed::kind: ++strain_.repeated_deliveries; [[fallthrough]];
    case model::Delivered::kind: return handed_to(step.actor, step);
    case model::DeadLettered::kind: ++strain_.dead_letters; return;
    case model::WorkStarted::kind: return taken_up(step);
    case model::ReplyStored::kind: return finished(step);
    case model::StatusChanged::kind:
        if (ends_a_run(step.as<model::StatusChanged>()->to)) finished(step);
        return;
    case sim::Crashed::kind: return crashed(step);
    default: return;
    }
}

void Traffic::measure() {
    lag_.set(last_at_, streams_.unread() + streams_.pending_rows());
    if (grown_) strain_.stream_length = std::max(strain_.stream_length, streams_.length(*grown_));
    grown_.reset();
}

void Traffic::added(const sim::Step& step) {
    grown_ = step.as<model::Added>()->entry.stream;
    if (!std::exchange(messages_[step.subject].was_published, true)) lag_.on_new_message(step.at);
}

void Traffic::handed_to(sim::NodeId worker, const sim::Step& step) {
    if (step.subject == sim::Subject::none) return;  // The entry carries no run id.
    messages_[step.subject].holder = worker;
    held_.add(worker, step.subject, [&](sim::Subject each) {
        const Handling& message = messages_[each];
        return message.holder == worker && !message.is_over;
    });
}

void Traffic::taken_up(const sim::Step& step) {
    Handling& message = messages_[step.subject];
    if (const auto left_at = std::exchange(message.left_at, {}))
        strain_.recoveries.add(step.at - *left_at);
}

void Traffic::finished(const sim::Step& step) {
    taken_up(step);
    messages_[step.subject].is_over = true;
}

void Traffic::crashed(const sim::Step& step) {
    for (const sim::Subject subject : held_.take(step.actor)) {
        Handling& message = messages_[subject];
        // The crash does not interrupt a message that another worker has claimed in the meantime.
        if (message.holder != step.actor || message.is_over || message.left_at) continue;
        message.left_at = step.at;
        ++strain_.interrupted;
    }
}

Strain Traffic::conclude() {
    measure();
    for (const auto& [subject, message] : messages_)
        if (message.left_at) strain_.recoveries.add_unanswered();
    strain_.add(lag_);
    return std::exchange(strain_, {});
}

}  // namespace redeliver::properties

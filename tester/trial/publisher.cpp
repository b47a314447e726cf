#include "tester/trial/publisher.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {

/// A push is tested in both ways. The first message comes alone, so that the worker cannot run
/// ahead. The others come together, as far as the worker's prefetch allows.
void Publisher::publish_first_round() {
    Messages messages = take_postponed();
    if (trial_.plan.is_serial || (trial_.entry_style().pushes && !trial_.message.is_ordered() &&
                                  !trial_.poison && !trial_.setup.is_producer)) {
        const auto rest = std::ranges::upper_bound(messages, messages.front());
        second_round_.assign(rest, messages.end());
        messages.erase(rest, messages.end());
    }
    publish(messages);
}

void Publisher::publish_second_round() {
    const auto end = trial_.plan.is_serial ? second_round_.begin() + 1 : second_round_.end();
    const Messages messages(second_round_.begin(), end);
    second_round_.erase(second_round_.begin(), end);
    publish(messages);
}

void Publisher::publish(const Messages& messages) {
    sim::ensure(!command_, "only one --publish command runs at a time");
    trial_.progress.moved = trial_.now();
    if (trial_.plan.staging.watch_for.count() > 0 || trial_.plan.only_waits)
        ledger_.at(1).is_published = true;
    else if (trial_.setup.has_request())
        caller_.begin();
    else if (trial_.setup.publish)
        command_.emplace(trial_, timeline_, ledger_, messages);
    else
        queued_.insert(queued_.end(), messages.begin(), messages.end());
}

/// All messages but one come at once, so that a worker that takes batches gets one. The last
/// message comes while the workers are busy, unless they get messages ahead of their work anyway.
bool Publisher::goes_before(const Worker& worker) const {
    const model::DeliveryStyle& style = trial_.entry_style();
    return has_next() && (style.has_groups || style.pushes || queued_.size() > 1 ||
                          last_turn_ <= worker.last_turn);
}

void Publisher::publish_next() {
    const std::uint32_t message = queued_.front();
    queued_.erase(queued_.begin());
    Ledger::Entry& entry = ledger_.at(message);
    model::Server& server = trial_.servers.entry();
    const MessageTemplate pattern = ledger_.template_of(message);
    const std::string input =
        entry.input == 0 ? "" : input_name(trial_.setup.inputs.at(entry.input - 1));
    model::MessageFields fields = pattern.fields(entry.number);
    // The key comes first, so that a key of the user's replaces it.
    if (trial_.entry_style().has_bodies)
        fields.insert(fields.begin(),
                      {"@key", pattern.partition_key(trial_.record.has_one_group && entry.input == 0
                                                         ? ledger_.at(1).number
                                                         : entry.number)});
    else if (fields.front().first == "@value" && pattern.text().starts_with('{'))
        throw NotTestable(
            fmt::format("--message: found '{}', expected fields such as 'order=o-{{n}} cents=999', "
                        "because the broker is {}",
                        pattern.text(), server.name()));
    try {
        ledger_.tracker().add_item(message, server.inbox()->publish(fields, input));
    } catch (const model::ProtocolViolation& violation) {
        throw NotTestable(fmt::format("a worker {}", violation.what()));
    }
    entry.is_published = true;
    last_turn_ = ++trial_.turn_count;
    trial_.progress.moved = trial_.progress.last_step = trial_.now();
    timeline_.log(Event::Kind::published, "producer", message, "published");
    ledger_.relocate();
    timeline_.log_tables();
    for (const Location& location : ledger_.locations_of(message))
        if (location.state == model::Item::State::unread) {
            trial_.effects.add_queue(location.pattern);
            trial_.calibration.sources.insert(location.pattern);
        }
}

std::vector<int> Publisher::descriptors() const {
    return command_ ? command_->descriptors() : std::vector<int>();
}

void Publisher::serve_command() {
    if (!command_ || command_->serve()) return;
    command_.reset();
    trial_.progress.moved = trial_.now();
    // The outage must last for its whole time after the messages have arrived.
    if (auto& outage = trial_.faults.outage;
        outage && trial_.servers.at(outage->server).is_cached_by_clients())
        outage->began = trial_.now();
}

}  // namespace redeliver::tester

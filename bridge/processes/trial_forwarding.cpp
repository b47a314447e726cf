// Messages that workers forward to retry topics and dead-letter topics.

#include <algorithm>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
using processes::Location;

/// A retry's delay lasts from the Produce until the first step after the message is fetched again.
void Trial::note_forwarding(const Exchange& exchange, const model::Request& request) {
    const bool is_work = request.item_ids.empty();
    for (const std::uint32_t number : exchange.messages) {
        if (const auto found = forwarded_.find(number); found != forwarded_.end()) {
            Forwarding& last = found->second;
            const bool is_same_topic = request.target == last.topic;
            // A topic may forward to itself, and the commit of the older record comes later.
            const auto is_open = [&](const Location& location) {
                return location.place == last.topic && is_unfinished(location);
            };
            const bool is_only_record = std::ranges::count_if(locations_[number], is_open) == 1;
            if (request.meaning == model::Request::Meaning::reads) {
                last.is_fetched |= is_same_topic;
            } else if (last.is_fetched && (is_work || (is_same_topic && is_only_record))) {
                // Faults can only make it longer.
                const auto delay = std::chrono::floor<Milliseconds>(trial_time() - last.at);
                Milliseconds& shortest = seen.retry_delays.emplace(last.topic, delay).first->second;
                shortest = std::min(shortest, delay);
                forwarded_.erase(found);
            }
        }
        if (request.produces && !processes::is_for_failures(request.target, seen.sources))
            forwarded_[number] = {request.target, trial_time()};
    }
}

/// Time passes in short steps meanwhile, so that a delay of 30 s does not show as 40 s.
bool Trial::measures_retry_delay() const {
    return std::ranges::any_of(forwarded_, [&](const auto& each) {
        const Forwarding& last = each.second;
        return last.is_fetched && trial_time() - last.at < 2min &&
               !seen.retry_delays.contains(last.topic);
    });
}

bool Trial::is_named_for_failures(const Location& location) const {
    return processes::is_for_failures(location.place, seen.sources);
}

/// Whether it is in a topic that no worker reads, and that healthy messages do not reach. A worker
/// may also read its dead-letter topic, and then only the name tells that from a retry topic.
bool Trial::is_set_aside(std::uint32_t number) {
    return std::ranges::any_of(locations_[number], [&](const Location& location) {
        if (seen.resting.contains(location.pattern)) return false;
        if (location.state == model::Item::State::untracked) return true;
        if (!is_named_for_failures(location)) return false;
        seen.taken_for_dead_letters.insert(location.place);
        return true;
    });
}

/// Finds out where the messages without an effect have gone.
void Trial::follow_missing(const Messages& missing) {
    for (const std::uint32_t number : missing)
        for (const Location& location : locations_[number]) {
            if (seen.resting.contains(location.pattern)) continue;
            const bool is_unread = location.state == model::Item::State::untracked;
            if (is_unread) record_.in_unread_topic.insert(number);
            if (is_unread ||
                (is_named_for_failures(location) && !record_.in_unread_topic.contains(number)))
                record_.last_seen_in[number] = location.place;
        }
}

/// The poison message must reach another topic, and must not keep the others waiting meanwhile.
void Trial::check_poison() {
    if (record_.poison == 0 || record_.unpublished.contains(record_.poison)) return;
    const auto is_kept = [](const Location& location) {
        return location.state != model::Item::State::settled;
    };
    const bool was_processed = record_.effects.contains(record_.poison);
    record_.is_poison_dropped = !was_processed && !has_lost_data_ &&
                                std::ranges::none_of(locations_[record_.poison], is_kept) &&
                                !is_set_aside(record_.poison);
    // Messages that must keep their order have to wait, and so do all after a fault.
    constexpr auto longest_hold = 1min;
    if (is_baseline() && !message.is_ordered() && first_effect_ > longest_hold)
        record_.held_up = *first_effect_;
}

/// Ends a trial in which this message comes again and again, and gets no further.
void Trial::leave_looping(std::uint32_t number) {
    count_effects({});
    relocate();
    // The trial ends early, so it says nothing about the other messages that are not done yet.
    for (const std::uint32_t other : expected_)
        if (other != number && !record_.effects.contains(other)) record_.unpublished.insert(other);
    record_.is_cut_short = true;
    record_.waited = {};
    record_.left = {number};
    for (const Location& location : locations_[number])
        if (is_unfinished(location)) record_.last_seen_in[number] = location.place;
    record_.ending = processes::Record::Ending::unfinished;
    is_over_ = true;
}

}  // namespace redeliver::bridge

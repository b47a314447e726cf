#include "tester/trial/watches/commit_watch.h"

#include <algorithm>

namespace redeliver::tester {

void CommitWatch::note_step(const Messages& messages, const model::Request& request) {
    Calibration& known = trial_.calibration;
    for (const std::uint32_t message : messages) {
        follow_forwarded(message, request);
        if (request.produces && !is_for_failures(request.target, known.sources))
            forwarded_[message] = {request.target, trial_.time()};
    }
    const bool commits = request.meaning == model::Request::Meaning::settles;
    for (const std::string& id : request.item_ids) {
        if (request.meaning == model::Request::Meaning::reads) offered_.erase(id);
        if (commits) offered_.insert(id);
    }
    if (trial_.is_baseline() && commits)
        known.commit_delay = std::max(known.commit_delay,
                                      std::chrono::ceil<Milliseconds>(trial_.time() - last_work_));
    note_work();
}

/// A retry's delay lasts from the Produce until the first step after the message is fetched again.
void CommitWatch::follow_forwarded(std::uint32_t message, const model::Request& request) {
    const auto found = forwarded_.find(message);
    if (found == forwarded_.end()) return;
    Forwarding& last = found->second;
    const bool is_same_topic = request.target == last.topic;
    if (request.meaning == model::Request::Meaning::reads) {
        last.is_fetched |= is_same_topic;
        return;
    }
    // A topic may forward to itself, and the commit of the older record comes later.
    const auto is_open = [&](const Location& location) {
        return location.place == last.topic && trial_.calibration.is_unfinished(location);
    };
    const bool is_only_record = std::ranges::count_if(ledger_.locations_of(message), is_open) == 1;
    const bool is_work = request.item_ids.empty();
    if (!last.is_fetched || !(is_work || (is_same_topic && is_only_record))) return;
    // Faults can only make it longer.
    const auto delay = std::chrono::floor<Milliseconds>(trial_.time() - last.at);
    Milliseconds& shortest = trial_.seen.retry_delays.emplace(last.topic, delay).first->second;
    shortest = std::min(shortest, delay);
    forwarded_.erase(found);
}

bool CommitWatch::measures_retry_delay() const {
    return std::ranges::any_of(forwarded_, [&](const auto& each) {
        const Forwarding& last = each.second;
        return last.is_fetched && trial_.time() - last.at < timing::longest_measured_retry &&
               !trial_.seen.retry_delays.contains(last.topic);
    });
}

}  // namespace redeliver::tester

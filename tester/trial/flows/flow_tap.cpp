#include "tester/trial/flows/flow_tap.h"

#include <utility>

namespace redeliver::tester {

bool FlowTap::admits(model::ConnectionId id, std::uint16_t route,
                     const model::http::Request* request, const std::string& bytes) {
    if (waiting_.contains(id)) return waiting_.at(id) < released_;
    if (has_arrived_ || is_over_limit()) return false;
    if (request == nullptr) return true;
    waiting_[id] = last_[id] = calls_.size();
    calls_.push_back({.route = route, .bytes = bytes, .request = *request});
    has_arrived_ =
        until_ && calls_.back().has_name(until_->name) && ++occurrences_ == until_->occurrence;
    return false;
}

void FlowTap::note_reply(model::ConnectionId id, std::shared_ptr<const model::http::Reply> reply) {
    if (last_.contains(id)) calls_.at(last_.at(id)).reply = std::move(reply);
}

void FlowTap::note_change() {
    if (released_ > 0) calls_.at(released_ - 1).has_changed_data = true;
}

void FlowTap::note_write() {
    if (released_ > 0) ++calls_.at(released_ - 1).changes;
}

}  // namespace redeliver::tester

#include "tester/flows/flow_tap.h"

#include <algorithm>

#include "tester/servers/relay.h"

namespace redeliver::tester {

bool FlowTap::admits(model::ConnectionId id, std::uint16_t route, const model::Request& request) {
    if (waiting_.contains(id)) return waiting_.at(id) < released_;
    if (has_arrived_ || is_over_limit()) return false;
    if (request.role == model::Request::Role::setup) {
        if (starts_http_call(request)) heads_[id] = request.texts.at(0);
        return true;
    }
    if (!starts_http_call(request) && !heads_.contains(id)) return true;
    waiting_[id] = last_[id] = calls_.size();
    calls_.push_back({.route = route, .bytes = heads_[id] + request.texts.at(0)});
    heads_.erase(id);
    has_arrived_ =
        until_ && calls_.back().has_name(until_->name) && ++occurrences_ == until_->occurrence;
    return false;
}

void FlowTap::note_reply(model::ConnectionId id, const model::Response& reply) {
    constexpr std::size_t most_bytes = 16'384;
    if (!last_.contains(id)) return;
    HttpCall& call = calls_.at(last_.at(id));
    call.status = http_status_of(reply).value_or(call.status);
    call.reply.append(reply.bytes, 0, most_bytes - call.reply.size());
}

void FlowTap::note_change() {
    if (released_ > 0) calls_.at(released_ - 1).has_changed_data = true;
}

}  // namespace redeliver::tester

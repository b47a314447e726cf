#include "model/database/server/sessions.h"

#include <algorithm>

#include "sim/ensure.h"

namespace redeliver::model::database {

Sessions::Sessions() {
    constexpr std::size_t usual = 16;
    slots_.reserve(usual);
    by_id_.reserve(usual);
}

Session* Sessions::search(SessionId id) {
    const auto place = place_of(id);
    if (place == by_id_.end() || place->first != id) return nullptr;
    return recent_of(id) = slots_[place->second].get();
}

Session& Sessions::open(SessionId id) {
    const auto place = place_of(id);
    sim::ensure(place == by_id_.end() || place->first != id, "a session connects once");
    auto slot = static_cast<Slot>(slots_.size());
    if (free_slots_.empty()) {
        slots_.push_back(std::make_unique_for_overwrite<Session>());
    } else {
        slot = free_slots_.back();
        free_slots_.pop_back();
    }
    by_id_.insert(place, {id, slot});
    ++size_;
    Session& session = *slots_[slot];
    session.id = id;
    session.slot = slot;
    session.client = Session::Client::connected;
    recent_of(id) = &session;
    return session;
}

void Sessions::orphan(Session& session) {
    unlist(session);
    session.client = Session::Client::gone;
}

void Sessions::close(Session& session) {
    sim::ensure(session.transaction.held.empty() && session.waiters.empty() &&
                    !session.is_waiting() && session.run.queue == 0,
                "a session leaves nothing behind");
    if (session.client == Session::Client::connected) unlist(session);
    session.transaction.state = Transaction::State::none;
    session.inbox.clear();
    free_slots_.push_back(session.slot);
    --size_;
}

void Sessions::clear() {
    slots_.clear();
    free_slots_.clear();
    by_id_.clear();
    recent_ = {};
    size_ = 0;
}

std::vector<const Session*> Sessions::in_order() const {
    std::vector<const Session*> listed;
    for (const auto& session : slots_)
        if (std::find(free_slots_.begin(), free_slots_.end(), session->slot) == free_slots_.end())
            listed.push_back(session.get());
    std::sort(listed.begin(), listed.end(), [](const Session* left, const Session* right) {
        return std::pair(left->id, left->slot) < std::pair(right->id, right->slot);
    });
    return listed;
}

std::vector<Sessions::Entry>::iterator Sessions::place_of(SessionId id) {
    if (by_id_.empty() || by_id_.back().first < id) return by_id_.end();  // Numbers mostly grow.
    return std::lower_bound(
        by_id_.begin(), by_id_.end(), id,
        [](const Entry& entry, SessionId wanted) { return entry.first < wanted; });
}

void Sessions::unlist(const Session& session) {
    const auto place = place_of(session.id);
    sim::ensure(place != by_id_.end() && place->second == session.slot, "the session is listed");
    by_id_.erase(place);
    recent_of(session.id) = nullptr;
}

}  // namespace redeliver::model::database

#include "properties/chat/session_order.h"

#include "sim/ensure.h"

namespace redeliver::properties {

using sim::Subject;

void SessionOrder::clear() {
    places_.clear();
    fronts_.clear();
    newest_.clear();
    accepted_ = 0;
    compared_ = overlapped_ = false;
}

void SessionOrder::accept(Subject run, std::uint32_t session) {
    Place& place = places_[run];
    place.position = ++accepted_;
    place.session = session;
    sim::ensure(session <= sim::max_subject_number, "sessions are numbered from 0, without gaps");
    newest_[session] = accepted_;
}

Subject SessionOrder::reply(Subject run) {
    Place& place = places_[run];
    if (place.position == 0 || ++place.replies > 1) return Subject::none;
    Front& last = front(place.session);
    compared_ |= last.position != 0;
    overlapped_ |= newest_[place.session] > place.position;
    if (last.position > place.position) return last.run;
    last = {run, place.position};
    return Subject::none;
}

void SessionOrder::forget(Subject run, model::DatabaseForgot::What what) {
    Place& place = places_[run];
    if (what == model::DatabaseForgot::What::run) place.position = 0;
    if (what == model::DatabaseForgot::What::reply && place.replies > 0) --place.replies;
    Front& last = front(place.session);
    if (last.run != run) return;
    // Its reply may be gone: then the one before it is the last again.
    last = {};
    const std::uint32_t session = place.session;
    std::uint32_t last_at = 0;
    places_.for_each_value([&](std::uint32_t at, const Place& other) {
        if (other.session != session || other.replies == 0 || other.position <= last.position)
            return;
        last.position = other.position;
        last_at = at;
    });
    if (last.position != 0) last.run = places_.run_at(last_at);
}

SessionOrder::Front& SessionOrder::front(std::uint32_t session) {
    sim::ensure(session <= sim::max_subject_number, "sessions are numbered from 0, without gaps");
    return fronts_[session];
}

}  // namespace redeliver::properties

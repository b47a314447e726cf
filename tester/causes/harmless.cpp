#include "tester/causes/harmless.h"

#include <algorithm>
#include <map>

#include "tester/endings/best_effort.h"
#include "tester/endings/changes.h"

namespace redeliver::tester {
namespace {

bool is_bookkeeping(const Action& action, const KnownPlaces& places, bool is_application) {
    const bool may_write = action.is(Action::Kind::write) || action.is(Action::Kind::call) ||
                           action.is(Action::Kind::other);
    if (!may_write || !places.has_other_work) return false;
    // A worker's rows are not compared, so a write to its effects always counts.
    if (!is_application && action.traits.is_work && action.traits.is_for_broker) return false;
    const auto is_touched = [&](const std::string& table) { return action.touches(table); };
    if (std::ranges::any_of(places.damaged, is_touched)) return false;
    const auto is_harmless = [&](const std::string& place) {
        return is_named_like_bookkeeping(place) || is_ignored(places.best_effort, place);
    };
    if (action.rows.empty()) return is_harmless(action.target);
    return std::ranges::all_of(action.rows, is_harmless, &Write::place);
}

}  // namespace

void mark_harmless(std::vector<Action>& actions, const KnownPlaces& places, bool is_application) {
    std::map<std::size_t, Action*> last_of_attempt;
    for (Action& action : actions) {
        if (action.is_fault()) continue;
        Action*& last = last_of_attempt[action.attempt];
        const bool is_resend = last != nullptr && last->is_effect() && !action.is_effect() &&
                               last->is_like(action) &&
                               last->event->request == action.event->request;
        const bool loads_script =
            action.event->server == "Redis" && (is_one_of(action.verb(), {"SCRIPT", "FUNCTION"}) ||
                                                contains_text(action.event->reply, "NOSCRIPT"));
        if (is_resend) last->was_resent = true;
        if (!is_resend && !loads_script && !is_bookkeeping(action, places, is_application)) {
            last = &action;
            continue;
        }
        action.kind = Action::Kind::harmless;
        action.commit.reset();
    }
}

}  // namespace redeliver::tester

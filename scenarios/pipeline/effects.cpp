#include "scenarios/pipeline/effects.h"

#include <map>
#include <mutex>

#include "scenarios/own/promise_book.h"

namespace redeliver::pipeline {

const own::EventKind& effect_of(const std::string& name) {
    static std::mutex mutex;
    static std::map<std::string, own::EventKind> kinds;
    const std::lock_guard lock(mutex);
    const auto [found, is_new] = kinds.try_emplace(name);
    if (is_new) {
        found->second = {found->first, own::forever("pipeline::" + name), own::next_event_index()};
        model::add_event_type(
            found->second.full_name,
            {own::forever("call to " + name), [](const model::Stored&) { return std::string(); },
             "{who} carries out the call for {message}"});
    }
    return found->second;
}

}  // namespace redeliver::pipeline

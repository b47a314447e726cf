#include "explore/processes/judgement.h"

#include <algorithm>
#include <array>
#include <set>

namespace redeliver::processes {
namespace {

constexpr std::array promises = {
    PromiseInfo{Promise::none_lost, "LOST", "it is never processed"},
    PromiseInfo{Promise::none_twice, "TWICE", "it is processed again"},
    PromiseInfo{Promise::none_stuck, "STUCK", "it stays unfinished in the broker"},
    PromiseInfo{Promise::none_taken, "TAKEN",
                "it is claimed from a worker that is still processing it"},
    PromiseInfo{Promise::all_at_work, "ENDED", "the worker exits"},
    PromiseInfo{Promise::none_overtaken, "OVERTAKEN", "it takes effect after a later message"},
    PromiseInfo{Promise::none_deaf, "DEAF", "the worker stays alive and takes no more messages"},
};

std::uint32_t count_of(const Effects& effects, std::uint32_t message) {
    const auto found = effects.find(message);
    return found == effects.end() ? 0 : found->second;
}

/// Whoever takes effect after a later one, for the first time or again.
std::set<std::uint32_t> overtaken(const EffectOrder& order, const Effects& expected) {
    std::set<std::uint32_t> all;
    std::uint32_t latest = 0;
    for (const std::uint32_t message : order) {
        if (!expected.contains(message)) continue;
        if (message < latest) all.insert(message);
        latest = std::max(latest, message);
    }
    return all;
}

}  // namespace

std::span<const PromiseInfo> every_promise() { return promises; }

const PromiseInfo& info_of(Promise promise) {
    return promises.at(static_cast<std::size_t>(promise));
}

std::string place_of(const Breach& breach, const Record& record) {
    for (const auto& [place, effects] : record.effects_by_place) {
        const std::uint32_t count = count_of(effects, breach.message);
        if (breach.promise == (count == 0 ? Promise::none_lost : Promise::none_twice) && count != 1)
            return place;
    }
    return {};
}

std::vector<Breach> judge(const Record& record, const Effects& expected) {
    std::vector<Breach> breaches;
    if (record.ending == Record::Ending::undecided) return breaches;
    for (const auto& [message, times] : expected) {
        if (record.unpublished.contains(message)) continue;
        const std::uint32_t seen = count_of(record.effects, message);
        std::uint32_t fewest = seen;
        for (const auto& [place, effects] : record.effects_by_place)
            fewest = std::min(fewest, count_of(effects, message));
        // Whoever has not been done yet is not lost: it is still to be had.
        const bool is_left = std::ranges::count(record.left, message) > 0;
        if (fewest < times && !is_left) breaches.push_back({Promise::none_lost, message});
        if (seen > times) breaches.push_back({Promise::none_twice, message});
    }
    if (record.is_poison_dropped) breaches.push_back({Promise::none_lost, record.poison});
    if (record.held_up.count() > 0) breaches.push_back({Promise::none_stuck, record.poison});
    for (const TakenMessage& taken : record.taken)
        breaches.push_back({Promise::none_taken, taken.message});
    // If no worker is there to take a message, the finding is about the workers.
    const bool are_all_deaf = !record.deaf.empty() && !record.is_deafness_hidden;
    for (const std::uint32_t message : record.left)
        if (record.ended.empty() && (!are_all_deaf || message == record.poison))
            breaches.push_back({Promise::none_stuck, message});
    if (!record.deaf.empty()) breaches.push_back({Promise::none_deaf, 0});
    if (!record.ended.empty()) breaches.push_back({Promise::all_at_work, 0});
    for (const std::uint32_t message : overtaken(record.order, expected))
        breaches.push_back({Promise::none_overtaken, message});
    for (Breach& breach : breaches)
        breach.is_about_poison = record.poison != 0 && breach.message == record.poison;
    return breaches;
}

}  // namespace redeliver::processes

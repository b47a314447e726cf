#include "tester/trial/effects/increments.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <numeric>

#include "model/redis/wire/protocol.h"

namespace redeliver::tester {

std::shared_ptr<Increments> Increments::in(const std::vector<model::Server*>& servers) {
    auto increments = std::make_shared<Increments>();
    for (model::Server* const server : servers)
        if (auto* const redis = dynamic_cast<model::redis::wire::RedisProtocol*>(server))
            redis->add_observer(increments);
    return increments;
}

void Increments::executed(const std::vector<model::redis::wire::ExecutedCommand>& commands,
                          bool changed_data) {
    if (!changed_data) return;
    for (const auto& [database, words] : commands) {
        if (words.front() == "SET" && words.size() > 2)
            values_[{database, words[1], ""}].insert(words[2]);
        for (std::size_t i = 3; words.front() == "HSET" && i < words.size(); i += 2)
            values_[{database, words[1], words[i - 1]}].insert(words[i]);
        const bool has_field = words.front().starts_with("HINCRBY");
        const bool subtracts = words.front().starts_with("DECR");
        if ((!has_field && !subtracts && !words.front().starts_with("INCR")) ||
            words.size() < (has_field ? 4U : 2U))
            continue;
        const double amount = words.size() == 2 ? 1 : std::strtod(words.back().c_str(), nullptr);
        if (std::isnormal(amount))
            ++amounts_[{database, words[1], has_field ? words[2] : ""}]
                      [subtracts ? -amount : amount];
    }
}

bool Increments::has_counted_by_hand() const {
    return std::ranges::any_of(values_, [](const auto& each) {
        return each.second.contains("1") && each.second.contains("2");
    });
}

Increments::Counter Increments::counter_of(const model::Place& place, const model::Item& item) {
    return {place.database, place.name, place.kind == model::Place::Kind::map ? item.text : ""};
}

bool Increments::has_several_amounts(const model::Place& place, const model::Item& item) const {
    const auto found = amounts_.find(counter_of(place, item));
    return found != amounts_.end() && found->second.size() > 1;
}

std::optional<std::uint32_t> Increments::repeats(const model::Place& place,
                                                 const model::Item& item) const {
    const bool is_field = place.kind == model::Place::Kind::map;
    const auto found = amounts_.find(counter_of(place, item));
    if (found == amounts_.end()) return {};
    const double value = std::strtod((is_field ? item.value : item.text).c_str(), nullptr);
    // One effect may consist of several amounts, such as a price and its tax.
    std::uint32_t rounds = 0;
    double total = 0;
    for (const auto& [amount, times] : found->second)
        if (amount * value > 0) {
            rounds = std::gcd(rounds, times);
            total += amount * times;
        }
    // The value is less than the total if increments were undone, lost or have expired.
    constexpr double most_with_rounding = 1 + 1e-9;
    if (rounds == 0 || !std::isfinite(value) || value / total > most_with_rounding) return {};
    return std::max(static_cast<std::uint32_t>(std::lround(value / total * rounds)), 1U);
}

}  // namespace redeliver::tester

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "model/redis/wire/observer.h"
#include "model/server.h"

namespace redeliver::tester {

/// How the counters in Redis got their values. Three increments by 1 are three effects, and one
/// increment by 3 is an amount.
class Increments final : public model::redis::wire::DataObserver {
public:
    /// It follows the servers for as long as it lives.
    static std::shared_ptr<Increments> in(const std::vector<model::Server*>& servers);

    void clear() {
        amounts_.clear();
        values_.clear();
    }
    /// Whether SET or HSET has given some string or field a 1, and later a 2.
    bool has_counted_by_hand() const;
    /// How often the same increments were made to this string or field of a hash. Nothing if
    /// increments do not explain its value.
    std::optional<std::uint32_t> repeats(const model::Place& place, const model::Item& item) const;
    /// Whether the counter was incremented by different amounts. `repeats` then misses a retry that
    /// repeats only some of them.
    bool has_several_amounts(const model::Place& place, const model::Item& item) const;
    /// One of the keys that were incremented.
    std::optional<std::string> first_key() const {
        if (amounts_.empty()) return {};
        return std::get<1>(amounts_.begin()->first);
    }

    void executed(const std::vector<model::redis::wire::ExecutedCommand>& commands,
                  bool changed_data) override;

private:
    /// The database, the key and the field.
    using Counter = std::tuple<std::uint32_t, std::string, std::string>;
    static Counter counter_of(const model::Place& place, const model::Item& item);

    /// How often each amount was added.
    std::map<Counter, std::map<double, std::uint32_t>> amounts_;
    /// The values that were set.
    std::map<Counter, std::set<std::string>> values_;
};

}  // namespace redeliver::tester

#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/protocol.h"
#include "tester/evidence/messages/message_template.h"
#include "tester/evidence/record.h"

namespace redeliver::tester {

class Increments;

/// What one place shows of the messages of a trial.
struct Tally {
    Effects effects = {};
    /// Nothing if the place does not show an order, like a counter or a set.
    std::optional<EffectOrder> order = {};
    bool expires = false;
    /// Its effects are numbers of increments, and not the values of counters.
    bool counts_increments = false;
    /// One of its counters has got increments by different amounts, which count as one effect.
    bool has_several_amounts = false;
};

/// Counts the lines that mention each key.
Tally tally_lines(const std::vector<std::string>& lines, const std::vector<std::string>& keys);

/// A place where workers leave a trace of each message.
struct EffectPlace {
    enum class Kind : std::uint8_t { call, stream, topic, queue, list, counter, member };
    Kind kind = Kind::stream;
    /// `POST /charges`, `done`, `paid:{}`
    std::string name;
    friend auto operator<=>(const EffectPlace&, const EffectPlace&) = default;
};

/// `the stream 'done'`
std::string text(const EffectPlace& place);

using Tallies = std::map<EffectPlace, Tally>;

/// Counts effects in the places of the servers, again and again.
class PlaceCounter {
public:
    /// Names keep their ids unless these are the templates of the messages.
    explicit PlaceCounter(std::vector<MessageTemplate> templates = {})
        : templates_(std::move(templates)) {}

    /// The name that a key or a URL has in all trials. It must have `{}` for the message's key.
    std::string place_name(std::string name) const;
    /// Adds every place that mentions a key to `tallies`.
    void count(const std::vector<model::Place>& places, const std::vector<std::string>& keys,
               Tallies& tallies, const Increments* increments = nullptr);

private:
    /// Workers push to either end of a list, and only its growth shows which.
    struct ListGrowth {
        std::optional<bool> is_newest_first = {};
        EffectOrder items = {};
    };

    std::optional<EffectOrder> order_of_list(const std::string& name, EffectOrder items);

    std::vector<MessageTemplate> templates_;
    std::map<std::string, ListGrowth> lists_;
};

}  // namespace redeliver::tester

#include "tester/trial/effects/effects.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "tester/evidence/call_names.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/messages/placeholders.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/trial/effects/increments.h"

namespace redeliver::tester {
namespace {

/// The value of a counter. Any other value counts once.
std::uint32_t counted(const std::string& value) {
    std::uint32_t number = 0;
    const char* const last = value.data() + value.size();
    const auto [end, error] = std::from_chars(value.data(), last, number);
    return error == std::errc{} && end == last ? number : 1;
}

EffectOrder mentioned_in(std::string_view text, const std::vector<std::string>& keys) {
    const DecodedText decoded(text);
    EffectOrder messages;
    for (std::uint32_t i = 0; i < keys.size(); ++i)
        if (decoded.mentions(keys[i])) messages.push_back(i + 1);
    return messages;
}

EffectPlace::Kind effect_kind(model::Place::Kind kind) {
    switch (kind) {
    case model::Place::Kind::calls: return EffectPlace::Kind::call;
    case model::Place::Kind::stream: return EffectPlace::Kind::stream;
    case model::Place::Kind::topic: return EffectPlace::Kind::topic;
    case model::Place::Kind::queue: return EffectPlace::Kind::queue;
    case model::Place::Kind::list: return EffectPlace::Kind::list;
    case model::Place::Kind::value:
    case model::Place::Kind::map: return EffectPlace::Kind::counter;
    case model::Place::Kind::set:
    case model::Place::Kind::sorted_set: break;
    }
    return EffectPlace::Kind::member;
}

/// How often a collection that is named after a message shows its effect.
std::uint32_t times_in_own(const model::Place& place) {
    const bool repeats = effect_kind(place.kind) < EffectPlace::Kind::counter;
    return repeats ? static_cast<std::uint32_t>(place.items.size()) : 1;
}

/// Each message counts once for each URL that it has replaced. Only what a URL holds at the end can
/// be out of order, so its last message comes last, and the others in their own order before it.
std::multimap<std::uint64_t, std::uint32_t> contents_of(const model::Place& place,
                                                        const std::vector<std::string>& keys) {
    struct Url {
        std::uint64_t first_call = 0;
        std::set<std::uint32_t> messages = {};
        EffectOrder last = {};
    };
    std::map<std::string, Url> urls;
    for (const model::Item& call : place.items) {
        // The text of a call begins with its target.
        Url& url = urls.try_emplace(call.text.substr(0, call.text.find('\n')), Url{call.sequence})
                       .first->second;
        url.last = mentioned_in(call.text, keys);
        url.messages.insert_range(url.last);
    }
    std::multimap<std::uint64_t, std::uint32_t> all;
    for (const auto& [target, url] : urls) {
        for (const std::uint32_t message : url.messages)
            if (!std::ranges::contains(url.last, message)) all.emplace(url.first_call, message);
        for (const std::uint32_t message : url.last) all.emplace(url.first_call, message);
    }
    return all;
}

}  // namespace

Tally tally_lines(const std::vector<std::string>& lines, const std::vector<std::string>& keys) {
    Tally tally{.order = EffectOrder()};
    for (const std::string& line : lines)
        for (const std::uint32_t message : mentioned_in(line, keys)) {
            ++tally.effects[message];
            tally.order->push_back(message);
        }
    return tally;
}

std::string text(const EffectPlace& place) {
    switch (place.kind) {
    case EffectPlace::Kind::call: return fmt::format("the calls '{}'", place.name);
    case EffectPlace::Kind::stream: return fmt::format("the stream '{}'", place.name);
    case EffectPlace::Kind::topic: return fmt::format("the topic '{}'", place.name);
    case EffectPlace::Kind::queue: return fmt::format("the queue '{}'", place.name);
    case EffectPlace::Kind::list: return fmt::format("the list '{}'", place.name);
    case EffectPlace::Kind::counter: return fmt::format("the keys '{}'", place.name);
    case EffectPlace::Kind::member: return fmt::format("the set '{}'", place.name);
    }
    return place.name;
}

std::string PlaceCounter::place_name(std::string name) const {
    if (path_start(name) == std::string::npos)
        for (const std::string& id : ids_in(name)) name = replaced(name, id, "{id}");
    for (const MessageTemplate& each : templates_) name = each.without_other_words(std::move(name));
    return without_path_ids(name);
}

void PlaceCounter::count(const std::vector<model::Place>& places,
                         const std::vector<std::string>& keys, Tallies& tallies,
                         const Increments* increments) {
    std::map<EffectPlace, std::multimap<std::uint64_t, std::uint32_t>> sequences;
    for (const model::Place& place : places) {
        EffectPlace name = {effect_kind(place.kind), place.name};
        const EffectOrder owners = mentioned_in(place.name, keys);
        for (const std::uint32_t owner : owners)
            name.name = with_placeholder(std::move(name.name), keys[owner - 1]);
        if (!owners.empty() || name.kind == EffectPlace::Kind::call)
            name.name = place_name(name.name);
        const auto add = [&](std::uint32_t message, std::uint32_t times) {
            if (times == 0) return;
            tallies[name].effects[message] += times;
            tallies[name].expires = place.expires_in.has_value();
        };
        const bool is_value = place.kind == model::Place::Kind::value;
        const auto times_in_counter = [&](const model::Item& item) {
            const auto repeats = increments ? increments->repeats(place, item) : std::nullopt;
            if (repeats) {
                tallies[name].counts_increments = true;
                tallies[name].has_several_amounts |= increments->has_several_amounts(place, item);
            }
            return repeats.value_or(counted(is_value ? item.text : item.value));
        };
        if (!owners.empty() && place.kind != model::Place::Kind::calls) {
            for (const std::uint32_t owner : owners)
                add(owner, is_value ? times_in_counter(place.items.front()) : times_in_own(place));
            continue;
        }
        // A value such as `last_order` is overwritten, so it shows no effect.
        if (is_value) continue;
        if (name.kind == EffectPlace::Kind::call && replaces_content(place.name)) {
            for (const auto& [sequence, message] : contents_of(place, keys)) {
                add(message, 1);
                sequences[name].emplace(sequence, message);
            }
            continue;
        }
        for (const model::Item& item : place.items)
            for (const std::uint32_t message : mentioned_in(item.text, keys)) {
                add(message, place.kind == model::Place::Kind::map ? times_in_counter(item) : 1);
                if (name.kind < EffectPlace::Kind::counter)
                    sequences[name].emplace(item.sequence, message);
            }
    }
    for (const auto& [name, sequence] : sequences) {
        EffectOrder order;
        for (const auto& [number, message] : sequence) order.push_back(message);
        tallies[name].order =
            name.kind == EffectPlace::Kind::list ? order_of_list(name.name, order) : order;
    }
}

std::optional<EffectOrder> PlaceCounter::order_of_list(const std::string& name, EffectOrder items) {
    ListGrowth& list = lists_[name];
    const EffectOrder before = std::exchange(list.items, items);
    if (!before.empty() && before.size() < items.size()) {
        const bool is_at_start = std::ranges::equal(before, std::span(items).first(before.size()));
        const bool is_at_end = std::ranges::equal(before, std::span(items).last(before.size()));
        if (is_at_start != is_at_end) list.is_newest_first = is_at_end;
    }
    if (!list.is_newest_first && items.size() > 1) return {};
    if (list.is_newest_first == true) std::ranges::reverse(items);
    return items;
}

}  // namespace redeliver::tester

#include "tester/evidence/messages/message_tracker.h"

#include <algorithm>
#include <utility>

#include "sim/ascii.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

using model::Item;
using model::Place;

/// An id of this length does not occur in other texts by chance.
constexpr std::size_t distinctive_length = 8;

void merge(Messages& all, const Messages& more) {
    for (const std::uint32_t message : more)
        if (const auto at = std::ranges::lower_bound(all, message);
            at == all.end() || *at != message)
            all.insert(at, message);
}

bool looks_like_id(std::string_view text) {
    return text.size() <= 128 &&
           (text.size() >= 16 || text.find_first_of("0123456789") != std::string_view::npos);
}

/// `7` of `queue:payments:7`.
std::string last_part(const std::string& name) { return name.substr(name.rfind(':') + 1); }

/// The places with only the items that were not there before. Unchanged places are left out.
std::vector<Place> additions(const std::vector<Place>& before, const std::vector<Place>& after) {
    std::set<std::tuple<std::string_view, std::string_view, std::string_view, std::string_view>>
        old;
    for (const Place& place : before)
        for (const Item& item : place.items)
            old.emplace(place.name, item.text, item.value, item.id);
    std::vector<Place> added;
    for (Place place : after) {
        std::erase_if(place.items, [&](const Item& item) {
            return old.contains({place.name, item.text, item.value, item.id});
        });
        if (!place.items.empty()) added.push_back(std::move(place));
    }
    return added;
}

/// In any letter case.
std::size_t occurrences(std::string_view word, std::string name) {
    name = sim::lower_case(name);
    std::size_t count = 0;
    for (auto at = name.find(word); at != std::string::npos; at = name.find(word, at + 1)) ++count;
    return count;
}

}  // namespace

std::uint32_t MessageTracker::add(std::string key) {
    keys_.push_back(std::move(key));
    cache_.clear();
    return static_cast<std::uint32_t>(keys_.size());
}

void MessageTracker::add_item(std::uint32_t message, const Item& item) {
    item_ids_[item.id] = message;
    short_ids_[item.short_id] = message;
}

void MessageTracker::learn_ids(const std::vector<Place>& before, const std::vector<Place>& after,
                               std::set<std::string>& common_ids) {
    // Only keys count while learning. An id that was wrongly learnt would spread to others.
    auto earlier_ids = std::exchange(ids_, {});
    cache_.clear();
    std::vector<std::pair<std::string, std::uint32_t>> found;
    std::map<std::string, std::uint32_t> records;
    for (const Place& place : additions(before, after)) {
        std::vector<const std::string*> contents;
        for (const Item& item : place.items) {
            contents.insert(contents.end(), {&item.text, &item.value});
            const std::uint32_t message = only_message_in({&item.text, &item.value, &place.name});
            if (message == 0) continue;
            if (!item.id.empty()) add_item(message, item);
            if (place.kind == Place::Kind::map && looks_like_id(item.text))
                found.emplace_back(item.text, message);
            for (const std::string* const text : {&item.text, &item.value}) {
                const DecodedText decoded(*text);
                for (const std::string& form : decoded.forms())
                    for (std::string& id : ids_in(form)) found.emplace_back(std::move(id), message);
            }
        }
        // A record named after an id of the library, with the message inside.
        const bool is_record = place.kind == Place::Kind::value || place.kind == Place::Kind::map;
        const std::uint32_t message = is_record ? only_message_in(contents) : 0;
        if (message == 0 || common_ids.contains(place.name)) continue;
        for (std::string& id : ids_in(place.name)) found.emplace_back(std::move(id), message);
        if (last_part(place.name).find_first_of("0123456789") == std::string::npos) continue;
        found.emplace_back(last_part(place.name), message);
        records.emplace(place.name, message);
    }
    ids_ = std::move(earlier_ids);
    ids_.merge(records);
    const auto earlier_numbers = numbers_;
    for (const auto& [id, message] : found) learn_id(id, message, common_ids);
    for (const Place& place : before)
        for (const Item& item : place.items)
            if (numbers_.contains(item.text) && !earlier_numbers.contains(item.text))
                older_numbers_.emplace(place.name, item.text);
    cache_.clear();
}

void MessageTracker::learn_id(const std::string& id, std::uint32_t message,
                              std::set<std::string>& common_ids) {
    if (common_ids.contains(id)) return;
    auto& known = id.size() >= distinctive_length ? ids_ : numbers_;
    if (known.emplace(id, message).first->second == message) return;
    known.erase(id);
    common_ids.insert(id);
}

void MessageTracker::adopt_all(std::uint32_t message, const std::vector<Place>& before,
                               const std::vector<Place>& after,
                               const std::set<std::string>& common_ids) {
    for (const Place& place : additions(before, after)) {
        const bool is_record = place.kind == Place::Kind::value || place.kind == Place::Kind::map;
        if (is_record && looks_like_id(last_part(place.name)) && !common_ids.contains(place.name))
            ids_.emplace(place.name, message);
        // A set that is new in the first trial is usually the library's list of queues.
        if (place.kind == Place::Kind::set && !looks_like_id(place.items.front().text)) continue;
        for (const Item& item : place.items) {
            if (!item.id.empty()) add_item(message, item);
            const std::string& payload = place.kind == Place::Kind::map ? item.value : item.text;
            if (payload.size() >= (is_record ? 2 : 1) * distinctive_length)
                ids_.emplace(payload, message);
            else if (!is_record)
                numbers_.emplace(payload, message);
            for (const std::string& id : ids_in(item.text))
                if (!common_ids.contains(id)) ids_.emplace(id, message);
        }
    }
    cache_.clear();
}

const Messages& MessageTracker::messages_in(const std::string& text) {
    constexpr std::size_t max_cached = 20'000;
    if (const auto found = cache_.find(text); found != cache_.end()) return found->second;
    if (cache_.size() >= max_cached) cache_.clear();
    const DecodedText decoded(text);
    Messages messages;
    for (std::uint32_t i = 0; i < keys_.size(); ++i)
        if (decoded.mentions(keys_[i])) messages.push_back(i + 1);
    for (const auto& [id, message] : ids_)
        if (text == id || decoded.mentions(id)) merge(messages, {message});
    return cache_.emplace(text, std::move(messages)).first->second;
}

std::uint32_t MessageTracker::only_message_in(const std::vector<const std::string*>& texts) {
    Messages messages;
    for (const std::string* const text : texts) merge(messages, messages_in(*text));
    return messages.size() == 1 ? messages.front() : 0;
}

Messages MessageTracker::named_by(const model::Request& request) {
    // What the broker knows is certain. A key in a text may be a coincidence.
    Messages messages;
    for (const std::string& id : request.item_ids)
        if (const auto found = item_ids_.find(id); found != item_ids_.end())
            merge(messages, {found->second});
    const bool is_about_items =
        request.meaning != model::Request::Meaning::none && !request.item_ids.empty();
    if (!messages.empty() || is_about_items) return messages;
    for (const std::string& text : request.texts) {
        merge(messages, messages_in(text));
        for (const auto& [id, message] : short_ids_)
            if (text.contains(id) && with_placeholder(text, id) != text) merge(messages, {message});
    }
    return messages;
}

Messages MessageTracker::named_by(const model::Response& reply) {
    Messages messages;
    for (const std::string& text : reply.texts) merge(messages, messages_in(text));
    return messages;
}

std::string MessageTracker::generalised(std::string name) const {
    for (const std::string& key : keys_) name = with_placeholder(std::move(name), key);
    for (const auto* const ids : {&ids_, &short_ids_})
        for (const auto& [id, message] : *ids)
            if (id != name) name = with_placeholder(std::move(name), id);
    return name;
}

Messages MessageTracker::messages_of(const Place& place, const Item& item) {
    if (const auto found = item_ids_.find(item.id); found != item_ids_.end())
        return {found->second};
    Messages messages = messages_in(item.text);
    if (!item.value.empty()) merge(messages, messages_in(item.value));
    const auto number = numbers_.find(item.text);
    if (number != numbers_.end() && place.kind != Place::Kind::value &&
        !older_numbers_.contains({place.name, item.text}))
        merge(messages, {number->second});
    // A worker has passed the message on, for example to a stream of retries.
    if (!item.id.empty() && messages.size() == 1) item_ids_[item.id] = messages.front();
    return messages;
}

Locations MessageTracker::locate(std::span<const Place> places) {
    Locations locations;
    for (const Place& place : places) {
        Location location = {.kind = place.kind,
                             .place = place.name,
                             .database = place.database,
                             .expires = place.expires_in.has_value()};
        const auto add = [&](const Messages& messages) {
            if (!messages.empty() && location.pattern.empty())
                location.pattern = masked(generalised(place.name));
            for (const std::uint32_t message : messages) locations[message].push_back(location);
        };
        const Messages owners = messages_in(place.name);
        location.is_own = !owners.empty();
        add(owners);
        if (location.is_own) continue;
        for (const Item& item : place.items) {
            location.state = item.state;
            location.consumer = item.consumer;
            location.deliveries = item.deliveries;
            if (place.kind == Place::Kind::topic) location.record = item.id;
            add(messages_of(place, item));
        }
    }
    for (auto& [message, list] : locations) std::ranges::sort(list);
    return locations;
}

bool is_for_failures(const std::string& place, const std::set<std::string>& sources) {
    // `-dlt` and `.DLT` are the names that Spring gives to dead-letter topics.
    for (const char* const word :
         {"dead", "dlq", "-dlt", ".dlt", "failed", "failure", "poison", "error", "reject"}) {
        std::size_t inherited = 0;
        for (const std::string& source : sources)
            inherited = std::max(inherited, occurrences(word, source));
        if (occurrences(word, place) > inherited) return true;
    }
    return false;
}

}  // namespace redeliver::tester

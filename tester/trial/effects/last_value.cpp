#include "tester/trial/effects/last_value.h"

#include <algorithm>

#include "tester/evidence/messages/decoding.h"

namespace redeliver::tester {

void LastValue::note(const Effects& shown, const Messages& expected) {
    Messages now;
    for (const auto& [message, times] : shown)
        if (expected.contains(message)) now.insert(message);
    if (now.empty() && !shown.empty()) return;
    shown_ = now;
    seen_.merge(now);
}

void LastValue::learn(const Messages& expected) {
    keeps_first_ = expected.size() > 1 && seen_ == Messages{*expected.begin()};
}

void LastValue::check(const Messages& expected, Record& record) const {
    record.order.clear();
    if (expected.empty()) return;
    const std::uint32_t wanted = keeps_first_ ? *expected.begin() : *expected.rbegin();
    if (shown_.contains(wanted)) return;
    if (shown_.empty() || !seen_.contains(wanted))
        record.effects.erase(wanted);
    else
        record.order = {std::max(wanted, *shown_.begin()), std::min(wanted, *shown_.begin())};
}

std::map<std::string, std::vector<std::string>> values_named_after(
    const std::string& word, const std::vector<model::Place>& places) {
    std::map<std::string, std::vector<std::string>> values;
    for (const model::Place& place : places) {
        const bool is_map = place.kind == model::Place::Kind::map;
        if (place.is_internal || (!is_map && place.kind != model::Place::Kind::value)) continue;
        const bool is_own = DecodedText(place.name).mentions(word);
        for (const model::Item& item : place.items)
            if (is_own || (is_map && DecodedText(item.text).mentions(word)))
                values[with_placeholder(place.name, word)].push_back(is_map ? item.value
                                                                            : item.text);
    }
    return values;
}

}  // namespace redeliver::tester

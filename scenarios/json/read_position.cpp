#include "scenarios/json/read_position.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "scenarios/json/pointer.h"
#include "scenarios/json/printable.h"

namespace redeliver::scenarios::json {

void ReadPosition::refuse(const std::string& message) const {
    Place place = place_;
    for (std::size_t depth = 1; depth < path_.size(); ++depth) {
        const Value& outer = *path_[depth - 1];
        place.pointer +=
            outer.kind == Value::Kind::object
                ? pointer_token(path_[depth]->key)
                : pointer_token(static_cast<std::size_t>(path_[depth] - outer.children.data()));
    }
    if (place.line == 0 && !path_.empty()) place.line = value().line;
    throw BadInput(std::move(place), message);
}

void ReadPosition::refuse_value(std::string_view allowed) const {
    const std::string found = value().kind == Value::Kind::list
                                  ? printable(setting_text(value()), 40)
                                  : describe(value());
    refuse(fmt::format("found {}, allowed is {}{}", found, allowed, advice_));
}

void ReadPosition::refuse_missing(std::string_view key) const {
    refuse(fmt::format("'{}' is missing{}", key, advice_));
}

void ReadPosition::expect(Value::Kind kind, std::string_view allowed) const {
    if (value().kind != kind) refuse_value(allowed);
}

void ReadPosition::refuse_repeated_keys() const {
    std::set<std::string_view> seen;
    for (const Value& member : value().children)
        if (!seen.insert(member.key).second)
            refuse(fmt::format("key '{}' occurs twice", printable(member.key)));
}

void ReadPosition::refuse_other_keys(std::span<const std::string_view> known) const {
    for (const Value& member : value().children)
        if (!std::ranges::contains(known, member.key))
            refuse(fmt::format("found '{}', allowed are {}", printable(member.key),
                               fmt::join(known, ", ")));
}

}  // namespace redeliver::scenarios::json

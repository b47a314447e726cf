#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/bad_input.h"
#include "scenarios/json/value.h"

namespace redeliver::scenarios::json {

/// Where a MemberReader is in its file. Each refusal throws BadInput with that place.
class ReadPosition {
public:
    /// `advice` ends the message for a value that is not allowed.
    explicit ReadPosition(std::string file, std::string_view advice = {})
        : place_{.file = std::move(file)}, advice_(advice) {}

    void next_line() { ++place_.line; }

    /// Descends into the document, or into a member or an item of the current value.
    void enter(const Value& value) { path_.push_back(&value); }
    void leave() { path_.pop_back(); }
    const Value& value() const { return *path_.back(); }

    [[noreturn]] void refuse(const std::string& message) const;
    /// Refuses the current value.
    [[noreturn]] void refuse_value(std::string_view allowed) const;
    [[noreturn]] void refuse_missing(std::string_view key) const;
    void expect(Value::Kind kind, std::string_view allowed) const;

    // These check the keys of the current object.
    void refuse_repeated_keys() const;
    void refuse_other_keys(std::span<const std::string_view> known) const;

private:
    Place place_;
    std::string_view advice_;
    std::vector<const Value*> path_;
};

}  // namespace redeliver::scenarios::json

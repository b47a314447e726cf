#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/bad_input.h"

namespace redeliver::tester::compose {

/// A YAML value, with its aliases and merge keys resolved. Numbers and booleans stay text.
struct Node {
    enum class Kind : std::uint8_t { null, text, list, map };

    Kind kind = Kind::null;
    scenarios::Place place = {};
    /// Its key in a map. The items of a list have the list's key.
    std::string key = {};
    std::string text = {};
    /// Such as `!reset`.
    std::string tag = {};
    std::vector<Node> children = {};
    /// Its place in `Merged::scopes`.
    std::size_t scope = 0;

    bool is_null() const { return kind == Kind::null; }
    bool is_map() const { return kind == Kind::map; }

    // These treat null as empty, and throw scenarios::BadInput for any other wrong kind.

    /// A null node if the map has no such key.
    const Node& operator[](std::string_view name) const;
    const std::vector<Node>& members() const;
    const std::vector<Node>& items() const;
    const std::string& scalar() const;

    [[noreturn]] void reject(std::string_view expected) const;
};

/// Counts a document as it grows, because a few aliases can stand for billions of values.
class DocumentSize {
public:
    /// Throws scenarios::BadInput beyond 64 levels, 100,000 values or 16 MiB.
    void add(const Node& node, const scenarios::Place& place, std::size_t depth = 1);

private:
    std::size_t nodes_ = 0;
    std::size_t bytes_ = 0;
};

/// Reads one YAML document. Throws scenarios::BadInput.
Node parse_yaml(const std::string& text, const std::string& file);

}  // namespace redeliver::tester::compose

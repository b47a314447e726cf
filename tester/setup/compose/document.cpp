#include "tester/setup/compose/document.h"

#include <algorithm>
#include <map>
#include <new>
#include <set>

#include <fmt/format.h>
#include <yaml.h>

#include "scenarios/json/printable.h"

namespace redeliver::tester::compose {
namespace {

constexpr std::size_t deepest_node = 64;
constexpr std::size_t most_nodes = 100'000;
constexpr std::size_t most_node_bytes = 16U << 20;

std::string string_of(const yaml_char_t* text) {
    return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

/// Builds nodes from libyaml's events, because its own loader has no limits.
class YamlReader {
public:
    YamlReader(const std::string& text, std::string file) : text_(text), file_(std::move(file)) {
        if (yaml_parser_initialize(&parser_) == 0) throw std::bad_alloc();
        yaml_parser_set_input_string(&parser_, reinterpret_cast<const yaml_char_t*>(text.data()),
                                     text.size());
    }
    ~YamlReader() {
        yaml_event_delete(&event_);
        yaml_parser_delete(&parser_);
    }
    YamlReader(const YamlReader&) = delete;
    YamlReader& operator=(const YamlReader&) = delete;

    Node document() {
        next();  // The stream starts.
        if (next() == YAML_STREAM_END_EVENT) return {.place = {file_, 1}};
        next();
        Node root = node(1);
        next();  // The document ends.
        while (next() != YAML_STREAM_END_EVENT)
            if (event_.type == YAML_MAPPING_START_EVENT || event_.type == YAML_SEQUENCE_START_EVENT)
                fail("found a second YAML document, expected one in each file");
        return root;
    }

private:
    scenarios::Place place_at(std::size_t lines_above) const {
        return {file_, static_cast<std::uint32_t>(lines_above + 1)};
    }

    [[noreturn]] void fail(const std::string& message) const {
        throw scenarios::BadInput(place_at(event_.start_mark.line),
                                  scenarios::printable(message, 300));
    }

    yaml_event_type_t next() {
        yaml_event_delete(&event_);
        if (yaml_parser_parse(&parser_, &event_) != 0) return event_.type;
        if (parser_.problem == nullptr) throw std::bad_alloc();
        std::size_t line = parser_.problem_mark.line;
        if (parser_.error == YAML_READER_ERROR)
            line = static_cast<std::size_t>(
                std::ranges::count(text_.substr(0, parser_.problem_offset), '\n'));
        throw scenarios::BadInput(
            place_at(line),
            fmt::format("{}; expected YAML, indented with spaces", parser_.problem));
    }

    void count(const Node& added, std::size_t depth) {
        size_.add(added, place_at(event_.start_mark.line), depth);
    }

    Node node(std::size_t depth) {
        if (event_.type == YAML_ALIAS_EVENT) return alias(depth);
        Node result = {.place = place_at(event_.start_mark.line)};
        std::string anchor;
        const auto start = [&](Node::Kind kind, const auto& data) {
            result.kind = kind;
            result.tag = string_of(data.tag);
            anchor = string_of(data.anchor);
            count(result, depth);
        };
        if (event_.type == YAML_SCALAR_EVENT) {
            static const std::set<std::string_view> nulls = {"", "~", "null", "Null", "NULL"};
            const auto& scalar = event_.data.scalar;
            const std::string text = string_of(scalar.value);
            if (text.size() != scalar.length) fail("found a NUL character, expected text");
            const bool is_null = scalar.style == YAML_PLAIN_SCALAR_STYLE && nulls.contains(text);
            if (!is_null) result.text = text;
            start(is_null ? Node::Kind::null : Node::Kind::text, scalar);
        } else if (event_.type == YAML_SEQUENCE_START_EVENT) {
            start(Node::Kind::list, event_.data.sequence_start);
            while (next() != YAML_SEQUENCE_END_EVENT) result.children.push_back(node(depth + 1));
        } else {
            start(Node::Kind::map, event_.data.mapping_start);
            result.children = members(depth + 1);
        }
        if (!anchor.empty()) {
            count(result, depth);  // The copy takes memory too.
            anchors_[anchor] = result;
        }
        return result;
    }

    Node alias(std::size_t depth) {
        const std::string name = string_of(event_.data.alias.anchor);
        if (!anchors_.contains(name))
            fail(fmt::format(
                "found the alias *{0}, expected a complete value with the anchor &{0} before it",
                name));
        count(anchors_.at(name), depth);
        return anchors_.at(name);
    }

    /// A map's own keys win over merged ones, and an earlier merged map over a later one.
    std::vector<Node> members(std::size_t depth) {
        constexpr std::size_t longest_shown_key = 60;
        std::vector<Node> own;
        std::vector<Node> merged;
        std::set<std::string> keys;
        while (next() != YAML_MAPPING_END_EVENT) {
            const std::string key = node(depth).scalar();
            if (key != "<<" && !keys.insert(key).second)
                fail(fmt::format("found the key '{}' twice, expected it once", key));
            next();
            Node value = node(depth);
            value.key = key;
            const bool is_list = value.kind == Node::Kind::list;
            if (is_list)
                for (Node& item : value.children) item.key = key.substr(0, longest_shown_key);
            if (key != "<<")
                own.push_back(std::move(value));
            else if (is_list)
                merged.insert(merged.end(), value.children.begin(), value.children.end());
            else
                merged.push_back(std::move(value));
        }
        for (const Node& map : merged)
            for (const Node& member : map.members())
                if (keys.insert(member.key).second) own.push_back(member);
        return own;
    }

    std::string_view text_;
    std::string file_;
    yaml_parser_t parser_{};
    yaml_event_t event_{};
    std::map<std::string, Node> anchors_;
    DocumentSize size_;
};

}  // namespace

const Node& Node::operator[](std::string_view name) const {
    static const Node missing;
    const auto found = std::ranges::find(members(), name, &Node::key);
    return found == children.end() ? missing : *found;
}

const std::vector<Node>& Node::members() const {
    if (!is_null() && !is_map()) reject("a mapping");
    return children;
}

const std::vector<Node>& Node::items() const {
    if (!is_null() && kind != Kind::list) reject("a list");
    return children;
}

const std::string& Node::scalar() const {
    if (!is_null() && kind != Kind::text) reject("a string");
    return text;
}

void Node::reject(std::string_view expected) const {
    std::string found = "nothing";
    if (kind == Kind::text) found = fmt::format("'{}'", scenarios::printable(text, 60));
    if (kind == Kind::list) found = "a list";
    if (kind == Kind::map) found = "a mapping";
    throw scenarios::BadInput(
        place, fmt::format("{}{}found {}, expected {}", scenarios::printable(key, 60),
                           key.empty() ? "" : ": ", found, expected));
}

void DocumentSize::add(const Node& node, const scenarios::Place& place, std::size_t depth) {
    ++nodes_;
    bytes_ += node.key.size() + node.text.size() + node.tag.size();
    if (depth > deepest_node)
        throw scenarios::BadInput(place,
                                  "found values nested deeper than the 64 levels that are allowed");
    if (nodes_ > most_nodes || bytes_ > most_node_bytes)
        throw scenarios::BadInput(
            place,
            "found a file that expands to more than the 100,000 values or 16 MiB that are allowed");
    for (const Node& child : node.children) add(child, place, depth + 1);
}

Node parse_yaml(const std::string& text, const std::string& file) {
    return YamlReader(text, file).document();
}

}  // namespace redeliver::tester::compose

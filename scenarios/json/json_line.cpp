#include "scenarios/json/json_line.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/json/limits.h"

namespace redeliver::scenarios::json {

namespace {

/// Builds the Value of one line from nlohmann's SAX events.
class LineBuilder {
    using Kind = Value::Kind;

public:
    Value root;

    // The SAX interface that nlohmann::json::sax_parse calls.

    bool null() { return add({.kind = Kind::null}); }
    bool boolean(bool is_true) {
        return add({.kind = Kind::boolean, .text = is_true ? "true" : "false"});
    }
    bool number_integer(std::int64_t number) { return add_number(std::to_string(number)); }
    bool number_unsigned(std::uint64_t number) { return add_number(std::to_string(number)); }
    bool number_float(double, const std::string& digits) { return add_number(digits); }
    bool string(std::string& text) { return add({.kind = Kind::text, .text = std::move(text)}); }
    static bool binary(nlohmann::json::binary_t&) { return false; }
    bool start_object(std::size_t) { return open(Kind::object); }
    bool start_array(std::size_t) { return open(Kind::list); }
    bool end_object() { return close(); }
    bool end_array() { return close(); }
    bool key(std::string& name) {
        key_ = std::move(name);
        return true;
    }
    static bool parse_error(std::size_t, const std::string&, const nlohmann::json::exception&) {
        return false;
    }

private:
    Value& place(Value&& value) {
        if (open_.empty()) return root = std::move(value);
        value.key = std::exchange(key_, {});
        return open_.back()->children.emplace_back(std::move(value));
    }
    bool add(Value&& value) {
        place(std::move(value));
        return true;
    }
    bool add_number(std::string digits) {
        return add({.kind = Kind::number, .text = std::move(digits)});
    }
    /// Starts a list or object. The pointers in `open_` stay valid, because only the innermost
    /// container grows.
    bool open(Kind kind) {
        if (open_.size() == max_nesting) return false;
        open_.push_back(&place({.kind = kind}));
        return true;
    }
    bool close() {
        open_.pop_back();
        return true;
    }

    std::string key_;
    std::vector<Value*> open_;
};

}  // namespace

std::optional<Value> parse_line(std::string_view line) {
    LineBuilder builder;
    if (!nlohmann::json::sax_parse(line.begin(), line.end(), &builder)) return {};
    return std::move(builder.root);
}

}  // namespace redeliver::scenarios::json

// Reads a trace from a JSON Lines file.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <nlohmann/json.hpp>

#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "reports/trace/trace_fields.h"
#include "reports/trial/trial_report.h"
#include "scenarios/json/as_saved.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/limits.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/value.h"

namespace redeliver::reports {

namespace {

using scenarios::BadInput;
using scenarios::json::Value;
using Kind = Value::Kind;

/// Builds the Value of one line from nlohmann's SAX events. scenarios::json::parse cannot be used,
/// because it allows fewer values than the first line of a long trace has.
class LineBuilder {
public:
    Value root;

    // The SAX interface that nlohmann::json::sax_parse calls.

    bool null() { return add({.kind = Kind::null}); }
    bool boolean(bool is_true) {
        return add({.kind = Kind::boolean, .text = is_true ? "true" : "false"});
    }
    bool number_integer(std::int64_t number) { return add_number(number); }
    bool number_unsigned(std::uint64_t number) { return add_number(number); }
    bool number_float(double number, const std::string&) { return add_number(number); }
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
    bool add_number(const Json& number) {
        return add({.kind = Kind::number, .text = number.text()});
    }
    /// Starts a list or object. The pointers in `open_` stay valid, because only the innermost
    /// container grows.
    bool open(Kind kind) {
        if (open_.size() == scenarios::json::max_nesting) return false;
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

/// Converts a parsed value back to JSON, so that an error message can quote it.
Json json_of_found(const Value& found) {
    switch (found.kind) {
    case Kind::null: return Json();
    case Kind::boolean:
    case Kind::number: return Json::document(found.text);
    case Kind::text: return found.text;
    case Kind::list: return json_list(found.children, json_of_found);
    case Kind::object: break;
    }
    Json object = Json::object();
    for (const Value& member : found.children) object.add(member.key, json_of_found(member));
    return object;
}

/// The current position in the file, for error messages. One Spot per line is updated as reading
/// goes on. Building a path for every value would be wasted, because at most one error is reported.
class Spot {
public:
    Spot(const std::string& file, std::uint32_t line) : place_{.file = file, .line = line} {}

    /// Descends into a member or list item. Pass the result to `leave` to go back.
    std::size_t enter(std::string_view key) {
        const std::size_t outside = place_.pointer.size();
        place_.pointer.append(1, '/').append(key);
        return outside;
    }
    void leave(std::size_t outside) { place_.pointer.resize(outside); }

    [[noreturn]] void refuse(const std::string& message) const { throw BadInput(place_, message); }
    [[noreturn]] void refuse_repeated(std::string_view key) const {
        refuse(fmt::format("key '{}' occurs twice", scenarios::printable(key)));
    }
    [[noreturn]] void refuse(const Value& found, std::string_view allowed) const {
        std::string text = json_of_found(found).text();
        if (text.size() > 40) {
            text.resize(37);
            text += "...";
        }
        refuse(fmt::format("found {}, allowed is {}", text, allowed));
    }
    void expect(Kind kind, const Value& found, std::string_view allowed) const {
        if (found.kind != kind) refuse(found, allowed);
    }

private:
    scenarios::Place place_;
};

template <Record T>
void read_value(Spot& spot, const Value& json, T& value);

template <class T>
void read_inner(Spot& spot, std::string_view key, const Value& json, T& value) {
    const std::size_t outside = spot.enter(key);
    read_value(spot, json, value);
    spot.leave(outside);
}

void read_value(const Spot& spot, const Value& json, std::string& value) {
    spot.expect(Kind::text, json, "a string");
    value = json.text;
}

void read_value(const Spot& spot, const Value& json, bool& value) {
    spot.expect(Kind::boolean, json, "true or false");
    value = json.text == "true";
}

template <std::integral T>
void read_value(const Spot& spot, const Value& json, T& value) {
    const char* const end = json.text.data() + json.text.size();
    const auto read = std::from_chars(json.text.data(), end, value);
    if (json.kind != Kind::number || read.ec != std::errc{} || read.ptr != end)
        spot.refuse(json, fmt::format("a whole number up to {}", std::numeric_limits<T>::max()));
}

template <class T>
requires std::is_enum_v<T>
void read_value(const Spot& spot, const Value& json, T& value) {
    const auto& words = Words<T>::all;
    const auto found = std::ranges::find(words, json.text);
    if (json.kind != Kind::text || found == std::end(words))
        spot.refuse(json, fmt::format("one of {}", fmt::join(words, ", ")));
    value = static_cast<T>(found - std::begin(words));
}

template <class T>
void read_value(Spot& spot, const Value& json, std::vector<T>& values) {
    spot.expect(Kind::list, json, "a list");
    for (std::size_t i = 0; i < json.children.size(); ++i)
        read_inner(spot, std::to_string(i), json.children[i], values.emplace_back());
}

template <class T>
void read_value(Spot& spot, const Value& json, std::map<std::string, T>& values) {
    spot.expect(Kind::object, json, "an object");
    for (const Value& each : json.children) {
        const auto [place, is_new] = values.try_emplace(each.key);
        if (!is_new) spot.refuse_repeated(each.key);
        read_inner(spot, each.key, each, place->second);
    }
}

template <class T>
void read_value(Spot& spot, const Value& json, std::optional<T>& value) {
    read_value(spot, json, value.emplace());
}

class Reader {
public:
    Reader(Spot& spot, const Value& json) : spot_(spot), json_(json) {
        spot.expect(Kind::object, json, "an object");
    }

    template <class T>
    void operator()(const char* key, T& value) {
        if (const Value* const found = find(key)) read_inner(spot_, key, *found, value);
    }
    template <class T>
    void always(const char* key, T& value) {
        read_inner(spot_, key, need(key), value);
    }
    void fingerprint(const char* key, std::uint64_t& value) {
        const Value& found = need(key);
        const std::size_t outside = spot_.enter(key);
        std::string text;
        read_value(spot_, found, text);
        const bool is_hex =
            text.size() == 16 && text.find_first_not_of("0123456789abcdef") == std::string::npos;
        if (!is_hex) spot_.refuse(found, "16 hexadecimal digits");
        value = std::stoull(text, nullptr, 16);
        spot_.leave(outside);
    }

    /// Throws BadInput if the object has an unknown or duplicate key.
    void refuse_others() const {
        for (const Value& each : json_.children) {
            if (std::ranges::count(known_, each.key) == 0)
                spot_.refuse(fmt::format("found '{}', allowed are {}",
                                         scenarios::printable(each.key), fmt::join(known_, ", ")));
            if (json_.find(each.key) != &each) spot_.refuse_repeated(each.key);
        }
    }

private:
    const Value* find(std::string_view key) {
        known_.push_back(key);
        return json_.find(key);
    }
    const Value& need(std::string_view key) {
        const Value* const found = find(key);
        if (found == nullptr) spot_.refuse(fmt::format("'{}' is missing", key));
        return *found;
    }

    Spot& spot_;
    const Value& json_;
    std::vector<std::string_view> known_;
};

template <Record T>
void read_value(Spot& spot, const Value& json, T& value) {
    Reader reader(spot, json);
    fields(reader, value);
    reader.refuse_others();
}

Value parse_line(const Spot& spot, std::string_view line) {
    LineBuilder builder;
    if (!nlohmann::json::sax_parse(line.begin(), line.end(), &builder))
        spot.refuse("found no JSON, allowed is one JSON object in each line");
    return std::move(builder.root);
}

/// The numbers of the first and the last step that the file contains.
using Window = std::array<std::uint32_t, 2>;

/// Reads the `window` of a trace that holds only some steps. Without one, all steps are present.
Window read_window(Spot& spot, Reader& reader, const Value& json, std::uint32_t steps) {
    std::optional<std::vector<std::uint32_t>> ends;
    reader("window", ends);
    if (!ends) return {1, steps};
    if (ends->size() == 2 && 1 <= ends->front() && ends->front() <= ends->back() &&
        ends->back() <= steps)
        return {ends->front(), ends->back()};
    spot.enter("window");
    spot.refuse(*json.find("window"), fmt::format("a first and a last step from 1 to {}", steps));
}

/// Reads the first line, and returns the range of steps that the other lines must hold.
Window read_head(Spot& spot, const Value& json, Trace& trace, std::uint32_t& version) {
    if (json.kind != Kind::object || json.find("trace") == nullptr)
        spot.refuse("found no trace, allowed is a file that redeliver report wrote");
    Reader reader(spot, json);
    reader.always("trace", version);
    if (version < oldest_trace_version || version > trace_version) {
        spot.enter("trace");
        spot.refuse(fmt::format("found version {}, allowed are {} to {}", version,
                                oldest_trace_version, trace_version));
    }
    reader.always("step_count", trace.step_count);
    const Window window = read_window(spot, reader, json, trace.step_count);
    fields(reader, trace);
    reader.refuse_others();
    return window;
}

}  // namespace

Trace read_trace(std::string_view text, const std::string& file) {
    if (scenarios::json::is_utf16(text))
        Spot(file, 1).refuse(*scenarios::json::unreadable_as_a_whole(text));
    Trace trace;
    std::uint32_t number = 0;
    std::uint32_t version = 0;
    Window window = {1, 0};
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        const std::string_view line = text.substr(0, end);
        text.remove_prefix(std::min(end + 1, text.size()));
        Spot spot(file, ++number);
        const Value json = parse_line(spot, line);
        if (number == 1) {
            window = read_head(spot, json, trace, version);
            continue;
        }
        TraceStep& step = trace.steps.emplace_back();
        read_value(spot, json, step);
        const std::uint32_t next = window[0] + number - 2;
        if (step.number != next) {
            spot.enter("number");
            spot.refuse(
                fmt::format("found {}, allowed is {}: no step may be missing", step.number, next));
        }
        if (std::max(step.cause, step.previous) >= step.number)
            spot.refuse("found a cause that comes later, allowed are steps before this one");
    }
    const std::uint32_t expected = window[1] + 1 - window[0];
    if (number == 0 || trace.steps.size() != expected)
        Spot(file, number)
            .refuse(fmt::format("found {}, allowed are {}: the file is cut off",
                                counted(trace.steps.size(), "step"), expected));
    migrate(trace, version);
    return trace;
}

}  // namespace redeliver::reports

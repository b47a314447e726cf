#pragma once

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// A JSON writer for reports. The output is ASCII, and keys keep the order in which they were
/// added.
namespace redeliver::reports {

/// A JSON value under construction, stored as its serialized text on one line. This is smaller and
/// quicker to compile than a tree of variants.
///
/// Invalid UTF-8 in a string becomes U+FFFD. Integers are exact up to 64 bits.
class Json {
public:
    struct Member;

    Json();  ///< null
    // Defined out of line, because the code that builds documents uses these hundreds of times.
    Json(const Json& other);
    Json(Json&& other) noexcept;
    Json& operator=(Json other) noexcept;
    ~Json();
    Json(const char* text);
    Json(const std::string& text);
    Json(std::string_view text);
    template <std::integral Number>
    Json(Number number) {
        if constexpr (std::same_as<Number, bool>) {
            text_ = number ? "true" : "false";
        } else {
            text_ = std::to_string(number);
        }
    }
    /// Always written with a decimal point or an exponent. NaN and infinity become null.
    Json(double number);
    /// An object.
    Json(std::initializer_list<Member> members);
    template <class Item>
    Json(const std::vector<Item>& items) : Json(list()) {
        for (const Item& item : items) add(item);
    }
    /// An empty optional becomes null.
    template <class Value>
    Json(const std::optional<Value>& value) : Json(value ? Json(*value) : Json()) {}

    static Json object();
    static Json list();
    /// Wraps the output of json_text(), so that it can be embedded in another document.
    static Json document(std::string_view text);

    /// Adds a member to an object. The key must not exist yet.
    void add(std::string_view key, const Json& value);
    /// Adds to a list.
    void add(const Json& item);

    /// The serialized value, on one line.
    const std::string& text() const { return text_; }

private:
    std::string text_;
};

struct Json::Member {
    std::string_view key;
    Json value;
};

/// Builds a JSON list by applying `json_of` to each item.
template <class Items, class JsonOf>
Json json_list(const Items& items, const JsonOf& json_of) {
    Json list = Json::list();
    for (const auto& item : items) list.add(json_of(item));
    return list;
}

/// Pretty-prints a document with an indent of two spaces and a final newline.
std::string json_text(const Json& document);

}  // namespace redeliver::reports

#pragma once

#include <chrono>
#include <concepts>
#include <type_traits>

#include "tester/setup/option_table.h"

/// Turns a pointer to a member of `Options` or `Setup` into an `OptionField`.
namespace redeliver::tester::option_fields {

using scenarios::json::Value;

inline void decode(const Value& value, bool& flag) { flag = value.text == "true"; }
inline void decode(const Value& value, std::string& text) { text = value.text; }
inline void decode(const Value& value, std::chrono::seconds& time) {
    time = std::chrono::seconds{std::stoll(value.text)};
}
template <std::unsigned_integral Number>
void decode(const Value& value, Number& number) {
    number = static_cast<Number>(std::stoull(value.text));
}
inline void decode(const Value& value, Fault& fault) { fault = faults_named(value.text).at(0); }
template <class Item>
void decode(const Value& value, std::optional<Item>& item) {
    decode(value, item.emplace());
}
template <class Item>
void decode(const Value& value, std::vector<Item>& items) {
    items.clear();
    for (const Value& child : value.children) decode(child, items.emplace_back());
}

/// No file can turn a flag off, because that could take down the network's fence.
inline std::optional<Value> encode(bool flag) {
    return flag ? std::optional(Value{.kind = Value::Kind::boolean, .text = "true"}) : std::nullopt;
}
inline std::optional<Value> encode(const std::string& text) {
    return scenarios::json::text_value(text);
}
inline std::optional<Value> encode(std::chrono::seconds time) {
    return scenarios::json::number_value(static_cast<std::uint64_t>(time.count()));
}
template <std::unsigned_integral Number>
std::optional<Value> encode(Number number) {
    return scenarios::json::number_value(number);
}
inline std::optional<Value> encode(Fault fault) { return encode(std::string(fault.name)); }
template <class Item>
std::optional<Value> encode(const std::optional<Item>& item) {
    return item ? encode(*item) : std::nullopt;
}
template <class Item>
std::optional<Value> encode(const std::vector<Item>& items) {
    if (items.empty()) return {};
    Value list = scenarios::json::list_value();
    for (const Item& item : items) list.children.push_back(*encode(item));
    return list;
}

template <class Owner, class Member>
OptionField field(Member Owner::*member, OptionField::Type type, std::uint64_t least = 1,
                  std::uint64_t most = 1) {
    const auto in = [member](auto& options) -> auto& {
        if constexpr (std::is_same_v<Owner, Setup>)
            return options.setup.*member;
        else
            return options.*member;
    };
    return {.type = type,
            .set =
                [=](Options& options, const Value* value) {
                    static const Options defaults;
                    in(options) = in(defaults);
                    if (value) decode(*value, in(options));
                },
            .get = [=](const Options& options) { return encode(in(options)); },
            .least = least,
            .most = most};
}

}  // namespace redeliver::tester::option_fields

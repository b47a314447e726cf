#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include <fmt/format.h>

/// Reflection for plain structs: the name of the type, and the names and values of its fields.
/// The names come from `__PRETTY_FUNCTION__` (GCC 12, Clang 16), so users need not list them.
///
/// A struct that cannot be read like this (one with private members, references, C arrays, a base
/// with fields, or more than eight fields) must list its fields in a `describe` function:
/// `friend void describe(const Secret& s, auto field) { field("cents", s.cents_); }`
namespace redeliver::own {

template <class T>
consteval std::string_view compilers_type_name() {
    std::string_view text = __PRETTY_FUNCTION__;
    text = text.substr(text.find("T = ") + 4);
    return text.substr(0, text.find_first_of(";]"));
}

/// The qualified name of T, with a trailing NUL. Trial fingerprints include this name, so Clang's
/// spelling of an anonymous namespace is changed to GCC's.
template <class T>
inline constexpr auto type_name_letters = [] {
    constexpr std::string_view clang = "(anonymous namespace)";
    constexpr std::string_view gcc = "{anonymous}";
    std::array<char, compilers_type_name<T>().size() + 1> letters{};
    std::size_t size = 0;
    for (std::string_view rest = compilers_type_name<T>(); !rest.empty();) {
        const bool is_anonymous = rest.starts_with(clang);
        for (const char letter : is_anonymous ? gcc : rest.substr(0, 1)) letters[size++] = letter;
        rest.remove_prefix(is_anonymous ? clang.size() : 1);
    }
    return letters;
}();

/// The qualified name of T, such as `shop::Charged`.
template <class T>
consteval std::string_view full_type_name() {
    return type_name_letters<T>.data();
}

/// The name of T without its namespace or enclosing class, such as `Charged`.
template <class T>
consteval std::string_view type_name() {
    const std::string_view text = compilers_type_name<T>();
    const std::size_t scope = text.rfind("::");
    return scope == std::string_view::npos ? text : text.substr(scope + 2);
}

namespace reading {

struct Anything {
    template <class T>
    operator T() const noexcept;
};

template <class T, std::size_t... I>
constexpr bool takes(std::index_sequence<I...>) {
    return requires { T{((void)I, Anything{})...}; };
}

template <class T, std::size_t most = 8>
consteval std::size_t field_count() {
    if constexpr (most == 0 || takes<T>(std::make_index_sequence<most>{})) {
        return most;
    } else {
        return field_count<T, most - 1>();
    }
}

template <class T>
constexpr auto tie_fields(T& t) {
    constexpr std::size_t count = field_count<std::remove_cv_t<T>>();
    if constexpr (count == 0) {
        return std::tie();
    } else if constexpr (count == 1) {
        auto& [a] = t;
        return std::tie(a);
    } else if constexpr (count == 2) {
        auto& [a, b] = t;
        return std::tie(a, b);
    } else if constexpr (count == 3) {
        auto& [a, b, c] = t;
        return std::tie(a, b, c);
    } else if constexpr (count == 4) {
        auto& [a, b, c, d] = t;
        return std::tie(a, b, c, d);
    } else if constexpr (count == 5) {
        auto& [a, b, c, d, e] = t;
        return std::tie(a, b, c, d, e);
    } else if constexpr (count == 6) {
        auto& [a, b, c, d, e, f] = t;
        return std::tie(a, b, c, d, e, f);
    } else if constexpr (count == 7) {
        auto& [a, b, c, d, e, f, g] = t;
        return std::tie(a, b, c, d, e, f, g);
    } else {
        auto& [a, b, c, d, e, f, g, h] = t;
        return std::tie(a, b, c, d, e, f, g, h);
    }
}

#if defined(__clang__)
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wundefined-var-template"
#pragma clang diagnostic ignored "-Wundefined-internal"
#endif

template <class T>
struct Wrapped {
    T value;
};
template <class T>
extern const Wrapped<T> nowhere;  // Never defined: only its address is used.

template <class P>
struct Pointer {
    P to;
};
template <class P>
Pointer(P) -> Pointer<P>;

// Does not return a std::string_view, because that type would be spelled out in the text after the
// pointer, and `field_name` reads the name from the end.
template <auto pointer>
consteval const char* pointer_text() {
    return __PRETTY_FUNCTION__;
}

template <class T, std::size_t index>
consteval std::string_view field_name() {
    constexpr std::string_view text =
        pointer_text<Pointer{&std::get<index>(tie_fields(nowhere<T>.value))}>();
    constexpr std::size_t end = text.find_last_not_of("]}); ") + 1;
    constexpr std::size_t begin = text.find_last_of(".:>", end - 1) + 1;
    return text.substr(begin, end - begin);
}

#if defined(__clang__)
#pragma clang diagnostic pop
#endif

}  // namespace reading

/// Calls `visit(name, value)` for each field, in their order.
template <class T, class Visit>
void each_field(const T& value, Visit visit) {
    if constexpr (requires { describe(value, visit); }) {
        describe(value, visit);
    } else {
        constexpr std::size_t count = reading::field_count<T>();
        static_assert(
            count > 0 || std::is_empty_v<T>,
            "this struct cannot be read: give it a describe(), see scenarios/own/fields.h");
        const auto fields = reading::tie_fields(value);
        [&]<std::size_t... I>(std::index_sequence<I...>) {
            (visit(reading::field_name<T, I>(), std::get<I>(fields)), ...);
        }
        (std::make_index_sequence<count>{});
    }
}

/// Formats the value of a field, recursively: `o-1`, `999`, `Money{cents=5}`, `[1, 2]`.
template <class T>
std::string value_text(const T& value);

/// Formats all fields of a struct: `order=o-1 cents=999`.
template <class T>
std::string fields_text(const T& value) {
    std::string text;
    each_field(value, [&](std::string_view name, const auto& field) {
        text += fmt::format("{}{}={}", text.empty() ? "" : " ", name, value_text(field));
    });
    return text;
}

template <class T>
std::string value_text(const T& value) {
    if constexpr (std::convertible_to<const T&, std::string_view>) {
        return std::string(std::string_view(value));
    } else if constexpr (std::same_as<T, bool>) {
        return value ? "true" : "false";
    } else if constexpr (std::is_arithmetic_v<T>) {
        return fmt::format("{}", value);
    } else if constexpr (std::is_enum_v<T>) {
        return fmt::format("{}", static_cast<std::underlying_type_t<T>>(value));
    } else if constexpr (requires { value.time_since_epoch(); }) {
        return value_text(value.time_since_epoch());
    } else if constexpr (requires {
                             std::chrono::duration_cast<std::chrono::microseconds>(value);
                         }) {
        return fmt::format("{}us",
                           std::chrono::duration_cast<std::chrono::microseconds>(value).count());
    } else if constexpr (requires {
                             value.has_value();
                             *value;
                         }) {
        return value.has_value() ? value_text(*value) : "none";
    } else if constexpr (requires {
                             value.begin();
                             value.end();
                         }) {
        std::string text = "[";
        for (const auto& each : value) text += (text.size() == 1 ? "" : ", ") + value_text(each);
        return text + "]";
    } else {
        return fmt::format("{}{{{}}}", type_name<T>(), fields_text(value));
    }
}

/// Whether the user has defined `about(const T&)`, which names the message that a T is about.
template <class T>
concept SaysAbout = requires(const T& value) {
    { about(value) } -> std::convertible_to<std::string>;
};

/// The name of the message that an event or a request is about. That is `about(value)` if the user
/// has defined it, or else the first string field. Returns nothing if there is neither.
template <class T>
std::optional<std::string> subject_in(const T& value) {
    if constexpr (SaysAbout<T>) {
        return about(value);
    } else if constexpr (std::convertible_to<const T&, std::string_view>) {
        return std::string(std::string_view(value));
    } else if constexpr (std::is_class_v<T>) {
        std::optional<std::string> first;
        each_field(value, [&](std::string_view, const auto& field) {
            if constexpr (std::convertible_to<decltype(field), std::string_view>)
                if (!first) first = std::string(std::string_view(field));
        });
        return first;
    } else {
        return {};
    }
}

}  // namespace redeliver::own

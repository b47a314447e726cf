#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <ranges>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "scenarios/json/members.h"
#include "scenarios/json/read_position.h"
#include "scenarios/json/value.h"

namespace redeliver::scenarios::json {

/// Reads what a format has declared, and throws BadInput for anything else. `Self` may add
/// overloads of `read`, and replace `decoded` and `is_strict`.
template <class Self, template <class> class Of>
class MemberReader : public ReadPosition {
public:
    static constexpr bool is_reader = true;
    /// Whether unknown and repeated keys are refused.
    static constexpr bool is_strict = false;

    template <class Type>
    void operator()(std::string_view key, Type& member) {
        if (const Value* const found = find(key))
            read_from(*found, member);
        else if constexpr (std::is_arithmetic_v<Type>)
            member = {};
    }
    void always(std::string_view key, auto& member) {
        const Value* const found = find(key);
        if (found == nullptr) refuse_missing(key);
        read_from(*found, member);
    }

    /// `source` is a whole document, or a child of the current value.
    void read_from(const Value& source, auto& item) {
        enter(source);
        self().read(item);
        leave();
    }

    static std::string decoded(const std::string& text) { return text; }

    /// Reads the current value.
    template <class Type>
    void read(Type& item) {
        if constexpr (std::is_same_v<Type, bool>) {
            expect(Value::Kind::boolean, "true or false");
            item = value().text == "true";
        } else if constexpr (std::is_arithmetic_v<Type>) {
            read_number(item);
        } else if constexpr (std::is_same_v<Type, std::string>) {
            item = Self::decoded(text());
        } else if constexpr (std::is_enum_v<Type>) {
            const auto words = words_for(Of<Type>());
            const auto word = std::find(words.begin(), words.end(), text());
            if (word == words.end()) refuse_value(fmt::format("one of {}", fmt::join(words, ", ")));
            item = static_cast<Type>(word - words.begin());
        } else if constexpr (DurationMember<Type>) {
            typename Type::rep count = 0;
            read_number(count);
            item = Type(count);
        } else if constexpr (OptionalMember<Type>) {
            if (value().kind != Value::Kind::null)
                self().read(item.emplace(typename Type::value_type()));
        } else if constexpr (PairMember<Type>) {
            if (!is_pair()) refuse_value("a pair");
            read_from(value().children[0], item.first);
            read_from(value().children[1], item.second);
        } else if constexpr (ObjectMember<Type>) {
            expect(Value::Kind::object, "an object");
            if constexpr (Self::is_strict) refuse_repeated_keys();
            for (const Value& entry : value().children)
                read_from(entry, item[Self::decoded(entry.key)]);
        } else if constexpr (MapMember<Type>) {
            read_list<std::pair<typename Type::key_type, typename Type::mapped_type>>(item);
        } else if constexpr (std::ranges::range<Type>) {
            read_list<typename Type::value_type>(item);
        } else {
            read_members(item);
        }
    }

protected:
    const std::string& text() const {
        expect(Value::Kind::text, "a string");
        return value().text;
    }
    bool is_pair() const {
        return value().kind == Value::Kind::list && value().children.size() == 2;
    }

private:
    friend Self;
    explicit MemberReader(std::string file, std::string_view advice = {})
        : ReadPosition(std::move(file), advice) {}

    Self& self() { return static_cast<Self&>(*this); }

    const Value* find(std::string_view key) {
        if constexpr (Self::is_strict) known_.push_back(key);
        return value().find(key);
    }

    template <class Number>
    void read_number(Number& number) const {
        const std::string& digits = value().text;
        const char* const end = digits.data() + digits.size();
        const auto [stop, error] = std::from_chars(digits.data(), end, number);
        if (value().kind == Value::Kind::number && stop == end && error == std::errc()) return;
        refuse_value(std::is_integral_v<Number> ? fmt::format("a whole number up to {}",
                                                              std::numeric_limits<Number>::max())
                                                : "a number");
    }

    template <class Item>
    void read_list(auto& list) {
        expect(Value::Kind::list, "a list");
        list.clear();
        for (const Value& child : value().children) {
            Item item{};
            read_from(child, item);
            list.insert(list.end(), std::move(item));
        }
    }

    template <class Type>
    void read_members(Type& item) {
        expect(Value::Kind::object, "an object");
        const std::size_t outer = known_.size();
        if constexpr (Self::is_strict) refuse_repeated_keys();
        members(Of<Type>(), self(), item);
        if constexpr (Self::is_strict) {
            refuse_other_keys(std::span(known_).subspan(outer));
            known_.resize(outer);
        }
    }

    /// The declared keys of the objects that are being read, the innermost last.
    std::vector<std::string_view> known_;
};

}  // namespace redeliver::scenarios::json

#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <ranges>
#include <string>
#include <string_view>
#include <type_traits>

#include "scenarios/json/members.h"

namespace redeliver::scenarios::json {

/// Writes what a format has declared, as JSON without spaces. `Self` provides `write_text`. It may
/// add overloads of `write` and `is_empty`, and replace `write_entry`.
template <class Self, template <class> class Of>
class MemberWriter {
public:
    void operator()(std::string_view key, const auto& member) {
        if (!Self::is_empty(member)) always(key, member);
    }
    void always(std::string_view key, const auto& member) {
        out_.append("\"").append(key).append("\":");
        self().write(member);
        out_ += ',';
    }

    template <class Type>
    static bool is_empty(const Type& item) {
        if constexpr (std::ranges::range<Type>)
            return item.empty();
        else if constexpr (requires { !item; })
            return !static_cast<bool>(item);
        else if constexpr (DurationMember<Type>)
            return item.count() == 0;
        else
            return false;
    }

    template <class Type>
    void write(const Type& item) {
        if constexpr (std::is_arithmetic_v<Type>) {
            out_ += fmt::to_string(item);
        } else if constexpr (std::is_convertible_v<Type, std::string_view>) {
            self().write_text(item);
        } else if constexpr (std::is_enum_v<Type>) {
            self().write_text(words_for(Of<Type>()).at(static_cast<std::size_t>(item)));
        } else if constexpr (DurationMember<Type>) {
            write(item.count());
        } else if constexpr (OptionalMember<Type>) {
            if (item) return self().write(*item);
            out_ += "null";
        } else if constexpr (PairMember<Type>) {
            write_pair(item.first, item.second);
        } else if constexpr (ObjectMember<Type>) {
            out_ += '{';
            for (const auto& [name, value] : item) {
                self().write_entry(name, value);
                out_ += ',';
            }
            close('}');
        } else if constexpr (std::ranges::range<Type>) {
            out_ += '[';
            for (const auto& each : item) {
                self().write(each);
                out_ += ',';
            }
            close(']');
        } else {
            out_ += '{';
            members(Of<Type>(), self(), item);
            close('}');
        }
    }

    void write_entry(const std::string& name, const auto& value) {
        self().write_text(name);
        out_ += ':';
        self().write(value);
    }

    const std::string& text() const { return out_; }

protected:
    void write_pair(const auto& first, const auto& second) {
        out_ += '[';
        self().write(first);
        out_ += ',';
        self().write(second);
        out_ += ']';
    }

    std::string out_;

private:
    friend Self;
    MemberWriter() = default;

    Self& self() { return static_cast<Self&>(*this); }

    void close(char bracket) {
        if (out_.back() == ',') out_.pop_back();
        out_ += bracket;
    }
};

}  // namespace redeliver::scenarios::json

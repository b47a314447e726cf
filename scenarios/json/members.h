#pragma once

#include <concepts>
#include <string>
#include <type_traits>

/// How traces, evidence and shards declare their JSON. One declaration serves both MemberWriter and
/// MemberReader. Each format has a namespace with its own tag, because two formats may store one
/// type differently:
///
///     template <class Type> struct Of {};
///
///     void members(Of<Step> /*type*/, auto& io, auto& it) {
///         io.always("number", it.number);  // Always written, and required.
///         io("cause", it.cause);           // Left out if it is zero or empty.
///     }
///     inline auto words_for(Of<Kind> /*type*/) { return std::array{"insert", "erase"}; }
///
/// An enumeration is stored as its word, a duration as its count, and a pair as a list of two. A
/// map is an object if its keys are strings, and otherwise a list of pairs.
namespace redeliver::scenarios::json {

template <class Type>
concept OptionalMember = requires(Type item) {
    item.has_value();
};
template <class Type>
concept PairMember = requires {
    typename Type::second_type;
};
template <class Type>
concept MapMember = requires {
    typename Type::mapped_type;
};
template <class Type>
concept ObjectMember = MapMember<Type> && std::same_as<typename Type::key_type, std::string>;
template <class Type>
concept DurationMember = requires(Type item) {
    item.count();
};

/// True of the `io` of a declaration while a file is read.
template <class Io>
concept Reads = std::remove_reference_t<Io>::is_reader;

}  // namespace redeliver::scenarios::json

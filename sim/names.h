#pragma once

#include <cstdint>
#include <forward_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::sim {

/// A node of the world, in order of creation.
enum class NodeId : std::uint16_t { none = 0xffff };

/// A text interned in one world: a consumer name, a reason. Numbers follow first use.
enum class Name : std::uint32_t { none = 0 };

/// What an operation or a step is about: a numbered thing such as `run-6`, or a node.
///
/// From the top: 3 bits of the number, 5 of the series, the other 24 of the number. So naming the
/// six millionth run costs no table and its number depends on nothing else in the plan; and traces
/// that knew no larger numbers than 24 bits hold say the same.
enum class Subject : std::uint32_t { none = 0 };

inline constexpr unsigned low_number_bits = 24;
inline constexpr unsigned series_bits = 5;
inline constexpr std::uint32_t max_subject_number = (1u << (32 - series_bits)) - 1;
inline constexpr std::uint32_t max_series = (1u << series_bits) - 1;

/// Series 0 is nobody, series 1 the nodes; the rest belong to whoever configures the world.
inline constexpr std::uint32_t node_series = 1;
inline constexpr std::uint32_t first_free_series = 2;

constexpr Subject subject_of(std::uint32_t series, std::uint32_t number) {
    constexpr std::uint32_t low = (1u << low_number_bits) - 1;
    return Subject{(number & ~low) << series_bits | series << low_number_bits | (number & low)};
}
constexpr Subject subject_of(NodeId node) {
    return subject_of(node_series, static_cast<std::uint32_t>(node));
}
constexpr std::uint32_t series_of(Subject subject) {
    return static_cast<std::uint32_t>(subject) >> low_number_bits & max_series;
}
constexpr std::uint32_t number_of(Subject subject) {
    constexpr std::uint32_t low = (1u << low_number_bits) - 1;
    const auto bits = static_cast<std::uint32_t>(subject);
    return (bits >> series_bits & ~low) | (bits & low);
}

/// How the members of a series are written: prefix, number, suffix (`run-6`, `run-6b`), or each by
/// a text of its own, which a world learns as it comes.
struct Series {
    std::string prefix;
    std::string suffix = {};
    enum class Written : std::uint8_t { by_number, by_text } written = Written::by_number;
    std::vector<std::string> texts = {};  ///< Of those written by text, from number 1 on.
};

/// Texts interned in order of first use.
class Names {
public:
    Name intern(std::string_view text);
    /// The text behind a name of this world; empty for `Name::none`.
    std::string_view text(Name name) const;
    std::size_t size() const { return texts_.size(); }

private:
    /// So few are found sooner without the tree.
    static constexpr std::size_t few = 16;

    Name add(std::string_view text);

    std::forward_list<std::string> kept_;
    std::vector<std::string_view> texts_;
    std::map<std::string_view, Name> by_text_;  // Of those after the first few.
};

/// Something a reader can refer to, made of any text: what is empty or very long is written so that
/// it can be told apart all the same.
std::string readable_key(std::string_view text);

/// `run-6` for a member of a series; nothing when the series is unknown or the subject is a node.
std::optional<std::string> subject_text(const std::vector<Series>& series, Subject subject);

/// The number of the member of a numbered series that is written like this, or 0.
std::uint32_t number_in(const Series& series, std::string_view text);

/// The member of a series that is written like this, if any.
std::optional<Subject> parse_subject(const std::vector<Series>& series, std::string_view text);

}  // namespace redeliver::sim

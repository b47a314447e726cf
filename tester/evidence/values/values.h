#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Stores give every cell as text. These functions find the numbers, times and words in it.
namespace redeliver::tester {

/// Exact for any integer of 64 bits.
using Number = long double;

std::optional<Number> number_in(std::string_view text);
/// Without the noise of binary fractions.
std::string number_text(Number number);

double seconds_since_1970(std::chrono::system_clock::time_point time);
/// The same for an ISO date or time, or for a number that could be a Unix time within a few years
/// of `now`. Only the baselines show whether it is one, so use `time_of` for a cell.
std::optional<double> time_in(std::string_view text, double now);
/// Whether `after` is the ISO time `before` with fewer digits of its second.
bool is_cut_time(std::string_view before, std::string_view after);
/// `<time>` for each age in English, such as `2 seconds ago` or `now`.
std::string without_ages(std::string_view text);
/// The same, and for each ISO date, with the time of day and the zone that follow it.
std::string without_times(std::string_view text);
/// Whether the text has an ISO date that is today in some time zone.
bool mentions_today(std::string_view text, double now);

/// `{key}` wherever the text has the key of the request.
std::string without_key(std::string text, const std::string& key, std::string_view mark = "{key}");
/// Whether the text has `{key}`, or the mark of an overlapping request's key.
bool has_key_mark(std::string_view text);

/// Whether the whole text is one long id, such as a UUID.
bool is_random_id(std::string_view text);
/// The runs of letters, digits and the characters of `also`.
std::vector<std::string_view> words_in(std::string_view text, std::string_view also = "-_");

/// Stored evidence has this and a checksum in place of a secret, and an ending has the mark.
inline constexpr std::string_view secret_prefix = "secret-0";
inline constexpr std::string_view secret_mark = "<secret>";

/// Words, and each character between them. A word can hold a whole URL, token or time of day.
std::vector<std::string_view> tokens_of(std::string_view text);

}  // namespace redeliver::tester

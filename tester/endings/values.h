#pragma once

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

/// Seconds since 1970, for an ISO date or time, or for a Unix time within a few years of `now`.
std::optional<double> time_in(std::string_view text, double now);
/// `<time>` for each ISO date, with the time of day and the zone that follow it.
std::string without_times(std::string_view text);
/// Whether the text has an ISO date that is today in some time zone.
bool mentions_today(std::string_view text, double now);

/// `{key}` wherever the text has the key of the request.
std::string without_key(std::string text, const std::string& key, std::string_view mark = "{key}");
/// Whether the text has `{key}`, or the mark of an overlapping request's key.
bool has_key_mark(std::string_view text);

/// Words, and each character between them. A word can hold a whole URL, token or time of day.
std::vector<std::string_view> tokens_of(std::string_view text);

}  // namespace redeliver::tester

#include "tester/evidence/values/values.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <chrono>
#include <cmath>
#include <regex>

#include <fmt/format.h>

#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view date_form = "0000-00-00";
constexpr double seconds_per_day = 86'400;

bool is_decimal(char c) { return c >= '0' && c <= '9'; }

/// How many characters at the start are a date or a time.
std::size_t time_length(std::string_view text) {
    const auto fits = [](char found, char wanted) {
        return wanted == '0' ? is_decimal(found) : found == wanted;
    };
    const std::size_t size = date_form.size();
    if (!std::ranges::equal(text.substr(0, size), date_form, fits)) return 0;
    if (text.size() <= size + 3 || (text[size] != ' ' && text[size] != 'T') ||
        text[size + 3] != ':')
        return size;
    return std::min(text.find_first_not_of("0123456789:.+-Z", size + 1), text.size());
}

/// A time without a zone counts as UTC.
double seconds_of(std::string_view time) {
    const auto part = [&](std::size_t at, std::size_t size = 2) {
        unsigned value = 0;
        if (at + size <= time.size()) std::from_chars(&time[at], &time[at] + size, value);
        return value;
    };
    const std::chrono::sys_days day = std::chrono::year(static_cast<int>(part(0, 4))) /
                                      std::chrono::month(part(5)) / std::chrono::day(part(8));
    double seconds = static_cast<double>(day.time_since_epoch().count()) * seconds_per_day +
                     (part(11) * 3600 + part(14) * 60 + part(17));
    // `+02`, `+0030` or `-03:30`
    if (const std::size_t zone = time.find_first_of("+-", date_form.size());
        zone != std::string_view::npos) {
        const std::size_t minutes = zone + (time.substr(zone).contains(':') ? 4 : 3);
        seconds -= (time[zone] == '+' ? 1.0 : -1.0) * (part(zone + 1) * 3600 + part(minutes) * 60);
    }
    return seconds;
}

}  // namespace

std::optional<Number> number_in(std::string_view text) {
    constexpr std::size_t longest = 40;
    // A hexadecimal id such as 12e45 is no number.
    const bool is_plain = text.find_first_of("eE") == std::string_view::npos ||
                          text.find_first_of(".+-", 1) != std::string_view::npos;
    if (text.empty() || text.size() > longest || !is_decimal(text.back()) || !is_plain) return {};
    Number number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return {};
    return number;
}

std::string number_text(Number number) {
    return number == std::floor(number) ? fmt::format("{:.0f}", number)
                                        : fmt::format("{:.10g}", static_cast<double>(number));
}

double seconds_since_1970(std::chrono::system_clock::time_point time) {
    return std::chrono::duration<double>(time.time_since_epoch()).count();
}

std::optional<double> time_in(std::string_view text, double now) {
    if (!text.empty() && time_length(text) == text.size()) return seconds_of(text);
    constexpr double nearby = 3 * 366 * seconds_per_day;
    if (const auto number = number_in(text))
        for (const double per_second : {1.0, 1e3, 1e6, 1e9})
            if (const double time = static_cast<double>(*number) / per_second;
                std::abs(time - now) < nearby)
                return time;
    return {};
}

bool is_cut_time(std::string_view before, std::string_view after) {
    constexpr std::size_t whole_seconds = std::string_view("0000-00-00 00:00:00").size();
    if (time_length(before) != before.size() || after.size() < whole_seconds) return false;
    const auto split_at_zone = [](std::string_view time) {
        const std::size_t zone = std::min(time.find_first_of("+-Z", whole_seconds), time.size());
        return std::pair(time.substr(0, zone), time.substr(zone));
    };
    auto [digits, zone] = split_at_zone(after);
    // MySQL fills the fraction with zeros.
    while (digits.size() > whole_seconds && (digits.back() == '0' || digits.back() == '.'))
        digits.remove_suffix(1);
    return before.starts_with(digits) && split_at_zone(before).second == zone;
}

std::string without_ages(std::string_view text) {
    // Django puts a no-break space before the unit. A `now` that follows a word is no age.
    static const std::regex age(
        R"(\b(?:an?|\d+)(?: |\xC2\xA0)(?:second|minute|hour|day)s? ago$|((?:^|[:>\n]) *)now$)");
    // Searching a whole mail would be slow, so only the text before each last word is searched.
    constexpr std::size_t longest = 40;
    std::string plain;
    std::size_t copied = 0;
    for (std::size_t end = 3; end <= text.size(); ++end) {
        if (const std::string_view word = text.substr(end - 3, 3);
            (word != "ago" && word != "now") ||
            (end < text.size() && std::isalnum(static_cast<unsigned char>(text[end])) != 0))
            continue;
        const std::size_t from = std::max(copied, end - std::min(end, longest));
        plain += text.substr(copied, from - copied);
        plain += std::regex_replace(std::string(text.substr(from, end - from)), age, "$1<time>");
        copied = end;
    }
    return plain.append(text.substr(copied));
}

std::string without_times(std::string_view text) {
    std::string plain;
    while (!text.empty()) {
        const std::size_t size = time_length(text);
        plain += size > 0 ? "<time>" : text.substr(0, 1);
        text.remove_prefix(std::max<std::size_t>(size, 1));
    }
    return without_ages(plain);
}

bool mentions_today(std::string_view text, double now) {
    const double today = std::floor(now / seconds_per_day) * seconds_per_day;
    for (; !text.empty(); text.remove_prefix(1))
        if (time_length(text) > 0 &&
            std::abs(seconds_of(text.substr(0, date_form.size())) - today) <= seconds_per_day)
            return true;
    return false;
}

bool has_key_mark(std::string_view text) { return text.contains("{key"); }

std::string without_key(std::string text, const std::string& key, std::string_view mark) {
    // A key that is only a number cannot be told from an amount.
    if (std::ranges::all_of(key, is_decimal)) return text;

    const auto is_in_word = [&](std::size_t at) {
        return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
    };
    for (std::size_t at = text.find(key); at != std::string::npos; at = text.find(key, at + 1))
        if ((at == 0 || !is_in_word(at - 1)) && !is_in_word(at + key.size()))
            text.replace(at, key.size(), mark);
    return text;
}

bool is_random_id(std::string_view text) {
    const std::vector<std::string> ids = ids_in(text);
    return ids.size() == 1 && ids.front() == text && !number_in(text);
}

std::vector<std::string_view> words_in(std::string_view text, std::string_view also) {
    const auto is_part = [&](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || also.contains(c);
    };
    std::vector<std::string_view> words;
    while (!text.empty()) {
        const std::string_view word(text.begin(), std::ranges::find_if_not(text, is_part));
        if (!word.empty()) words.push_back(word);
        text.remove_prefix(std::max<std::size_t>(word.size(), 1));
    }
    return words;
}

std::vector<std::string_view> tokens_of(std::string_view text) {
    std::vector<std::string_view> tokens;
    while (!text.empty()) {
        const std::size_t end = text.find_first_of(" \t\r\n,;\"'()[]<>$&|");
        text.remove_prefix(
            tokens.emplace_back(text.substr(0, std::max<std::size_t>(end, 1))).size());
    }
    return tokens;
}

}  // namespace redeliver::tester

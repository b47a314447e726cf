#include "sim/names.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/choices.h"
#include "sim/ensure.h"
#include "sim/same_text.h"

namespace redeliver::sim {

namespace {

/// In one piece, for appending to a string costs more than all the digits.
std::string with_number(std::string_view prefix, std::uint32_t number, std::string_view suffix) {
    constexpr std::size_t most_digits = 10;
    std::array<char, 32> room;
    if (prefix.size() + most_digits + suffix.size() > room.size())
        return std::string(prefix).append(std::to_string(number)).append(suffix);
    char* const end = room.data() + room.size();
    char* first = end;
    for (auto letter = suffix.rbegin(); letter != suffix.rend(); ++letter) *--first = *letter;
    do *--first = static_cast<char>('0' + number % 10);
    while ((number /= 10) != 0);
    for (auto letter = prefix.rbegin(); letter != prefix.rend(); ++letter) *--first = *letter;
    return {first, end};
}

/// 0 unless these digits are how a subject's number is written, which is in one way only.
std::uint32_t number_of_digits(std::string_view digits) {
    static_assert(max_subject_number < 1'000'000'000);
    if (digits.size() > 9 || digits.front() == '0') return 0;
    std::uint32_t number = 0;
    for (const char letter : digits) {
        const auto digit = static_cast<std::uint32_t>(letter - '0');
        if (digit > 9) return 0;
        number = number * 10 + digit;
    }
    return number <= max_subject_number ? number : 0;
}

}  // namespace

Name Names::intern(std::string_view text) {
    const std::size_t listed = std::min(texts_.size(), few);
    for (std::uint32_t index = 0; index < listed; ++index)
        if (same_text(texts_[index], text)) return Name{index + 1};
    const auto known = by_text_.find(text);
    return known != by_text_.end() ? known->second : add(text);
}

Name Names::add(std::string_view text) {
    if (texts_.empty()) texts_.reserve(few);
    const std::string_view kept = texts_.emplace_back(kept_.emplace_front(text));
    const Name name{static_cast<std::uint32_t>(texts_.size())};
    if (texts_.size() > few) ensure(by_text_.emplace(kept, name).second, "a name is interned once");
    return name;
}

std::string_view Names::text(Name name) const {
    if (name == Name::none) return {};
    const auto index = static_cast<std::size_t>(name) - 1;
    ensure(index < texts_.size(), "a name belongs to the world that interned it");
    return texts_[index];
}

std::string readable_key(std::string_view text) {
    constexpr std::size_t longest = 60;
    if (text.empty()) return "(empty)";
    if (text.size() <= longest) return std::string(text);
    std::size_t kept = longest - 20;
    while (kept > 0 && (text[kept] & 0xc0) == 0x80) --kept;  // Not within a letter of UTF-8.
    return fmt::format("{}...{:016x}", text.substr(0, kept), text_hash(text));
}

std::optional<std::string> subject_text(const std::vector<Series>& series, Subject subject) {
    const std::uint32_t which = series_of(subject);
    if (which < first_free_series || which - first_free_series >= series.size()) return {};
    const Series& names = series[which - first_free_series];
    if (names.written == Series::Written::by_text) {
        const std::uint32_t number = number_of(subject);
        if (number == 0 || number > names.texts.size()) return {};
        return names.texts[number - 1];
    }
    return with_number(names.prefix, number_of(subject), names.suffix);
}

std::uint32_t number_in(const Series& series, std::string_view text) {
    const std::string& prefix = series.prefix;
    const std::string& suffix = series.suffix;
    if (text.size() <= prefix.size() + suffix.size()) return 0;
    if (!same_text({text.data(), prefix.size()}, prefix) || !text.ends_with(suffix)) return 0;
    return number_of_digits(
        {text.data() + prefix.size(), text.size() - prefix.size() - suffix.size()});
}

std::optional<Subject> parse_subject(const std::vector<Series>& series, std::string_view text) {
    for (std::size_t which = 0; which < series.size(); ++which) {
        const std::vector<std::string>& texts = series[which].texts;
        std::uint32_t number = 0;
        if (series[which].written == Series::Written::by_number)
            number = number_in(series[which], text);
        else if (const auto found = std::ranges::find(texts, text); found != texts.end())
            number = static_cast<std::uint32_t>(found - texts.begin()) + 1;
        if (number != 0)
            return subject_of(first_free_series + static_cast<std::uint32_t>(which), number);
    }
    return {};
}

}  // namespace redeliver::sim

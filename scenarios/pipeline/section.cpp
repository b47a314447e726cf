#include "scenarios/pipeline/section.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "scenarios/format/decode.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/units.h"

namespace redeliver::pipeline {

namespace {

/// The limit on the entries of one section, such as `queues`. Each entry costs a node, a table or a
/// topic in every trial.
constexpr std::size_t most_names = 50;
/// The limit on an amount. It is low enough that a sum over all messages cannot overflow.
constexpr std::int64_t largest_amount = 1'000'000'000;

bool is_identifier(std::string_view text) {
    const auto is_letter = [](char each) { return each >= 'a' && each <= 'z'; };
    return !text.empty() && text.size() <= json::max_actor_name && is_letter(text.front()) &&
           std::ranges::all_of(text, [&](char each) {
               return is_letter(each) || each == '_' || (each >= '0' && each <= '9');
           });
}

std::string not_a_name(const std::string& text) {
    return fmt::format(
        "found {}, allowed is a name of 1 to {} letters a-z, digits and '_' that starts with a "
        "letter",
        json::describe(json::text_value(text)), json::max_actor_name);
}

std::optional<std::uint32_t> digits_in(std::string_view text) {
    std::uint32_t number = 0;
    const char* const end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data(), end, number);
    return error == std::errc{} && rest == end ? std::optional(number) : std::nullopt;
}

}  // namespace

std::optional<std::int64_t> amount_in(std::string_view text) {
    const bool is_negative = text.starts_with('-');
    const auto size = digits_in(text.substr(is_negative ? 1 : 0));
    if (!size || *size > largest_amount) return {};
    return is_negative ? -std::int64_t{*size} : std::int64_t{*size};
}

void Section::reject(std::string_view key, const std::string& message) {
    throw scenarios::BadInput(in_.place(key), message);
}

void Section::object(std::string_view key, const Visit& visit) {
    json::Value empty = json::object_value();
    empty.line = in_.place(key).line;
    const json::Value* const found = take(key);
    stand_in(std::string(key), found == nullptr ? empty : *found, true, visit);
}

void Section::stand_in(const std::string& keys, const json::Value& value, bool is_settable,
                       const Visit& visit) {
    const auto place = in_.place("");
    json::Reader reader(place.file, value, place.pointer + "/" + keys);
    std::optional<std::string> path;
    if (path_ && is_settable) {
        path = *path_ + keys + ".";
        std::ranges::replace(*path, '/', '.');
    }
    Section inner(reader, design_, std::move(path));
    visit(inner);
    reader.finish();
}

void Section::each_named(std::string_view key,
                         const std::function<void(Section&, const std::string&)>& visit) {
    const json::Value* const found = take(key);
    if (found == nullptr) return;
    object(key, [&](Section& all) {
        if (found->children.size() > most_names)
            all.reject("", fmt::format("found {} names, allowed are {}", found->children.size(),
                                       most_names));
        for (const json::Value& member : found->children) {
            if (!is_identifier(member.key)) all.reject(member.key, not_a_name(member.key));
            visit(all, member.key);
        }
    });
}

void Section::add_setting(std::string_view key, std::string value, std::string allowed,
                          std::string_view says) {
    if (!path_) return;
    const std::string path = *path_ + std::string(key);
    if (!applies_ && take(key) != nullptr) design_.ignored.push_back(path);
    design_.settings.push_back({.path = path,
                                .usual = std::move(value),
                                .allowed = std::move(allowed),
                                .meaning = std::string(says),
                                .mistakes = {},
                                .without = {},
                                .role = applies_ ? role_ : Role::load});
}

Duration Section::duration(std::string_view key, Duration usual, Duration least,
                           std::string_view says) {
    // Allow at most 30 days. Longer durations could overflow the sums that determine how long a
    // trial waits.
    in_.duration(key, usual, {.least = least, .most = std::chrono::hours{30 * 24}});
    add_setting(key, json::duration_text(usual), "a duration", says);
    return usual;
}

Distribution Section::distribution(std::string_view key, Distribution usual,
                                   std::string_view says) {
    in_.distribution(key, usual);
    const Role role = std::exchange(role_, Role::load);
    add_setting(key, setting_text(json::encode_distribution(usual)), "a duration, or how it varies",
                says);
    role_ = role;
    return usual;
}

std::uint32_t Section::number(std::string_view key, std::uint32_t usual, json::NumberRange range,
                              std::string_view says) {
    in_.number(key, usual, range);
    add_setting(key, std::to_string(usual),
                fmt::format("a number from {} to {}", range.least, range.most), says);
    return usual;
}

std::int64_t Section::amount(std::string_view key, std::string_view says) {
    const json::Value* const found = take(key);
    const auto value = amount_in(found == nullptr ? "0" : found->text);
    const std::string allowed = fmt::format("a whole number from -{0} to {0}", largest_amount);
    if (!value)
        reject(key, fmt::format("found {}, allowed is {}", json::describe(*found), allowed));
    add_setting(key, std::to_string(*value), allowed, says);
    return *value;
}

std::size_t Section::word(std::string_view key, std::size_t usual,
                          std::initializer_list<std::string_view> words, std::string_view says,
                          std::vector<std::string> mistakes) {
    const std::vector<std::string_view> all(words);
    const std::size_t chosen = in_.choose(key, usual, all);
    add_setting(key, std::string(all[chosen]), json::joined(all, ", "), says);
    if (path_) {
        design_.settings.back().words = {all.begin(), all.end()};
        design_.settings.back().mistakes = std::move(mistakes);
    }
    return chosen;
}

bool Section::flag(std::string_view key, bool usual, std::string_view says) {
    return word(key, usual ? 1 : 0, {"false", "true"}, says) == 1;
}

std::uint32_t Section::share(std::string_view key, std::string_view says) {
    constexpr std::size_t decimals = 4;
    constexpr std::uint32_t whole = 1'000'000;
    const json::Value* const found = take(key);
    const std::string text = found == nullptr ? "0%" : found->text;
    const std::string number = text.substr(0, text.size() - 1);
    const std::size_t point = std::min(number.find('.'), number.size());
    std::string fraction = number.substr(std::min(point + 1, number.size()));
    const bool is_plain = text.ends_with('%') && point > 0 && fraction.size() <= decimals;
    fraction.resize(decimals, '0');
    const auto millionths = digits_in(number.substr(0, point) + fraction);
    if (!is_plain || !millionths || *millionths > whole)
        reject(key, fmt::format("found {}, allowed is a share from \"0%\" to \"100%\", such as "
                                "\"0.5%\"",
                                json::describe(found == nullptr ? json::Value{} : *found)));
    add_setting(key, text, "a share, such as 0.5%", says);
    return *millionths;
}

Duration Section::rate(std::string_view key, std::string_view says) {
    const json::Value* const found = take(key);
    const std::string text = found == nullptr ? "none" : found->text;
    add_setting(key, text, "a rate, such as 10/s or 5/m, or none", says);
    if (found == nullptr || text == "none") return {};
    const std::size_t slash = std::min(text.find('/'), text.size());
    const auto count = digits_in(std::string_view(text).substr(0, slash));
    const auto period = json::parse_duration("1" + text.substr(std::min(slash + 1, text.size())));
    if (!count || *count == 0 || !period || *period < Duration{*count})
        reject(key, fmt::format("found {}, allowed is a rate such as \"10/s\", \"5/m\" or \"1/h\"",
                                json::describe(*found)));
    return *period / *count;
}

std::string Section::name(std::string_view key) {
    const std::optional<std::string> text = in_.text(key);
    if (text && !is_identifier(*text)) reject(key, not_a_name(*text));
    return text.value_or("");
}

void Section::list_setting(std::string_view key, std::string_view allowed, std::string_view says) {
    const json::Value* const found = take(key);
    add_setting(key, found == nullptr ? "[]" : setting_text(*found), std::string(allowed), says);
}

}  // namespace redeliver::pipeline

#include "scenarios/own/declared_setting.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>
#include <vector>

#include "scenarios/format/decode.h"
#include "scenarios/format/reader.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/units.h"

namespace redeliver::own {

namespace {

/// Kafka's setting names end in their unit, as in `session.timeout.ms`, and its users write their
/// values as plain numbers.
bool takes_milliseconds(std::string_view name) { return name.ends_with(".ms"); }

scenarios::Setting described(std::string_view name, std::string usual, std::string allowed,
                             const About& about) {
    using Role = scenarios::Setting::Role;
    Role role = Role::choice;
    if (about.role == About::Role::load || name.ends_with("work_time")) role = Role::load;
    if (about.role == About::Role::limit_of_promise) role = Role::limit_of_promise;
    return {
        .path = std::string(name),
        .usual = std::move(usual),
        .allowed = std::move(allowed),
        .meaning = std::string(about.says),
        .mistakes = {},
        .without = about.without.empty() ? std::nullopt : std::optional(std::string(about.without)),
        .role = role};
}

}  // namespace

// The limits of a duration or a number are widened to include its default. Every story is written
// out with its defaults and read back, so a default outside the limits would be rejected.

DeclaredSetting duration_setting(std::string_view name, Duration usual, const About& about) {
    using scenarios::json::duration_text;
    using scenarios::json::max_duration;
    const Duration least = std::min(Duration{about.least}, usual);
    const Duration most = std::max(std::min(Duration{about.most}, max_duration), usual);
    std::string allowed = "a duration";
    if (most < max_duration)
        allowed += fmt::format(" from {} to {}", duration_text(least), duration_text(most));
    if (takes_milliseconds(name)) allowed += ", or a number of milliseconds";
    return {.kind = DeclaredSetting::Kind::duration,
            .setting = described(name, duration_text(usual), std::move(allowed), about),
            .least = least.count(),
            .most = most.count(),
            .timer = about.timer};
}

DeclaredSetting distribution_setting(std::string_view name, const Distribution& usual,
                                     const About& about) {
    DeclaredSetting declared = duration_setting(name, usual.low, about);
    declared.kind = DeclaredSetting::Kind::distribution;
    declared.timer = About::Timer::no;
    declared.distribution = usual;
    declared.setting.usual = setting_text(scenarios::json::encode_distribution(usual));
    declared.setting.allowed += ", or how it varies";
    declared.setting.role = scenarios::Setting::Role::load;
    return declared;
}

Distribution parse_distribution(const std::string& text) {
    if (const auto always = scenarios::json::parse_duration(text)) return sim::fixed(*always);
    const std::string file = "a setting";
    const scenarios::json::Value value = scenarios::json::parse(text, file);
    scenarios::json::Reader reader(file, value);
    return scenarios::json::decode_distribution(reader);
}

DeclaredSetting number_setting(std::string_view name, int usual, const About& about) {
    constexpr std::int64_t largest = std::numeric_limits<int>::max();
    const std::int64_t least = std::min<std::int64_t>(about.least, usual);
    if (least < 0)
        throw std::logic_error(fmt::format(
            "setting {}: found the default or limit {}, allowed are numbers from 0", name, least));
    const std::int64_t most = std::clamp<std::int64_t>(about.most, usual, largest);
    std::string allowed = most < largest ? fmt::format("a number from {} to {}", least, most)
                                         : fmt::format("a number from {} on", least);
    return {.kind = DeclaredSetting::Kind::number,
            .setting = described(name, std::to_string(usual), std::move(allowed), about),
            .least = least,
            .most = most};
}

DeclaredSetting word_setting(std::string_view name, std::string_view usual,
                             std::initializer_list<std::string_view> words, const About& about) {
    scenarios::Setting setting =
        described(name, std::string(usual),
                  fmt::format("{}", fmt::join(words.begin(), words.end(), ", ")), about);
    setting.mistakes = about.mistakes;
    setting.words = {words.begin(), words.end()};
    return {.kind = DeclaredSetting::Kind::word, .setting = std::move(setting)};
}

const std::string& DeclaredSetting::value_in(const SettingValues& values) const {
    const auto set = values.find(setting.path);
    return set == values.end() ? setting.usual : set->second;
}

void DeclaredSetting::field(scenarios::json::Fields& in, SettingValues& values) const {
    const std::string& path = setting.path;
    std::string value = value_in(values);
    switch (kind) {
    case Kind::duration: {
        Duration duration = scenarios::json::parse_duration(value).value_or(Duration{});
        in.duration(path, duration,
                    {.least = Duration{least},
                     .most = Duration{most},
                     .takes_milliseconds = takes_milliseconds(path)});
        value = scenarios::json::duration_text(duration);
        break;
    }
    case Kind::distribution: {
        Distribution time = parse_distribution(value);
        in.distribution(path, time);
        const bool is_fixed = time.shape == Distribution::Shape::fixed;
        if ((is_fixed && time.low < Duration{least}) || time.low > Duration{most})
            in.reject(path, fmt::format("found \"{}\", allowed are durations from \"{}\" to \"{}\"",
                                        scenarios::json::duration_text(time.low),
                                        scenarios::json::duration_text(Duration{least}),
                                        scenarios::json::duration_text(Duration{most})));
        value = setting_text(scenarios::json::encode_distribution(time));
        break;
    }
    case Kind::number: {
        auto number = static_cast<std::uint64_t>(std::stoll(value));
        in.number(path, number,
                  {static_cast<std::uint64_t>(least), static_cast<std::uint64_t>(most)});
        value = std::to_string(number);
        break;
    }
    case Kind::word: {
        const std::vector<std::string_view> words(setting.words.begin(), setting.words.end());
        const auto current =
            static_cast<std::size_t>(std::ranges::find(words, value) - words.begin());
        value = words[in.choose(path, current, words)];
        break;
    }
    }
    if (value == setting.usual) {
        values.erase(path);
    } else {
        values[path] = value;
    }
}

Refusal::Refusal(std::string_view setting, std::string_view value, std::string_view why)
    : std::logic_error(fmt::format("cannot use {}={}: {}", setting, value, why)),
      setting_(setting) {}

}  // namespace redeliver::own

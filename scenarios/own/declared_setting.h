#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>

#include "scenarios/own/system.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::own {

/// The settings of a story that differ from their defaults, by name.
using SettingValues = std::map<std::string, std::string>;

/// A setting that a system's constructor has declared with System::setting.
struct DeclaredSetting {
    enum class Kind : std::uint8_t { duration, number, word, distribution } kind = Kind::duration;
    scenarios::Setting setting;
    std::int64_t least = 0;
    std::int64_t most = 0;
    About::Timer timer = About::Timer::no;
    /// For Kind::distribution: the parsed value under the story's settings. It is cached here
    /// because a table of durations takes too long to parse in every trial.
    Distribution distribution = {};

    /// The value that is set, or else the default.
    const std::string& value_in(const SettingValues& values) const;
    /// Reads or writes this setting in the `system` object of a story.
    void field(scenarios::json::Fields& in, SettingValues& values) const;
};

DeclaredSetting duration_setting(std::string_view name, Duration usual, const About& about);
DeclaredSetting distribution_setting(std::string_view name, const Distribution& usual,
                                     const About& about);
/// Parses the value of a distribution setting. The story reader must have validated the text.
Distribution parse_distribution(const std::string& text);
DeclaredSetting number_setting(std::string_view name, int usual, const About& about);
DeclaredSetting word_setting(std::string_view name, std::string_view usual,
                             std::initializer_list<std::string_view> words, const About& about);

/// Thrown by System::refuse. `what()` is the line for the user.
class Refusal : public std::logic_error {
public:
    Refusal(std::string_view setting, std::string_view value, std::string_view why);
    const std::string& setting() const { return setting_; }

private:
    std::string setting_;
};

}  // namespace redeliver::own

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

namespace json {
class Fields;
}

/// One value that `--set` can change.
struct Setting {
    std::string path;     ///< The path that `--set` takes, such as `worker.claim`.
    std::string usual;    ///< The default value, such as `abandoned_first`.
    std::string allowed;  ///< The allowed values: `1 to 10000`, `a duration`, or a list of words.
    std::string meaning;
    /// Values that are never suggested as a fix. Most of them model bugs of real systems.
    std::vector<std::string> mistakes;
    /// The value that turns the feature off, such as no unique key or no republisher.
    std::optional<std::string> without;
    /// All allowed values, if the setting is an enumeration. Empty in the chat system.
    std::vector<std::string> words = {};
    /// Only a `choice` is ever suggested as a fix. Changing the load or a promise's limit would
    /// change what is tested.
    enum class Role : std::uint8_t { choice, load, limit_of_promise } role = Role::choice;
};

/// A setting whose value is one of a fixed list of words.
struct WordSetting {
    std::string path;
    std::vector<std::string_view> words;
};

/// What a story can say about a system, in its file or with `--set`.
class SystemSettings {
public:
    virtual ~SystemSettings() = default;

    /// Reads or writes the system's settings as JSON.
    virtual void fields(json::Fields& in, Scenario& scenario) const = 0;
    /// The settings that `--set` can change. The list lives as long as the program.
    virtual const std::vector<Setting>& settings(const Scenario& scenario) const = 0;
    virtual std::vector<WordSetting> word_settings(const Scenario& scenario) const;
    /// Whether a dot in a setting's path separates nested JSON objects, or is part of the name.
    virtual bool nests_settings() const { return true; }
    /// The keys that a story sets and that mean nothing to this system, such as `workload.flaky`.
    virtual std::vector<std::string> ignored_keys(const Scenario&) const { return {}; }

    /// The settings that give the numbers of workers, such as `worker.count`.
    virtual std::vector<std::string> worker_settings(const Scenario&) const { return {}; }
    /// `--set` arguments, in order, that make a story small enough to try every fault. Empty if the
    /// system defines its own messages.
    virtual std::vector<std::string> smaller(const Scenario& scenario) const = 0;
    /// The JSON members of the story that `init` writes. If empty, they are generated from the
    /// settings.
    virtual std::string_view starter() const { return {}; }
};

}  // namespace redeliver::scenarios

#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/format/reader.h"
#include "scenarios/format/word_field.h"
#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

namespace json = scenarios::json;

/// Reads one JSON object of a pipeline, and registers the values that `--set` can change as
/// settings of the design. On invalid input, the methods throw BadInput with the location of the
/// error.
class Section {
public:
    using Role = scenarios::Setting::Role;
    using Visit = std::function<void(Section&)>;

    /// `path` is the object's prefix for `--set`, with a trailing dot, such as `queues.orders.`.
    /// Without a path, `--set` cannot change the object's values.
    Section(json::Reader& in, Design& design, std::optional<std::string> path)
        : in_(in), design_(design), path_(std::move(path)) {}

    json::Reader& reader() { return in_; }
    /// Returns the value of `key`, or null if the key is absent.
    const json::Value* take(std::string_view key) { return in_.take(key); }
    [[noreturn]] void reject(std::string_view key, const std::string& message);

    /// Visits a member that is an object. An absent one is read as an empty object.
    void object(std::string_view key, const Visit& visit);
    /// Visits `value` as if it were at the path `keys` below this object, such as `steps/2`.
    void stand_in(const std::string& keys, const json::Value& value, bool is_settable,
                  const Visit& visit);
    /// Visits each member of an object whose keys are names that the story chooses.
    void each_named(std::string_view key,
                    const std::function<void(Section& all, const std::string& name)>& visit);

    /// Sets the role of the settings that are read next. A `choice` is a design decision, which a
    /// suggested fix may change. A `load` setting describes the environment, and is not changed.
    void set_role(Role role) { role_ = role; }
    /// While `applies` is false, values are still validated, but those that the story sets are
    /// reported as ignored. Use it for the options of another broker, for example.
    void set_applies(bool applies) { applies_ = applies; }

    // These methods read one value each. `usual` is the default for an absent key, and `says` is
    // the setting's description.
    Duration duration(std::string_view key, Duration usual, Duration least, std::string_view says);
    Distribution distribution(std::string_view key, Distribution usual, std::string_view says);
    std::uint32_t number(std::string_view key, std::uint32_t usual, json::NumberRange range,
                         std::string_view says);
    /// Reads a whole number that may be negative. The default is 0.
    std::int64_t amount(std::string_view key, std::string_view says);
    /// Reads one of `words`, and returns its index. Words in `mistakes` are never suggested as a
    /// fix.
    std::size_t word(std::string_view key, std::size_t usual,
                     std::initializer_list<std::string_view> words, std::string_view says,
                     std::vector<std::string> mistakes = {});
    bool flag(std::string_view key, bool usual, std::string_view says);
    /// Reads a percentage such as `0.5%`, and returns it in millionths.
    std::uint32_t share(std::string_view key, std::string_view says);
    /// Reads a rate such as `10/s`, and returns the interval between two events. Returns zero if
    /// the key is absent or its value is `none`.
    Duration rate(std::string_view key, std::string_view says);
    /// Reads an identifier that is safe to use in SQL and in node names. Empty if the key is
    /// absent.
    std::string name(std::string_view key);
    /// Registers a setting whose value the caller parses itself, such as a list of steps.
    void list_setting(std::string_view key, std::string_view allowed, std::string_view says);

private:
    void add_setting(std::string_view key, std::string value, std::string allowed,
                     std::string_view says);

    json::Reader& in_;
    Design& design_;
    std::optional<std::string> path_;
    Role role_ = Role::choice;
    bool applies_ = true;
};

/// Parses a whole number in the range that Section::amount allows. Returns nullopt for other text.
std::optional<std::int64_t> amount_in(std::string_view text);

/// Returns the index of the element with this name. If there is none, throws BadInput with a
/// message that uses `noun` and `key`.
template <class Named>
std::size_t index_named(Section& in, std::string_view key, const std::string& name,
                        const std::vector<Named>& all, std::string_view noun) {
    std::string known;
    for (std::size_t index = 0; index < all.size(); ++index) {
        if (all[index].name == name) return index;
        known += (known.empty() ? "" : ", ") + all[index].name;
    }
    in.reject(key, "found " + json::describe(json::text_value(name)) + ", which is no " +
                       std::string(noun) + " of this pipeline; " +
                       (known.empty() ? "it has none" : "it has " + known));
}

}  // namespace redeliver::pipeline

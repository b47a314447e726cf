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

/// Reads one object of a pipeline, and lists each of its values as a setting of the design. Every
/// member throws BadInput with the place of what is wrong.
class Section {
public:
    using Role = scenarios::Setting::Role;
    using Visit = std::function<void(Section&)>;

    /// `path` is how `--set` reaches the object, with a final dot. Without one, it cannot.
    Section(json::Reader& in, Design& design, std::optional<std::string> path)
        : in_(in), design_(design), path_(std::move(path)) {}

    json::Reader& reader() { return in_; }
    /// Null if it is absent.
    const json::Value* take(std::string_view key) { return in_.take(key); }
    [[noreturn]] void reject(std::string_view key, const std::string& message);

    /// Visits a member that is an object. An absent one is read as an empty object.
    void object(std::string_view key, const Visit& visit);
    /// Visits `value`, which stands for what is at `keys` below this object, such as `steps/2`.
    void stand_in(const std::string& keys, const json::Value& value, bool is_settable,
                  const Visit& visit);
    /// Visits each member of an object whose keys are names that the story chooses.
    void each_named(std::string_view key,
                    const std::function<void(Section& all, const std::string& name)>& visit);

    /// The values that are read from now on describe the situation, or are choices.
    void set_role(Role role) { role_ = role; }
    /// Until it is called with true, values are checked but have no effect, and a run says so.
    void set_applies(bool applies) { applies_ = applies; }

    // Each returns `usual` if the key is absent.
    Duration duration(std::string_view key, Duration usual, Duration least, std::string_view says);
    Distribution distribution(std::string_view key, Distribution usual, std::string_view says);
    std::uint32_t number(std::string_view key, std::uint32_t usual, json::NumberRange range,
                         std::string_view says);
    /// A whole number that may be negative.
    std::int64_t amount(std::string_view key, std::string_view says);
    /// Returns the index of the word. `mistakes` are never suggested.
    std::size_t word(std::string_view key, std::size_t usual,
                     std::initializer_list<std::string_view> words, std::string_view says,
                     std::vector<std::string> mistakes = {});
    bool flag(std::string_view key, bool usual, std::string_view says);
    /// `0.5%`, in millionths.
    std::uint32_t share(std::string_view key, std::string_view says);
    /// `10/s`, as the time between two. Zero if it is absent.
    Duration rate(std::string_view key, std::string_view says);
    /// A name that may appear in SQL and in the names of nodes. Empty if it is absent.
    std::string name(std::string_view key);
    /// Lists a value that is read in another way, such as a list of steps.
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

/// The same range as Section::amount has. Nothing if the text is no such number.
std::optional<std::int64_t> amount_in(std::string_view text);

/// The index of the element with this name. `noun` and `key` are for the error if there is none.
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

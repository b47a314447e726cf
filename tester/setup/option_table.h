#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/value.h"
#include "tester/setup/options.h"

namespace redeliver::scenarios::json {
class Reader;
}

/// The one table of the options of `redeliver test`. The command line, its help, worker files,
/// cases and their schemas are all made from it.
///
/// To add an option, add a member to `Setup` if cases must store it, and otherwise to `Options`.
/// Then add its row, and run `./dev derive`. A new key needs new versions of those files. Only a
/// migration may look at a version, and none turns a check off.
namespace redeliver::tester {

/// A member of `Options`, seen as the JSON value that files have.
struct OptionField {
    using Value = scenarios::json::Value;
    enum class Type : std::uint8_t {
        flag,
        number,
        /// A number of seconds, which can be typed with a unit.
        time,
        /// A number that can be left out, and then is 1. Files may also say true or false.
        count,
        text,
        /// A text with the fields of a message.
        message,
        texts,
        /// A text, or a list of several.
        one_or_more,
        faults,
        /// The name of a file. A worker file may hold its lines instead.
        accepted
    };

    Type type = Type::text;
    /// Null for the member's default.
    std::function<void(Options& options, const Value* value)> set = {};
    /// Nothing if it has no value.
    std::function<std::optional<Value>(const Options& options)> get = {};
    std::uint64_t least = 1;
    std::uint64_t most = 1;
    /// For the schema: the texts that are allowed, unless any is.
    std::vector<std::string_view> words = {};
};

struct OptionInfo {
    enum class Scope : std::uint8_t {
        /// It shapes every trial, so cases hold it too.
        setup,
        /// It is about the run as a whole, and cannot be combined with --case.
        campaign,
        other
    };

    /// Empty if only files have it.
    std::string_view flag = {};
    /// What stands for its value in the help. Empty for a flag without a value.
    std::string_view placeholder = {};
    /// Empty if only the command line has it.
    std::string_view key = {};
    std::string_view help = {};
    /// In JSON, for a new worker file.
    std::string_view example = {};
    OptionField field = {};
    Scope scope = Scope::setup;
    /// Flags of earlier rows. Typed, either of two such options replaces the other in a file.
    std::vector<std::string_view> excludes = {};
    std::string_view needs = {};
};

/// In the order of the help and of the files.
const std::vector<OptionInfo>& option_table();
/// The row with this flag.
const OptionInfo& option_with(std::string_view flag);

/// The values that were typed for each flag. A flag without a value has one empty text.
using TypedOptions = std::map<std::string_view, std::vector<std::string>>;
/// Overrides what a file has set. Throws std::invalid_argument.
void apply_typed(const TypedOptions& typed, Options& options);

/// Reads the keys of all scopes up to this one. Throws scenarios::BadInput.
void read_options(scenarios::json::Reader& in, OptionInfo::Scope last, Options& options);
/// Adds those that have a value to an object. A password is not written down.
void write_options(const Options& options, OptionInfo::Scope last, scenarios::json::Value& object);

/// Adds a member to an object.
void put(scenarios::json::Value& object, std::string key, scenarios::json::Value value);

}  // namespace redeliver::tester

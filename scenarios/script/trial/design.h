#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/format/reader.h"
#include "scenarios/pipeline/design.h"
#include "scenarios/script/engine/program.h"
#include "scenarios/script/trial/observations.h"

namespace redeliver::script {

/// Names a function of the script for prelude.js: the index of its declaration, as text. Empty if
/// there is no function.
using BodyIndex = std::string;

/// What a handler of a script has beyond its pipeline::Handler. A `loop` has Trigger::rows.
struct HandlerCode {
    BodyIndex body;
    Duration pause{};
};

struct Promise {
    enum class Kind : std::uint8_t {
        at_most_once,
        none_lost,
        exactly_once,
        in_order,
        each,
        always
    } kind = Kind::each;
    /// What is counted, or for a promise in code, its name.
    std::string name;
    std::string sentence = {};
    BodyIndex body = {};
};

/// What a script declares, with the settings of one story.
struct Design {
    /// The handlers come from `program`, and everything else from `given`. The two are the same,
    /// except in a graded exercise.
    std::shared_ptr<const Program> program;
    std::shared_ptr<const Program> given;

    /// The broker, the queues, the tables' names, the services and the handlers. No handler has
    /// steps.
    pipeline::Design servers;
    std::vector<HandlerCode> handlers;  ///< In the order of `servers.handlers`.
    std::vector<BodyIndex> services;    ///< In the order of `servers.services`.
    std::string schema;
    std::vector<Promise> promises;
    std::optional<scenarios::json::Value> workload;

    bool has_redis = false;
    /// The names under which the script's Redis commands are known to faults.
    std::vector<std::string> redis_operations;
    bool reads_attempts = false;
    /// The index of each site's coverage point.
    std::vector<std::optional<std::size_t>> points;
    /// The settings of the script itself, which come first in `servers.settings`.
    std::size_t own_settings = 0;
    Observations seen;

    /// Whether a promise counts the rows, calls or notes with this name.
    bool counts(std::string_view effect) const {
        return std::ranges::any_of(promises, [&](const Promise& each) {
            return each.kind < Promise::Kind::each && each.name == effect;
        });
    }
    Duration longest_pause() const {
        return std::ranges::max(handlers, {}, &HandlerCode::pause).pause;
    }
};

/// Turns a sentence into a name: `Only the owner finishes` gives `only_the_owner_finishes`.
std::string identifier_of(std::string_view text);

/// Evaluates the script with its own defaults. `given` is null unless a grader supplies a script.
/// Throws BadInput.
Design read_design(const std::string& file, const std::string& source, const std::string* given);
/// Evaluates the script of `usual` again, with the settings that a story's `system` has.
Design read_design(const Design& usual, scenarios::json::Reader& system);

}  // namespace redeliver::script

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/pipeline/step_edits.h"

/// Lets a repair treat a branch at any depth as it treats the main steps of a handler.
namespace redeliver::pipeline {

/// The main steps of a handler, or one of its branches.
struct StepList {
    const Handler& handler;
    const Steps& steps;
    WrittenSteps written;
    std::string name;  ///< The list's name in messages: `pay`, or `on_error of 'call card' in pay`.
    /// The steps that have succeeded before this list starts.
    std::vector<const Step*> earlier = {};
    bool starts_in_transaction = false;

    bool is_main() const { return &steps == &handler.steps; }
    /// Whether a transaction is open before the step at this position.
    bool is_in_transaction(std::size_t position) const;
};

/// Returns the rewritten list, or nullopt to leave the list unchanged.
using ListChange = std::function<std::optional<WrittenSteps>(const StepList&)>;

/// Applies `change` to every step list of the handler, innermost first. Returns the changes as
/// settings for `--set`.
std::vector<std::string> rewrite_lists(const Design& design, const Handler& handler,
                                       const ListChange& change);
/// Like the overload above, but for all handlers of the design.
std::vector<std::string> rewrite_lists(const Design& design, const ListChange& change);
/// Returns the `--set` setting that replaces `list` with `changed`.
std::string list_setting(const Design& design, const StepList& list, const WrittenSteps& changed);
/// All lists that the story writes: the main steps of each handler, and then the branches.
std::vector<StepList> step_lists(const Design& design);

}  // namespace redeliver::pipeline

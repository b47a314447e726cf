#pragma once

#include <string>
#include <vector>

#include "cli/workers/init.h"

namespace redeliver::cli {

/// Drafts the worker file (the saved options of `redeliver test`) from the compose files in `named`
/// (--compose). If there are none and the options name no program to run, uses the compose file of
/// the current folder. Returns whether it made a draft.
///
/// Throws scenarios::BadInput for an error in a compose file. Options that fit no application throw
/// std::invalid_argument with --compose. Without it they only get a note, because they may be meant
/// for a single worker.
bool draft_from_compose(const std::vector<std::string>& named, InitWorkerOptions& options);

/// Throws a UsageError that tells the user what to do next, in two cases: `redeliver test` was
/// given a compose file, or it has nothing to run and the current folder has a worker.json, a
/// Procfile or a compose file.
void advise_on_compose(const std::vector<std::string>& named, const TestOptions& options);

}  // namespace redeliver::cli

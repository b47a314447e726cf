#pragma once

#include <string>
#include <vector>

#include "cli/init.h"

namespace redeliver::cli {

/// Drafts the worker file from the compose files of --compose, or else from the current folder's if
/// the options name nothing to run. Returns whether it did.
///
/// For files of --compose, it throws scenarios::BadInput and std::invalid_argument. The user has
/// not asked for the folder's file, so an error in that one only becomes a note.
bool draft_from_compose(const std::vector<std::string>& named, InitWorkerOptions& options);

/// Throws UsageError with the next step, if `redeliver test` was given a compose file, or has
/// nothing to run in a folder with a file that would help.
void advise_on_compose(const std::vector<std::string>& named, const TestOptions& options);

}  // namespace redeliver::cli

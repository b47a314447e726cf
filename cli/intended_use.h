#pragma once

#include <string>
#include <vector>

#include "cli/results/folder_use.h"

namespace redeliver::cli {

/// Returns what an invalid command line would have done, as far as its words tell.
FolderUse intended_folder_use(const std::vector<std::string>& words);

}  // namespace redeliver::cli

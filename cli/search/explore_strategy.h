#pragma once

#include <string>

#include "cli/inputs/inputs.h"
#include "cli/search/explore.h"

/// Checks and prints the options of `explore` that select a search strategy.
namespace redeliver::cli {

/// Throws UsageError if the search does not apply to this story. It runs no trial.
void check_search(const ExploreOptions& options, const Selected& story);

/// Returns the command-line options that repeat this search, each preceded by a space. --trials and
/// --seconds are left out for a strategy that ends by itself.
std::string search_options(const ExploreOptions& options);

}  // namespace redeliver::cli

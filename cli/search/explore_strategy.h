#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "cli/inputs/inputs.h"
#include "cli/search/explore.h"
#include "explore/search/exploration_judgement.h"
#include "explore/search/strategy.h"

/// Builds the search strategy that the options of `explore` select.
namespace redeliver::cli {

/// Throws UsageError if the search does not apply to this story. It runs no trial.
void check_search(const ExploreOptions& options, const Selected& story);
/// The story must outlive the strategy. Throws UsageError.
std::unique_ptr<scenarios::Strategy> make_strategy(const ExploreOptions& options,
                                                   const Selected& story);

scenarios::FaultChoice fault_choice(const ExploreOptions& options);
/// Whether the strategy ends by itself, when it has tried everything.
bool has_end(ExploreOptions::Strategy strategy);
std::optional<std::uint64_t> trial_limit(const ExploreOptions& options);

/// Returns the command-line options that repeat this search, each preceded by a space. --trials and
/// --seconds are left out for a strategy that ends by itself.
std::string search_options(const ExploreOptions& options);

}  // namespace redeliver::cli

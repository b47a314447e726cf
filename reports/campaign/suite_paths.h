#pragma once

#include <cstddef>
#include <string>

#include "reports/campaign/suite.h"

namespace redeliver::reports {

/// The rare paths of the systems of its stories.
std::vector<properties::RarePathInfo> paths_of(const Suite& suite);

/// How many rare paths some story came through.
std::size_t reached_paths(const Suite& suite);

/// Of the page of a suite: the rare paths that no story came through, and of the others by how many
/// stories and seeds each was reached, the rarest first.
std::string paths_section(const Suite& suite);

}  // namespace redeliver::reports

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

inline constexpr int accept_file_version = 13;

/// The lines of an accept file in the newest version. Each line keeps its place and its comment,
/// and one that makes no sense stays as it is, so that the reader can refuse it.
std::vector<std::string> migrated_accept_lines(std::vector<std::string> lines);
/// The same for a whole file, which keeps its line ends.
std::string migrated_accept_file(std::string_view text);

}  // namespace redeliver::tester

#pragma once

#include <string>
#include <vector>

#include "tester/evidence/write.h"
#include "tester/world/sandbox/private_files.h"

namespace redeliver::tester {

/// Paths of the files that were created, changed or removed since `before`: relative to the current
/// folder if below it. Without interpreters' own caches such as __pycache__, and without the
/// stores' files.
std::vector<std::string> changed_files(const PrivateFiles& files, const FileState& before);

/// For the changed files that match a pattern: one Write of kind `line` for each added or removed
/// line, with the place `file PATTERN` and the cells `path` and `line`. A binary or empty file has
/// a digest as its only line. `before` must come from `PrivateFiles::save`.
std::vector<Write> file_writes(const PrivateFiles& files, const FileState& before,
                               const std::vector<std::string>& patterns);

/// The pattern is a path, a folder or a glob, as a user types it. `*` also matches slashes.
bool matches_file(const std::string& pattern, const std::string& path);

}  // namespace redeliver::tester

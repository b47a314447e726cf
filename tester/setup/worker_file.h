#pragma once

#include <string>
#include <string_view>

#include "tester/setup/options.h"

/// A file that holds what would otherwise be typed behind `redeliver test`.
namespace redeliver::tester {

/// Throws scenarios::BadInput.
Options read_worker_file(std::string_view text, const std::string& file);

/// JSON with comments that say what each member is for. Options that have their defaults are there
/// as examples.
std::string worker_file_text(const Options& options);

/// A JSON schema, in which `inCases` marks the members that cases have too.
std::string worker_file_schema();

}  // namespace redeliver::tester

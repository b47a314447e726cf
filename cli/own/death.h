#pragma once

#include <string>

#include "cli/own/apart.h"

namespace redeliver::own {

/// Returns a report of how a trial killed the program, with a command to reproduce it. `trial` is
/// the text of that trial's case file. This tries to find a smaller case that dies in the same way,
/// and writes the smallest to `NAME.json`.
std::string tell_of_death(const Death& death, const std::string& trial, const std::string& name,
                          const std::string& replay);

/// Like `tell_of_death`, for a trial in which one of the test's own assertions failed. The case is
/// not shrunk.
std::string tell_of_failure(const std::string& trial, const std::string& name,
                            const std::string& replay);

/// The path for an output file, such as a case or an HTML report: in $REDELIVER_OUT if that is set,
/// or else in the current directory.
std::string path_of(const std::string& file_name);

}  // namespace redeliver::own

#pragma once

#include <string>

#include "cli/syntax/command_info.h"

/// Man pages in roff. They hold no date, so that every build of a version writes the same bytes.
namespace redeliver::cli::shell {

std::string man_page(const ProgramInfo& program);
std::string man_page(const ProgramInfo& program, const CommandInfo& command);

}  // namespace redeliver::cli::shell

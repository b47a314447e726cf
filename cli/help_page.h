#pragma once

#include <string>

#include "cli/command_info.h"
#include "reports/text/look.h"

/// Lays out `--help` for the width of the terminal.
namespace redeliver::cli {

std::string help_page(const ProgramInfo& program, const reports::Look& look);
std::string help_page(const ProgramInfo& program, const CommandInfo& command,
                      const reports::Look& look);

}  // namespace redeliver::cli

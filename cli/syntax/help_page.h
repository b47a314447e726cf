#pragma once

#include <string>
#include <string_view>

#include "cli/syntax/command_info.h"
#include "reports/text/look.h"

/// Lays out `--help` for the width of the terminal.
namespace redeliver::cli {

std::string help_page(const ProgramInfo& program, const reports::Look& look);
std::string help_page(const ProgramInfo& program, const CommandInfo& command,
                      const reports::Look& look);
/// The help for a command with too many options to list. `text` replaces the options and the
/// details.
std::string short_help_page(const ProgramInfo& program, const CommandInfo& command,
                            std::string_view text, const reports::Look& look);

}  // namespace redeliver::cli

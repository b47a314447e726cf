#pragma once

#include <span>
#include <string>
#include <string_view>

#include "cli/syntax/command_info.h"

namespace redeliver::cli::shell {

/// The hidden command that the completion scripts call on every Tab. The program decides what
/// fits, so that all shells agree and a saved script never has old options or stories.
inline constexpr std::string_view complete_command = "__complete";

/// Returns the completions for the last of `words`, which are the arguments typed so far.
///
/// The first line says what the shell should add: `nothing`, `files`, `folders`, or `command` for
/// a whole command line after `--`. Each further line is a word, a tab and maybe a description.
std::string completions(const ProgramInfo& program, std::span<const std::string> words);

}  // namespace redeliver::cli::shell

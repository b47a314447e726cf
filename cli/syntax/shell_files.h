#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <string_view>

#include "cli/syntax/command_info.h"

namespace redeliver::cli::shell {

/// A shell with completion. In `path` and `script`, `@NAME@` stands for the program's name.
struct Shell {
    std::string_view name;
    std::string_view path;  ///< Where Debian's build of the shell looks, below /usr/share.
    std::string_view script;
};

std::span<const Shell> shells();

/// `redeliver completion SHELL`. Throws UsageError for an unknown shell, and for a program whose
/// name a script cannot hold.
std::string completion_script(const ProgramInfo& program, std::string_view shell);

/// `redeliver shell-files DIR`: writes all man pages and completion scripts, in the layout of
/// /usr/share. Throws UsageError and OutputError.
void write_shell_files(const ProgramInfo& program, const std::filesystem::path& folder);

}  // namespace redeliver::cli::shell

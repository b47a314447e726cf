#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// Texts for GitHub Actions. All may come from anyone.
namespace redeliver::reports {

/// On one line, and nothing in it is Markdown or HTML.
std::string markdown_text(std::string_view stranger);

/// Lines to copy, between fences longer than any run of backticks inside.
std::string markdown_code(const std::vector<std::string>& lines);

/// A workflow command that annotates a job. `kind` is `error`, `warning` or `notice`; the lines are
/// joined by line ends, which the command holds escaped. GitHub cuts a message after 4,096
/// characters, so a longer one ends before that and says so: the lines that matter come first.
/// Source: actions/toolkit, packages/core/src/command.ts (escapeData, escapeProperty);
/// actions/runner, src/Runner.Worker/ExecutionContext.cs (_maxIssueMessageLength).
std::string workflow_command(std::string_view kind, std::string_view title,
                             const std::vector<std::string>& lines, std::string_view file = {},
                             std::uint32_t number = 0);

}  // namespace redeliver::reports

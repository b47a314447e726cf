#pragma once

#include <vector>

#include "tester/setup/compose/command.h"

namespace redeliver::tester::compose {

/// The process as a shell command, with the reloaders of development servers turned off. A reloader
/// scans files during skipped time, and restarts what has crashed. The checks name each one that
/// was turned off, and ask the user to do that for the others.
Command without_reloaders(const std::vector<Text>& process);

/// As `UVICORN_RELOAD=true` does.
bool turns_on_reloader(std::string_view variable, std::string_view value);

}  // namespace redeliver::tester::compose

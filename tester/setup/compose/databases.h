#pragma once

#include <vector>

#include "tester/setup/compose/command.h"

namespace redeliver::tester::compose {

/// The commands that do on the test's empty servers what the database images do at their first
/// start: create the user and the database, and run the files in /docker-entrypoint-initdb.d. A
/// command without text only carries checks.
std::vector<Command> database_set_up(const Project& project, SavedValues& values);

}  // namespace redeliver::tester::compose

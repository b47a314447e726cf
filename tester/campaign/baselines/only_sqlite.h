#pragma once

#include <string>
#include <vector>

#include "tester/campaign/state/application_job.h"
#include "tester/world/process/not_testable.h"

/// SQLite runs inside a service, so its statements are no steps. These functions tell the user what
/// that means for an application, before any time is spent on it.
namespace redeliver::tester {

/// No fault could be injected, so the run ends as inconclusive.
struct HasOnlySqlite : RunControl {
    explicit HasOnlySqlite(std::string text) : why(std::move(text)) {}
    std::string why;
};

/// For a baseline that has just ended, and has changed nothing that is compared: which SQLite files
/// it has changed, and what --sqlite would do. Empty if it has changed none.
std::string advice_on_sqlite(const ApplicationJob& job, const Record& baseline);

/// Throws HasOnlySqlite if all these baselines write to the file of --sqlite, and take no step.
void stop_if_only_sqlite(const ApplicationJob& job, const std::vector<const Record*>& baselines);

}  // namespace redeliver::tester

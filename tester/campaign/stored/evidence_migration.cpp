#include "tester/campaign/stored/evidence_migration.h"

#include <algorithm>
#include <array>

namespace redeliver::tester {
namespace {

using model::Access;

Access access_of_statement(const std::string& name, const StepTraits& traits) {
    if (name == "COMMIT" || name.starts_with("commit")) return Access::commits;
    for (const char* const verb : {"INSERT ", "UPDATE ", "DELETE ", "MERGE ", "REPLACE", "insert ",
                                   "update ", "delete ", "findAndModify "})
        if (name.starts_with(verb)) return Access::writes;
    const bool has_side_effect =
        traits.leaves_trace && traits.server != "MongoDB" && name != "ROLLBACK";
    return has_side_effect ? Access::unknown : Access::reads;
}

Access access_by_name(const std::string& name, const StepTraits& traits) {
    if (traits.is_for_store()) return access_of_statement(name, traits);
    if (traits.server == "Redis" && !name.starts_with("PUBLISH"))
        return traits.leaves_trace ? Access::writes : Access::reads;
    return name.starts_with("GET ") ? Access::reads : Access::unknown;
}

bool has_lock_clause(const Step& step, const Record& record) {
    return std::ranges::any_of(record.events, [&](const Event& event) {
        if (event.what != step.command || event.service != step.service) return false;
        return std::ranges::any_of(
            std::array{"for update", "FOR UPDATE", "for no key", "FOR NO KEY"},
            [&](const char* words) { return event.request.contains(words); });
    });
}

}  // namespace

void migrate(StoredRun& run, std::uint32_t version) {
    // Before version 8, an older file could leave out kinds of fault, and this text said which line
    // to add to it.
    if (const std::size_t reason = run.faults_left_out.find(", because ");
        version < 8 && reason != std::string::npos)
        run.faults_left_out.replace(reason, std::string::npos, ", until you run the test again");
}

void migrate(Record& record, std::uint32_t version) {
    // Before version 7, only its name said whether a step reads or writes. A review must take it in
    // the same way, so that it plans the trials that the file has.
    if (version >= 7) return;
    for (auto& [step, traits] : record.traits) {
        if (traits.server == "PostgreSQL" || traits.server == "MySQL")
            traits.store = StepTraits::Store::with_log;
        if (traits.server == "MongoDB") traits.store = StepTraits::Store::without_log;
        traits.access = access_by_name(step.command, traits);
        traits.locks_rows = step.command.starts_with("UPDATE ") ||
                            step.command.starts_with("DELETE ") || has_lock_clause(step, record);
    }
}

}  // namespace redeliver::tester

// The texts that reports show for PostgreSQL's steps. Commits are not here: the simulated system
// that owns the tables describes those.

#include <fmt/format.h>

#include "model/database/part/info.h"
#include "model/database/part/steps.h"
#include "model/database/rows/results.h"
#include "model/database/server/events.h"

namespace redeliver::model {

namespace {

std::string_view reason_text(std::uint32_t reason) {
    using Reason = database::RolledBack::Reason;
    switch (static_cast<Reason>(reason)) {
    case Reason::requested: return "as asked";
    case Reason::error: return "after an error";
    case Reason::disconnected: return "its client is gone";
    case Reason::server_lost: return "the server went down";
    }
    return "?";
}

void rolled_back_line(const StepContext& context, Line& line) {
    line.what = "ROLLBACK";
    line.detail = reason_text(context.payload<RolledBack>().reason);
}

void statement_failed_line(const StepContext& context, Line& line) {
    using database::SqlState;
    const auto state = static_cast<SqlState>(context.payload<StatementFailed>().state);
    line.what = "SQL error";
    line.detail = state <= SqlState::check_violation
                      ? fmt::format("{} {}", code(state), name(state))
                      : std::string{"?"};
}

std::string rolled_back_sentence(const StepContext& context) {
    const std::string about = context.subject();
    return fmt::format("the transaction of {}{} is rolled back: {}", context.who(),
                       about.empty() ? "" : " for " + about, context.line().detail);
}

std::string statement_failed_sentence(const StepContext& context) {
    const std::string about = context.subject();
    return fmt::format("{} is refused by the database{}: {}", context.who(),
                       about.empty() ? "" : " for " + about, context.line().detail);
}

constexpr auto steps_of_postgres = std::to_array<StepInfo>({
    {.kind = RolledBack::kind,
     .name = "RolledBack",
     .line = rolled_back_line,
     .sentence = rolled_back_sentence,
     .mark = Mark::lost,
     .weight = 65,
     .node = in_postgres},
    {.kind = StatementFailed::kind,
     .name = "StatementFailed",
     .line = statement_failed_line,
     .sentence = statement_failed_sentence,
     .mark = Mark::lost,
     .weight = 66,
     .node = in_postgres},
});

}  // namespace

sim::NodeId in_postgres(const StepContext& context) {
    return context.recording.first(Role::database);
}

std::span<const StepInfo> postgres_steps() { return steps_of_postgres; }

}  // namespace redeliver::model

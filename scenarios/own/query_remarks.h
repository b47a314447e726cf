#pragma once

#include <span>
#include <string_view>

#include "scenarios/own/database.h"
#include "scenarios/own/database_server.h"

/// Describes, for explanations, SQL statements that commit no row and so have no step of their own.
namespace redeliver::own {

struct SentQuery {
    std::string_view sql;
    std::span<const SqlValue> parameters;
    const Query& query;
    bool is_in_transaction = false;
};

/// Adds a sentence about the reply that the current process has just received to the trial's
/// recording. Call this only if SystemContext::annotated is not null.
void remark_on_query(const DatabaseServer& server, const SentQuery& sent, const SqlAnswer& answer);

}  // namespace redeliver::own

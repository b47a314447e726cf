#pragma once

#include "model/database/rows/schema.h"
#include "model/database/statements/prepared.h"
#include "scenarios/story/policies.h"

namespace redeliver::scenarios {

/// The SQL statements that the chat system sends most often. They are prepared once and shared by
/// all clients. See DatabaseClient for what each does.
struct ChatStatements {
    using Prepared = model::database::Prepared;

    explicit ChatStatements(const model::database::Schema& schema);

    Prepared insert_run;               ///< Parameters: run id, idempotency key, session.
    Prepared find_run;                 ///< Parameter: run id.
    Prepared find_run_by_key;          ///< Parameter: idempotency key.
    Prepared set_status;               ///< Parameters: run id, status.
    Prepared set_status_if_unsettled;  ///< Like `set_status`, but skips done and failed runs.
    Prepared insert_reply;             ///< Parameters: reply id, run id, session.
    Prepared insert_reply_or_nothing;  ///< Like `insert_reply`, with ON CONFLICT DO NOTHING.
    Prepared begin;
    Prepared commit;
};

/// UPDATE runs SET status = … WHERE run_id = …
model::database::Update status_update(model::database::Term run, model::database::Term status,
                                      StatusChanges changes);

}  // namespace redeliver::scenarios

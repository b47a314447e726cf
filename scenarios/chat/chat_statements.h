#pragma once

#include "model/database/rows/schema.h"
#include "model/database/statements/prepared.h"
#include "scenarios/story/policies.h"

namespace redeliver::scenarios {

/// The statements that the chat back end sends for every message: prepared
/// once for all its clients. DatabaseClient says what they do.
struct ChatStatements {
    using Prepared = model::database::Prepared;

    explicit ChatStatements(const model::database::Schema& schema);

    Prepared insert_run;               ///< Id, key, session.
    Prepared find_run;                 ///< Id.
    Prepared find_run_by_key;          ///< Key.
    Prepared set_status;               ///< Id, status.
    Prepared set_status_if_unsettled;  ///< Likewise.
    Prepared insert_reply;             ///< Id, run, session.
    Prepared insert_reply_or_nothing;  ///< Likewise.
    Prepared begin;
    Prepared commit;
};

/// UPDATE runs SET status = … WHERE run_id = …
model::database::Update status_update(model::database::Term run, model::database::Term status,
                                      StatusChanges changes);

}  // namespace redeliver::scenarios

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/script/trial/script_lines.h"
#include "scenarios/script/trial/task.h"

namespace redeliver::script {

class Worker;

struct SqlConnection {
    DatabaseClient client;
    /// The run that has sent BEGIN on it, or 0 outside a transaction.
    std::uint64_t transaction = 0;
    /// Set once an injected failure has ended the transaction: what its further statements get.
    std::optional<Failure> doom = {};
    /// The statements that are under way, or wait for their turn.
    std::uint32_t users = 0;
    ScriptLines::Writers writers = {};
};

/// Carries out `db.query` for one process, on a pool of connections as in node-postgres. From BEGIN
/// to COMMIT, the code that sent the BEGIN keeps its connection.
class SqlCalls {
public:
    explicit SqlCalls(Worker& worker) : worker_(worker) {}

    Reply query(Task& task);
    /// Returns the connection of a client from `db.connect` to the pool.
    void release(const std::string& client);
    /// Rolls back what the run has begun through the pool and left open.
    void end_transactions(const Run& run);

private:
    std::shared_ptr<SqlConnection> connection_for(const Task& task);
    void observe(const Call& call, const own::Query& query, MessageId subject) const;

    Worker& worker_;
    std::vector<std::shared_ptr<SqlConnection>> pool_;
    /// The connections that `db.connect` has taken out of the pool, by their clients' ids.
    std::map<std::string, std::shared_ptr<SqlConnection>> clients_;
};

}  // namespace redeliver::script

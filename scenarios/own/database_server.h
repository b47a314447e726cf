#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "model/database/part/service.h"
#include "model/database/server/snapshot.h"
#include "scenarios/own/sql.h"
#include "sim/operation.h"

namespace redeliver::own {

class Backstage;

/// The database of a system of one's own. Whatever is committed to its tables is told as steps, and
/// counts for promises about rows.
class DatabaseServer final : public model::DatabaseService {
public:
    DatabaseServer(Backstage& backstage, Tables tables);

    const Tables& tables() const { return tables_; }

    /// `INSERT payments`, `COMMIT`
    sim::OperationKind operation_of(const model::database::Statement& statement) const;
    /// The message that one of these values is the key of.
    std::optional<sim::Subject> message_in(model::database::RowView values) const;

private:
    std::string cell_text(std::size_t table, std::size_t column,
                          const model::database::Value& value) const override;
    void report(const model::database::Event& event) override;
    void forget(const model::database::Forgotten& forgotten);
    /// `more`: by how many rows there are more than before.
    void note(std::string_view what, model::database::TableId id, model::database::RowView row,
              int more);

    Backstage& backstage_;
    Tables tables_;
    std::vector<sim::OperationKind> operations_;  ///< Of each table as many as there are verbs.
};

}  // namespace redeliver::own

#pragma once

#include "model/database/part/service.h"
#include "model/database/rows/chat_schema.h"
#include "scenarios/chat/chat_statements.h"

namespace redeliver::scenarios {

/// The chat system's database. It records committed changes to its tables as steps, such as
/// `Accepted` and `ReplyStored`, which the promises check.
class ChatDatabase final : public model::DatabaseService {
public:
    ChatDatabase(sim::World& world, model::database::Schema schema,
                 const model::database::Configuration& configuration, Replica replica);

    /// The ids of the tables that only some configurations have, such as the table of leases.
    const model::database::chat::OptionalTables& optional_tables() const { return tables_; }
    ChatStatements& statements() { return statements_; }

private:
    void report(const model::database::Event& event) override;
    std::string cell_text(std::size_t table, std::size_t column,
                          const model::database::Value& value) const override;
    void report_insert(const model::database::RowInserted& event);
    void report_update(const model::database::RowUpdated& event);
    void report_lease(model::database::SessionId owner, model::database::RowView row);
    void report_absorbed(const model::database::InsertAbsorbed& event);
    void report_forgotten(const model::database::Forgotten& event);

    model::database::chat::OptionalTables tables_;
    ChatStatements statements_;
};

}  // namespace redeliver::scenarios

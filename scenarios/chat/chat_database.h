#pragma once

#include "model/database/part/service.h"
#include "model/database/rows/chat_schema.h"
#include "scenarios/chat/chat_statements.h"

namespace redeliver::scenarios {

/// The database of the chat back end: committed changes of its tables are what becomes of runs.
class ChatDatabase final : public model::DatabaseService {
public:
    ChatDatabase(sim::World& world, model::database::Schema schema,
                 const model::database::Configuration& configuration, Replica replica);

    /// Where the tables are that not every system has.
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

#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "model/database/part/service.h"
#include "model/database/server/snapshot.h"
#include "scenarios/own/row_step.h"
#include "scenarios/own/sql_cache.h"
#include "scenarios/own/system_context.h"
#include "sim/operation.h"

namespace redeliver::own {

/// The server behind redeliver::Database. It records every committed row change as a step, and
/// passes it to the promises about rows.
class DatabaseServer final : public model::DatabaseService {
public:
    /// Called for each committed change, after its step is recorded. `row` is the row after the
    /// change, or the removed row if it was deleted or lost.
    using Watcher = std::function<void(std::size_t table, RowChange change,
                                       model::database::RowView row, const Moment& moment)>;

    DatabaseServer(SystemContext& system_context, std::shared_ptr<SqlCache> sql,
                   std::size_t max_connections, Replica replica);

    const Tables& tables() const { return sql_->tables(); }
    using model::DatabaseService::tables;
    SystemContext& system_context() const { return system_context_; }
    SqlCache& sql() { return *sql_; }
    void watch(Watcher watcher) { watcher_ = std::move(watcher); }

    /// The id of the name by which faults refer to a statement, such as `INSERT payments` or
    /// `COMMIT`.
    sim::OperationKind operation_of(const model::database::Statement& statement) const;
    /// The first message whose name is among these values, if any.
    std::optional<sim::Subject> message_in(model::database::RowView values) const;

private:
    std::string cell_text(std::size_t table, std::size_t column,
                          const model::database::Value& value) const override;
    void report(const model::database::Event& event) override;
    void forget(const model::database::Forgotten& forgotten);
    /// `request` is the step that sent the statement or commit, if a client has made the change.
    void note(RowChange change, model::database::TableId id, model::database::RowView row,
              sim::StepNumber request = sim::no_step, sim::Subject updater = sim::Subject::none);
    /// The message of a script's row. That is the one for which it was written, unless the row
    /// names only other messages. Without a `writer`, the row's hidden column says who inserted it.
    std::optional<sim::Subject> message_of(model::database::RowView row, sim::Subject writer) const;
    /// A text that identifies the row: its table, and its first unique key or else its first field.
    std::string place_of(std::size_t table, model::database::RowView row) const;
    /// The title of a row change in timelines, such as `deleted row in payments`.
    sim::Name title(RowChange change, std::size_t table);
    /// Packs the row into a step. Returns nothing if it does not fit.
    std::optional<RowChanged> packed(RowChange change, std::size_t table,
                                     model::database::RowView row, sim::Subject about);
    model::Noted as_text(RowChange change, std::size_t table, model::database::RowView row);

    /// The texts of one table's steps, interned at their first use.
    struct TableNames {
        std::array<sim::Name, static_cast<std::size_t>(RowChange::restored) + 1> titles{};
        sim::Name columns{};
    };

    SystemContext& system_context_;
    std::shared_ptr<SqlCache> sql_;
    std::vector<TableNames> names_;
    Watcher watcher_;
    /// By table, then by verb (INSERT, SELECT, UPDATE, DELETE).
    std::vector<sim::OperationKind> operations_;
};

}  // namespace redeliver::own

#include "scenarios/own/query_remarks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <string>
#include <variant>
#include <vector>

#include "model/subjects.h"
#include "sim/process.h"
#include "sim/words.h"

namespace redeliver::own {

namespace {

namespace database = model::database;
using Remark = model::Recording::Remark;

std::string literal_of(const SqlValue& value) {
    return value.is_text() ? "'" + column_text(value) + "'" : column_text(value);
}

/// The statement on one line, with its parameters in the place of $1, $2 and so on.
std::string statement_text(const SentQuery& sent) {
    std::string text;
    for (const char each : sent.sql)
        if (std::isspace(static_cast<unsigned char>(each)) == 0)
            text += each;
        else if (!text.empty() && text.back() != ' ')
            text += ' ';
    for (std::size_t at = 0; (at = text.find('$', at)) != std::string::npos;) {
        std::size_t end = at + 1;
        std::size_t number = 0;
        for (; end < text.size() && std::isdigit(static_cast<unsigned char>(text[end])) != 0; ++end)
            number = 10 * number + static_cast<std::size_t>(text[end] - '0');
        const bool is_parameter = number >= 1 && number <= sent.parameters.size();
        const std::string value =
            is_parameter ? literal_of(sent.parameters[number - 1]) : text.substr(at, end - at);
        text.replace(at, end - at, value);
        at += value.size();
    }
    return text;
}

std::string rows_text(const SqlAnswer& answer, const QueryForm& form) {
    constexpr std::size_t most_shown = 3;
    if (answer.rows.empty()) return "no row";
    if (answer.rows.size() > most_shown) return sim::counted(answer.rows.size(), "row");
    std::vector<std::string> rows;
    for (const std::vector<SqlValue>& row : answer.rows) {
        std::vector<std::string> fields;
        fields.reserve(row.size());
        for (std::size_t column = 0; column < row.size(); ++column)
            fields.push_back(answer.columns[column] + '=' +
                             column_text(row[column], {.type = form.types[column]}));
        rows.push_back(fmt::format("({})", fmt::join(fields, " ")));
    }
    return fmt::to_string(fmt::join(rows, ", "));
}

/// The statement's table. Null for BEGIN, COMMIT and ROLLBACK.
const database::TableId* table_of(const database::AnyStatement& statement) {
    return std::visit(
        [](const auto& each) -> const database::TableId* {
            if constexpr (requires { each.table; })
                return &each.table;
            else
                return nullptr;
        },
        statement);
}

}  // namespace

void remark_on_query(const DatabaseServer& server, const SentQuery& sent, const SqlAnswer& answer) {
    model::Recording& recording = *server.system_context().annotated();
    const sim::Step* const reply = recording.find(server.system_context().world().cause());
    const database::AnyStatement& statement = sent.query.statement;
    const database::TableId* const table = table_of(statement);
    if (reply == nullptr || reply->as<sim::Arrived>() == nullptr || table == nullptr ||
        !answer.ok())
        return;
    const bool is_read = std::holds_alternative<database::Select>(statement);
    // An autocommitted write needs no remark, because its row change has a step of its own.
    if (!is_read && answer.affected > 0 && !sent.is_in_transaction) return;

    Remark& remark = recording.remarks[reply->number];
    remark.table = server.tables().schema.tables[index(*table)].name;
    remark.sentence =
        fmt::format("{} runs {}", sim::Process::current()->name(), statement_text(sent));
    if (is_read) {
        remark.sentence += ", and finds " + rows_text(answer, *sent.query.form);
    } else if (answer.affected == 0) {
        remark.sentence += ", and changes no row";
    } else {
        remark.sentence += ", and does not commit yet";
        remark.access = Remark::Access::uncommitted_write;
    }
    if (!is_read || model::is_run(reply->subject)) return;
    remark.access = Remark::Access::poll;
    for (const std::vector<SqlValue>& row : answer.rows)
        if (const auto message = server.message_in(row)) remark.found.push_back(*message);
}

}  // namespace redeliver::own

// Random applications run against a small model of a database. Losing or repeating any of their
// statements must be noticed, or the result must name the table.

#include <gtest/gtest.h>

#include <random>

#include "tester/endings/blind_spots.h"
#include "tests/tester/recorded_writes.h"

namespace redeliver::tester::recorded {
namespace endings_property_test {

using std::to_string;

struct Statement {
    enum class Verb : std::uint8_t { insert, add, set, remove };
    enum class Value : std::uint8_t { fixed, rate, wide, token, deadline, key };
    Verb verb;
    Value value;
    std::string table;
    /// Of the statement. It chooses the row and the column.
    int number;
};

struct Application {
    explicit Application(std::uint32_t seed) : random(seed) {
        for (int i = 0, count = 1 + below(6); i < count; ++i) {
            const auto verb = static_cast<Statement::Verb>(below(4));
            const auto value =
                static_cast<Statement::Value>(below(verb == Statement::Verb::add ? 3 : 6));
            statements.push_back({verb, value, "table_" + to_string(below(3)), i});
        }
    }

    int below(std::uint32_t limit) { return static_cast<int>(random() % limit); }

    std::string draw(const Statement& statement, int n) {
        switch (statement.value) {
        case Statement::Value::fixed: return to_string(100 + statement.number);
        case Statement::Value::rate: return to_string(980 + below(40));
        case Statement::Value::wide: return to_string(50 + below(5000));
        case Statement::Value::token: return fmt::format("tok_{:x}", random());
        case Statement::Value::deadline: return time(n, 30);
        default: return key(n);
        }
    }

    /// Runs the statement with that number so many times, and the others once.
    Writes run(int n, int number = -1, int times = 1) {
        std::map<std::pair<std::string, std::string>, Write> rows;
        Writes log;
        const auto execute = [&](const Statement& statement, const std::string& value,
                                 Write::Cause cause) {
            using Verb = Statement::Verb;
            const std::string id =
                to_string(statement.verb == Verb::insert   ? ++last_id
                          : statement.verb == Verb::remove ? 10 + statement.number
                                                           : statement.number % 2);
            const Row old = {{"id", id}, {"total", "100000"}};
            Write& row = rows.try_emplace({statement.table, id}, update(statement.table, old, {}))
                             .first->second;
            if (statement.verb == Verb::insert) row.before = row.after = std::nullopt;
            Write write = with_cause(cause, row);
            write.before = row.after;
            if (statement.verb == Verb::insert)
                row.after = Row{{"id", id}, {"value", value}, {"at", time(n)}};
            if (statement.verb == Verb::add)
                row.after.value()["total"] =
                    to_string(std::stoi(row.after.value()["total"]) + std::stoi(value));
            if (statement.verb == Verb::set)
                row.after.value()[std::string(1, static_cast<char>('p' + statement.number))] =
                    value;
            if (statement.verb == Verb::remove) row.after.reset();
            write.after = row.after;
            log.push_back(write);
        };
        for (const Statement& statement : statements) {
            const std::string value = draw(statement, n);
            for (int i = 0; n > 0 && i < (statement.number == number ? times : 1); ++i)
                execute(statement, value, Write::Cause::step);
        }
        for (int i = 0, hours = n == 0 ? 2 : below(3); has_job && i < hours; ++i)
            for (const auto verb : {Statement::Verb::insert, Statement::Verb::add})
                execute({verb, Statement::Value::fixed, "table_0", 0}, "5", Write::Cause::timer);
        if (has_log) return log;
        Writes sums;
        for (const auto& [id, row] : rows) sums.push_back(with_cause(Write::Cause::unknown, row));
        return sums;
    }

    std::mt19937 random;
    bool has_log = below(3) > 0;
    bool has_job = below(2) > 0;
    std::vector<Statement> statements;
    int last_id = 100;
};

TEST(EndingsProperty, EveryLostOrRepeatedWriteIsNoticedOrNamed) {
    int mutations = 0;
    int noticed = 0;
    for (std::uint32_t seed = 0; seed < 1000; ++seed) {
        Application application(seed);
        const Writes idle = application.run(0);
        const Reference reference(evidence_of([&](int n) { return application.run(n); }, idle));
        const BlindSpots blind = blind_spots_of(reference);
        // Three draws from a wide range may lie close together. A control sorts that out.
        if (std::ranges::count(application.statements, Statement::Value::wide, &Statement::value) ==
                0 &&
            !verdict_of(reference, trial(9, application.run(9))).empty())
            ADD_FAILURE() << "false alarm with seed " << seed;
        for (const Statement& statement : application.statements) {
            const bool adds = statement.verb <= Statement::Verb::add;
            const auto names_it = [&](const std::string& name) {
                return name.starts_with(statement.table);
            };
            const bool is_named =
                std::ranges::any_of(blind.serious, names_it) ||
                ((!adds || !application.has_log) && std::ranges::any_of(blind.others, names_it));
            for (int times = 0; times <= (adds ? 2 : 0); times += 2) {
                const bool is_noticed =
                    !verdict_of(reference, trial(9, application.run(9, statement.number, times)))
                         .empty();
                EXPECT_TRUE(is_noticed || is_named)
                    << "seed " << seed << ", statement " << statement.number << " runs " << times
                    << " times";
                ++mutations;
                noticed += is_noticed ? 1 : 0;
            }
        }
    }
    // Naming everything would satisfy the property too.
    EXPECT_GT(noticed, mutations * 9 / 10);
}

}  // namespace endings_property_test
}  // namespace redeliver::tester::recorded

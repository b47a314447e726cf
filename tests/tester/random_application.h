#pragma once

#include <random>

#include "tests/tester/recorded_writes.h"

/// Random applications, which run against a small model of a database.
namespace redeliver::tester::recorded {

struct RandomStatement {
    enum class Verb : std::uint8_t { insert, add, set, remove };
    /// `child` is the key of the last new row, and `rare` has another word now and then.
    enum class Value : std::uint8_t { fixed, rate, wide, token, deadline, key, child, rare };
    Verb verb;
    Value value;
    std::size_t table;
    /// Of the statement. It chooses the row and the column.
    int number;
};

/// What a verdict must not depend on.
struct Disguise {
    std::array<std::string, 3> tables = {"orders", "shipments", "items"};
    std::array<std::string, 3> keys = {"id", "shipment_id", "id"};
    std::string value = "order_id";
    std::string total = "total";
    std::int64_t first_total = 100'000;
};

/// One statement runs so many times, or refers to a row that was rolled back.
struct Mutation {
    int statement = -1;
    int times = 1;
    bool is_dangling = false;
};

class RandomApplication {
public:
    using Verb = RandomStatement::Verb;
    using Value = RandomStatement::Value;

    explicit RandomApplication(std::uint32_t seed, Disguise disguise = {})
        : names_(std::move(disguise)), random_(seed) {
        bool has_row = false;
        for (int i = 0, count = 1 + below(5); i < count; ++i) {
            const auto verb = static_cast<Verb>(below(4));
            auto value = static_cast<Value>(below(verb == Verb::add ? 3 : 8));
            if (value == Value::child && !has_row) value = Value::fixed;
            has_row |= verb == Verb::insert;
            statements_.push_back({verb, value, static_cast<std::size_t>(below(3)), i});
        }
    }

    const std::vector<RandomStatement>& statements() const { return statements_; }

    /// As a gap names what the statement writes.
    std::string place_of(const RandomStatement& statement) const {
        const bool updates = statement.verb == Verb::add || statement.verb == Verb::set;
        return names_.tables.at(statement.table) + (updates ? "." + column_of(statement) : "");
    }

    /// The trial 0 is idle. The second run of a statement is in another process.
    Writes run(int n, const Mutation& mutation = {}) {
        rows_.clear();
        log_.clear();
        for (const RandomStatement& statement : statements_) {
            const bool is_hit = statement.number == mutation.statement;
            const std::string value = is_hit && mutation.is_dangling ? "99" : draw(statement, n);
            for (int i = 0; n > 0 && i < (is_hit ? mutation.times : 1); ++i) {
                execute(statement, value, n);
                log_.back().writer = fmt::format("worker-{}", i);
            }
        }
        for (int i = 0, hours = n == 0 ? 2 : below(3); has_job_ && i < hours; ++i)
            for (const Verb verb : {Verb::insert, Verb::add}) {
                execute({verb, Value::fixed, 0, 0}, "5", n);
                log_.back().cause = Write::Cause::timer;
            }
        if (has_log_) return log_;
        Writes sums;
        for (const auto& [id, row] : rows_) sums.push_back(with_cause(Write::Cause::unknown, row));
        return sums;
    }

private:
    int below(std::uint32_t limit) { return static_cast<int>(random_() % limit); }

    std::string column_of(const RandomStatement& statement) const {
        if (statement.verb == Verb::add) return names_.total;
        return fmt::format("{:c}_{}", 'p' + statement.number, names_.value);
    }

    std::string draw(const RandomStatement& statement, int n) {
        switch (statement.value) {
        case Value::fixed: return std::to_string(50 + statement.number);
        case Value::rate: return std::to_string(980 + below(40));
        case Value::wide: return std::to_string(50 + below(5000));
        case Value::token: return fmt::format("tok_{:x}", random_());
        case Value::deadline: return time(n, 30);
        case Value::child: return std::to_string(last_id_);
        case Value::rare: return below(8) == 0 ? "beta" : "stable";
        default: return key(n);
        }
    }

    void execute(const RandomStatement& statement, const std::string& value, int n) {
        const std::string& key_column = names_.keys.at(statement.table);
        const std::string id =
            std::to_string(statement.verb == Verb::insert   ? ++last_id_
                           : statement.verb == Verb::remove ? 10 + statement.number
                                                            : statement.number % 2);
        const Row old = {{key_column, id}, {names_.total, std::to_string(names_.first_total)}};
        Write& row = rows_
                         .try_emplace({statement.table, id},
                                      update(names_.tables.at(statement.table), old, {}))
                         .first->second;
        row.key = {key_column};
        if (has_schema_)
            row.columns = std::make_shared<const Columns>(
                Columns{{key_column, {Column::Type::number, true}}});
        if (statement.verb == Verb::insert) row.before = row.after = std::nullopt;
        Write write = row;
        write.before = row.after;
        switch (statement.verb) {
        case Verb::insert:
            row.after = Row{{key_column, id},
                            {names_.value, value},
                            {"at", time(n)},
                            {"kind", std::string(1, static_cast<char>('p' + statement.number))}};
            break;
        case Verb::add:
            row.after.value()[names_.total] =
                std::to_string(std::stoll(row.after.value()[names_.total]) + std::stoll(value));
            break;
        case Verb::set: row.after.value()[column_of(statement)] = value; break;
        case Verb::remove: row.after.reset();
        }
        write.after = row.after;
        log_.push_back(write);
    }

    Disguise names_;
    std::mt19937 random_;
    bool has_log_ = below(3) > 0;
    bool has_job_ = below(2) > 0;
    bool has_schema_ = below(2) > 0;
    std::vector<RandomStatement> statements_;
    int last_id_ = 10'000;
    std::map<std::pair<std::size_t, std::string>, Write> rows_;
    Writes log_;
};

}  // namespace redeliver::tester::recorded

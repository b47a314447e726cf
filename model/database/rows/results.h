#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "model/database/rows/schema.h"
#include "model/database/rows/value.h"
#include "sim/ensure.h"

namespace redeliver::model::database {

/// How a statement ended. Source of codes and names: postgresql.org/docs/15/errcodes-appendix.html.
enum class SqlState : std::uint8_t {
    ok,                            ///< 00000
    numeric_value_out_of_range,    ///< 22003
    not_null_violation,            ///< 23502
    unique_violation,              ///< 23505
    in_failed_sql_transaction,     ///< 25P02: an earlier error has aborted the transaction
    deadlock_detected,             ///< 40P01
    too_many_connections,          ///< 53300: the session could not connect at all
    lock_not_available,            ///< 55P03: NOWAIT, or lock_timeout
    query_canceled,                ///< 57014: statement_timeout, or a cancel request
    cardinality_violation,         ///< 21000: a subquery or an upsert has met a second row
    string_data_right_truncation,  ///< 22001
    division_by_zero,              ///< 22012
    check_violation,               ///< 23514
};

/// The five letters.
std::string_view code(SqlState state);

/// What PostgreSQL calls the condition, e.g. `unique_violation`.
std::string_view name(SqlState state);

/// The command as the answer names it; differs from what was asked only when COMMIT finds an
/// aborted transaction and answers `rollback`.
enum class Tag : std::uint8_t { none, begin, commit, rollback, insert, select, update, remove };

/// Somebody else's row, column by column. Valid as long as its owner says.
using RowView = std::span<const Value>;

/// The rows of a select, end to end. Most answers have none, and then cost next to nothing to hand
/// on.
class Rows {
public:
    Rows() = default;
    Rows(const Rows& other);
    Rows(Rows&& other) noexcept : block_(std::exchange(other.block_, {})) {}
    Rows& operator=(const Rows& other) { return *this = Rows(other); }
    Rows& operator=(Rows&& other) noexcept {
        std::swap(block_, other.block_);
        return *this;
    }
    ~Rows() {
        if (block_.values != nullptr) release(block_);
    }

    std::size_t size() const { return block_.rows; }
    bool empty() const { return block_.rows == 0; }
    RowView operator[](std::size_t row) const {
        return {block_.values + row * block_.width, block_.width};
    }
    const Value& at(std::size_t row, ColumnId column) const {
        sim::ensure(row < size() && index(column) < block_.width,
                    "the row and column are in the result");
        return (*this)[row][index(column)];
    }

    void append(RowView row);

private:
    struct Block {
        Value* values = nullptr;  // With room for the next power of two of rows.
        std::uint32_t rows = 0;
        std::uint32_t width = 0;
    };

    [[gnu::noinline]] void grow();
    [[gnu::noinline]] static void release(Block block) noexcept;

    Block block_;
};

/// The answer to one statement.
struct Result {
    SqlState state = SqlState::ok;
    Tag tag = Tag::none;
    std::uint64_t affected = 0;          ///< Rows inserted, selected, updated or deleted.
    std::optional<KeyId> violated = {};  ///< Which unique key or which check was violated.
    Rows rows = {};                      ///< Of a select, or of RETURNING.

    bool ok() const { return state == SqlState::ok; }
};

/// Depends on every field and every byte of the rows, on nothing else, and is the same everywhere.
std::uint64_t hash(const Result& result);

/// The same for one row.
std::uint64_t hash(RowView row);

}  // namespace redeliver::model::database

#include "model/database/rows/results.h"

#include <array>
#include <bit>
#include <memory>

#include "model/database/rows/hashing.h"
#include "sim/ensure.h"

namespace redeliver::model::database {

namespace {

struct StateText {
    std::string_view code;
    std::string_view name;
};

StateText text_of(SqlState state) {
    switch (state) {
    case SqlState::ok: return {"00000", "successful_completion"};
    case SqlState::numeric_value_out_of_range: return {"22003", "numeric_value_out_of_range"};
    case SqlState::not_null_violation: return {"23502", "not_null_violation"};
    case SqlState::unique_violation: return {"23505", "unique_violation"};
    case SqlState::in_failed_sql_transaction: return {"25P02", "in_failed_sql_transaction"};
    case SqlState::deadlock_detected: return {"40P01", "deadlock_detected"};
    case SqlState::too_many_connections: return {"53300", "too_many_connections"};
    case SqlState::lock_not_available: return {"55P03", "lock_not_available"};
    case SqlState::query_canceled: return {"57014", "query_canceled"};
    case SqlState::cardinality_violation: return {"21000", "cardinality_violation"};
    case SqlState::string_data_right_truncation: return {"22001", "string_data_right_truncation"};
    case SqlState::division_by_zero: return {"22012", "division_by_zero"};
    case SqlState::check_violation: return {"23514", "check_violation"};
    }
    sim::ensure(false, "the state is one of the enumeration's");
    return {};
}

constexpr std::uint64_t hash_of_head(SqlState state, Tag tag, std::uint64_t violated,
                                     std::uint64_t affected, std::uint64_t rows) {
    const std::uint64_t how =
        static_cast<std::uint64_t>(state) | static_cast<std::uint64_t>(tag) << 8 | violated << 16;
    return mix(mix(mix(how) ^ affected) ^ rows);
}

// Precomputed `hash_of_head` values for the common successful results. The indexes are the command
// tag, the number of affected rows (0 or 1), and the number of returned rows (0 or 1).
constexpr auto usual_heads = [] {
    constexpr std::size_t tags = static_cast<std::size_t>(Tag::remove) + 1;
    std::array<std::array<std::array<std::uint64_t, 2>, 2>, tags> heads{};
    for (std::size_t tag = 0; tag < tags; ++tag)
        for (std::size_t affected = 0; affected < 2; ++affected)
            for (std::size_t rows = 0; rows < 2; ++rows)
                heads[tag][affected][rows] =
                    hash_of_head(SqlState::ok, static_cast<Tag>(tag), 0, affected, rows);
    return heads;
}();

std::uint64_t hash_of_head(const Result& result) {
    if (result.ok() && !result.violated && result.affected < 2 && result.rows.size() < 2)
        return usual_heads[static_cast<std::size_t>(result.tag)][result.affected]
                          [result.rows.size()];
    const std::uint64_t violated = result.violated ? index(*result.violated) + 1 : 0;
    return hash_of_head(result.state, result.tag, violated, result.affected, result.rows.size());
}

[[gnu::noinline]] std::uint64_t hash_after(std::uint64_t digest, const Rows& rows) {
    for (std::size_t row = 0; row < rows.size(); ++row) digest = mix(digest ^ hash(rows[row]));
    return digest;
}

}  // namespace

std::string_view code(SqlState state) { return text_of(state).code; }

std::string_view name(SqlState state) { return text_of(state).name; }

Rows::Rows(const Rows& other) : Rows() {
    for (std::size_t row = 0; row < other.size(); ++row) append(other[row]);
}

void Rows::append(RowView row) {
    if (block_.values == nullptr)
        block_ = {.values = std::allocator<Value>().allocate(row.size()),
                  .width = static_cast<std::uint32_t>(row.size())};
    sim::ensure(block_.width == row.size(), "the rows of a result have one width");
    if (!empty() && std::has_single_bit(block_.rows)) grow();
    std::uninitialized_copy(row.begin(), row.end(), block_.values + size() * row.size());
    ++block_.rows;
}

void Rows::grow() {
    const std::size_t values = size() * block_.width;
    Value* const larger = std::allocator<Value>().allocate(2 * values);
    std::uninitialized_move_n(block_.values, values, larger);
    release(block_);
    block_.values = larger;
}

void Rows::release(Block block) noexcept {
    const std::size_t rows = block.rows;
    std::destroy_n(block.values, rows * block.width);
    std::allocator<Value>().deallocate(block.values, std::bit_ceil(rows) * block.width);
}

std::uint64_t hash(RowView row) {
    std::uint64_t digest = row.size();
    for (const Value& value : row) digest = hash(value, digest);
    return digest;
}

std::uint64_t hash(const Result& result) {
    const std::uint64_t head = hash_of_head(result);
    return result.rows.empty() ? head : hash_after(head, result.rows);
}

}  // namespace redeliver::model::database

#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "model/database/rows/hash_index.h"
#include "model/database/rows/ordered_index.h"
#include "model/database/rows/results.h"
#include "model/database/rows/schema.h"
#include "model/database/rows/stable_array.h"

namespace redeliver::model::database {

/// Who changes or locks rows: an open transaction, named by its session's slot plus one.
using Holder = std::uint32_t;
inline constexpr Holder nobody = 0;

/// The rows of one table with their keys and indexes: what PostgreSQL calls a relation.
///
/// Invariants:
/// 1. A row is held by one transaction at most, and only its holder has changed it.
/// 2. Everybody else sees the committed values, which lie in place until the holder commits.
/// 3. Each key has an entry for every image of a row, superseded ones too, until the holder ends:
///    to others its outcome is open for all of them. (An insert enters its keys one by one.)
/// 4. What a call has removed or replaced keeps its values until `reclaim`, so that events may
///    refer to it.
/// 5. Plain indexes have an entry for every image too, but only of the first `indexed_` places.
///    Most rows change while they are new, and most indexes are seldom read: so a row is entered
///    when somebody asks, or else before it is old enough to be packed.
class Relation {
public:
    enum class Change : std::uint8_t { none, written, removed };

    struct Row {
        std::uint64_t birth = 0;      ///< Unique and growing among a table's rows; 0 while unused.
        std::uint64_t rewritten = 0;  ///< Its stamp; may be 0 for its birth, which packs best.
        Holder holder = nobody;
        std::uint32_t pending = 0;  ///< The holder's newest image.
        std::uint32_t queue = 0;    ///< Of sessions that wait for the row; 0 is none.
        bool committed = false;     ///< Are the values in place there for everybody?
        Change change = Change::none;

        /// When the values in place were written; orders a plain scan.
        std::uint64_t stamp() const { return std::max(birth, rewritten); }
    };

    struct Conflict {
        /// `undecided` until the row's holder ends.
        enum class Kind : std::uint8_t { none, undecided, certain };
        Kind kind = Kind::none;
        RowId row = no_row;
    };

    explicit Relation(const Table& table);
    Relation(Relation&&) = default;
    ~Relation();

    const Table& table() const { return table_; }
    std::uint32_t places() const { return rows_.size(); }
    Row& row(RowId row) { return rows_[row]; }
    const Row& row(RowId row) const { return rows_[row]; }
    /// They may lack rows until `complete_indexes`.
    const std::vector<OrderedIndex>& indexes() const { return indexes_; }
    void complete_indexes() { index_up_to(places()); }

    /// The values in place: of the committed row, or of one being inserted.
    const Value* values(RowId row) const { return values_of(rows_[row]); }
    RowView view(const Value* values) const { return {values, width_}; }

    /// What a transaction sees of a row, or nullptr.
    const Value* visible(RowId row, Holder viewer) const { return visible(rows_[row], viewer); }
    const Value* visible(const Row& row, Holder viewer) const {
        const bool changed_by_viewer = row.holder == viewer && row.change != Change::none;
        if (!changed_by_viewer) return row.committed ? values_of(row) : nullptr;
        return row.change == Change::removed ? nullptr : image(row, row.pending);
    }
    /// When that was written.
    std::uint64_t visible_stamp(const Row& row, Holder viewer) const {
        const bool rewritten =
            row.holder == viewer && row.change == Change::written && row.pending != in_place;
        return rewritten ? images_[row.pending].stamp : row.stamp();
    }

    /// The rows that may have a key, by the `index_hash` of its values, one after the other.
    HashIndex::Probe probe(KeyId key, std::uint32_t hash) const {
        return keys_[index(key)].rows.probe(hash);
    }

    /// Whether another row than `except` has the values' key, or may have it.
    Conflict find_conflict(KeyId key, const Value* values, Holder viewer, RowId except) const;

    struct Draft {
        RowId row;
        Value* values;  ///< To be `set`.
    };
    /// A place for a row that nobody sees yet.
    Draft draft(Holder holder);
    /// The one way to write to a draft or a new image.
    void set(Value& field, const Value& value) {
        if (value.is_large()) [[unlikely]]
            has_large_values_ = true;
        field = value;
    }
    /// Makes it visible to its holder, and to the plain indexes (5), but not to the keys.
    void publish(RowId row);
    /// Drops it, unpublished.
    void discard(RowId row);

    /// Gives the holder a new image of the row, a copy of what it sees, to be changed in the
    /// columns of `touched` (a bit each).
    Value* rewrite(RowId row, std::uint64_t touched);
    /// Enters the newest image in the plain indexes, if they have its place (5).
    void enter_indexes(RowId row) {
        if (row < indexed_) enter_newest(row);
    }
    /// Enters the values in place in all keys, none of which they conflict with.
    void enter_keys(RowId row);
    /// Enters a draft in all keys if it is plain from their hashes that none conflicts, else in
    /// none; whether it did.
    bool enter_keys_if_new(const Draft& draft);
    /// Enters the newest image in one key, which it must not conflict with.
    void enter_key(RowId row, KeyId key);
    /// Whether the newest image, if not the first, differs in a key from the one before it.
    bool newest_needs_key(RowId row, KeyId key) const;
    /// Has the holder remove the row.
    void remove(RowId row);

    /// What a commit made of one row. No values before: inserted; none after: deleted.
    struct Outcome {
        const Value* before = nullptr;
        const Value* after = nullptr;
        std::uint64_t stamp_before = 0;
        std::uint64_t birth = 0;
    };
    /// Makes the holder's changes everybody's and lets go of the row.
    Outcome commit(RowId row);
    /// Undoes the holder's changes and lets go of the row.
    void roll_back(RowId row);

    /// Where the row of that birth is, if anywhere; `guess` is where it probably is.
    RowId locate(RowId guess, std::uint64_t birth) const;

    /// Puts a committed row there as it once was, for the undoing of a lost commit.
    RowId restore(RowView values, std::uint64_t birth, std::uint64_t stamp);
    /// Gives a committed row that nobody holds other values.
    void revert(RowId row, RowView values, std::uint64_t stamp);
    /// Takes away a committed row that nobody holds.
    void forget(RowId row);

    /// A copy of the values that stays until `reclaim`.
    [[gnu::noinline]] const Value* keep_copy(const Value* values);
    /// Uses again what was removed or replaced before this call, and packs old rows.
    void reclaim() {
        if (is_untidy_) tidy();
        rows_.pack_old();
    }

    /// Shows the values of each committed row, for the time of the call.
    template <typename Visit>
    void for_each_committed(Visit visit) const {
        StableArray<Row>::Reader rows(rows_);
        for (RowId place = 0; place < places(); ++place)
            if (const Row& row = rows[place]; row.committed) visit(view(values_of(row)));
    }

    std::size_t keys() const { return keys_.size(); }

private:
    struct Key {
        std::vector<ColumnId> columns;
        std::uint64_t columns_mask = 0;
        HashIndex rows;
    };
    struct Image {
        std::uint64_t stamp = 0;
        std::uint64_t touched = 0;  // Columns in which it may differ from the older one.
        std::uint32_t older = 0;
    };
    using Images = boost::container::small_vector<const Value*, 4>;

    static constexpr std::uint32_t no_image = ~0u;
    static constexpr std::uint32_t in_place = no_image - 1;
    static constexpr std::uint64_t every_column = ~std::uint64_t{0};

    /// Plain indexes catch up by so many rows once they lack twice as many.
    static constexpr std::uint32_t index_batch = 256;

    template <typename Head>
    static Value* values_of(Head& head) {
        return StableArray<Head>::values_of(head);
    }
    template <typename Head>
    static const Value* values_of(const Head& head) {
        return StableArray<Head>::values_of(head);
    }
    const Value* image(const Row& row, std::uint32_t image) const {
        return image == in_place ? values_of(row) : values_of(images_[image]);
    }
    /// Nothing if a value is null, for then no key has them.
    static std::optional<std::uint32_t> hash_key(const Key& key, const Value* values);

    std::pair<RowId, Row&> take_place();
    std::pair<std::uint32_t, Image&> take_image();
    void copy_values(const Value* from, Value* to) const;
    Images all_images(const Row& row) const;
    static bool same_key(const Key& key, const Value* left, const Value* right);
    bool has_image_with_key(RowId row, const Key& key, const Value* values) const;
    Conflict judge(const Key& key, RowId row, const Value* values, Holder viewer) const;
    [[gnu::noinline]] Outcome commit_images(RowId row_id, Row& row);
    std::uint64_t touched_columns(const Row& row) const;
    void leave_all(RowId row, const Value* values, const Value* kept, std::uint64_t touched);
    [[gnu::noinline]] void leave_superseded(RowId row, const Value* survivor);
    [[gnu::noinline]] void leave_first_keys(const Draft& draft, const Key& end);
    void enter_all(RowId row);
    [[gnu::noinline]] void enter_newest(RowId row);
    [[gnu::noinline]] void index_up_to(RowId end);
    void retire_images(Row& row);
    void retire_place(RowId row);
    [[gnu::noinline]] void tidy();

    const Table& table_;
    std::size_t width_;
    std::uint64_t next_stamp_ = 1;
    bool is_untidy_ = false;         // Something is retired, or the plain indexes lack much.
    bool has_large_values_ = false;  // Or has had. Until then, values are mere bytes.
    RowId indexed_ = 0;
    StableArray<Row> rows_;
    StableArray<Image> images_;
    std::vector<Key> keys_;
    std::vector<OrderedIndex> indexes_;
    std::uint64_t key_columns_ = 0;    // Of any key.
    std::uint64_t index_columns_ = 0;  // Of any plain index.
    std::vector<RowId> free_places_;
    std::vector<RowId> retired_places_;
    std::vector<std::uint32_t> free_images_;
    std::vector<std::uint32_t> retired_images_;
};

}  // namespace redeliver::model::database

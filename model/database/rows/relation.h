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

/// Identifies an open transaction that changes or locks rows: its session's slot number plus one.
using Holder = std::uint32_t;
inline constexpr Holder nobody = 0;

/// The rows of one table with their keys and indexes: what PostgreSQL calls a relation.
///
/// A "place" is a slot in the row array. An "image" is one version of a row's values. A "key" is a
/// unique index, and a "plain index" is a non-unique, ordered one.
///
/// Invariants:
/// 1. At most one transaction holds (has locked) a row. Only this holder has uncommitted changes to
///    the row.
/// 2. Other transactions see the committed values, which stay in the row's place until the holder
///    commits.
/// 3. Until the holder ends, each key has an entry for every image of the row, even superseded
///    ones, because other transactions must wait on a conflict with any of them. (An insert adds
///    its key entries one by one.)
/// 4. Removed or replaced values stay readable until `reclaim`, so that events may point to them.
/// 5. Plain indexes also have an entry for every image, but only for the first `indexed_` places.
///    Most rows change while they are new, and most indexes are seldom read. So a row is indexed
///    lazily: when a query needs the index, or else before the row is old enough to be packed.
class Relation {
public:
    enum class Change : std::uint8_t { none, written, removed };

    struct Row {
        /// A row number that is unique in the table and grows with each insert. 0 in a slot of the
        /// row array that is unused, or whose insert has not called `publish` yet.
        std::uint64_t birth = 0;
        /// The logical time of the last update. It may be 0 if that equals `birth`, because zeros
        /// compress best.
        std::uint64_t rewritten = 0;
        Holder holder = nobody;
        std::uint32_t pending = 0;  ///< The newest version: in `images_`, or `in_place`.
        /// The queue of sessions that wait for the row's lock, or 0 if there is none.
        std::uint32_t queue = 0;
        bool committed = false;  ///< Whether the values in the row's own slot are committed.
        Change change = Change::none;

        /// The logical time at which the values in the row's own slot were written. A table scan
        /// returns rows in this order.
        std::uint64_t stamp() const { return std::max(birth, rewritten); }
    };

    struct Conflict {
        /// A conflict is `undecided` if it depends on whether the transaction that has locked the
        /// row commits or rolls back.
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
    /// The non-unique, ordered indexes. They may lack the newest rows until you call
    /// `complete_indexes`.
    const std::vector<OrderedIndex>& indexes() const { return indexes_; }
    void complete_indexes() { index_up_to(places()); }

    /// The values in the row's own slot: the committed ones, or those of a row that is being
    /// inserted.
    const Value* values(RowId row) const { return values_of(rows_[row]); }
    RowView view(const Value* values) const { return {values, width_}; }

    /// Returns the version of the row that the transaction `viewer` sees, or nullptr if it sees
    /// none.
    const Value* visible(RowId row, Holder viewer) const { return visible(rows_[row], viewer); }
    const Value* visible(const Row& row, Holder viewer) const {
        const bool changed_by_viewer = row.holder == viewer && row.change != Change::none;
        if (!changed_by_viewer) return row.committed ? values_of(row) : nullptr;
        return row.change == Change::removed ? nullptr : image(row, row.pending);
    }
    /// Returns the logical time at which the version that `visible` returns was written.
    std::uint64_t visible_stamp(const Row& row, Holder viewer) const {
        const bool rewritten =
            row.holder == viewer && row.change == Change::written && row.pending != in_place;
        return rewritten ? images_[row.pending].stamp : row.stamp();
    }

    /// Returns an iterator over the candidate rows for a key lookup. `hash` is the `index_hash` of
    /// the key's values.
    HashIndex::Probe probe(KeyId key, std::uint32_t hash) const {
        return keys_[index(key)].rows.probe(hash);
    }

    /// Looks for a unique violation: a row other than `except` that has the same values in this
    /// unique key, or may have them once the transaction that has locked it ends.
    Conflict find_conflict(KeyId key, const Value* values, Holder viewer, RowId except) const;

    struct Draft {
        RowId row;
        Value* values;  ///< Fill these in with `set`.
    };
    /// Allocates a slot for a new row, which no transaction sees yet.
    Draft draft(Holder holder);
    /// Writes a field of a draft or of a new row version. Never assign directly: the relation must
    /// know whether it has large values, which own memory.
    void set(Value& field, const Value& value) {
        if (value.is_large()) [[unlikely]]
            has_large_values_ = true;
        field = value;
    }
    /// Makes a draft visible to the transaction that inserts it, and calls `enter_indexes`. The row
    /// is not added to the unique keys.
    void publish(RowId row);
    /// Drops a draft that was not published.
    void discard(RowId row);

    /// Starts an update: returns a new image (version) of the row, copied from the one that the
    /// locking transaction sees. `touched` is a bit mask of the columns that the caller may change.
    Value* rewrite(RowId row, std::uint64_t touched);
    /// Adds the row's newest version to the non-unique indexes. Does nothing if they do not cover
    /// the row yet, because they are filled lazily.
    void enter_indexes(RowId row) {
        if (row < indexed_) enter_newest(row);
    }
    /// Adds the values in the row's own slot to all unique keys. They must not conflict with any
    /// other row.
    void enter_keys(RowId row);
    /// The fast path of an insert. If no unique key has an entry with the new row's hash, adds the
    /// row to all unique keys and returns true. If one has, changes nothing and returns false.
    bool enter_keys_if_new(const Draft& draft);
    /// Adds the row's newest version to one unique key. That version must not conflict with any
    /// other row.
    void enter_key(RowId row, KeyId key);
    /// Whether the row's newest version needs a new entry in this key: it is the first version, or
    /// its key values differ from those of the previous one.
    bool newest_needs_key(RowId row, KeyId key) const;
    /// Marks the row as deleted by its holder, the transaction that has locked it.
    void remove(RowId row);

    /// The effect of a commit on one row. `before` is null for an insert, and `after` for a delete.
    /// Both are null if the row was only locked.
    struct Outcome {
        const Value* before = nullptr;
        const Value* after = nullptr;
        std::uint64_t stamp_before = 0;
        std::uint64_t birth = 0;
    };
    /// Makes the row's uncommitted changes visible to all transactions, and unlocks the row.
    Outcome commit(RowId row);
    /// Undoes the row's uncommitted changes and unlocks the row.
    void roll_back(RowId row);

    /// Finds the row with this `birth` number, or returns `no_row`. The slot `guess` is tried
    /// first.
    RowId locate(RowId guess, std::uint64_t birth) const;

    /// Brings back a deleted row with its old values. Used when a crash or failover loses the
    /// commit.
    RowId restore(RowView values, std::uint64_t birth, std::uint64_t stamp);
    /// Gives a committed, unlocked row its old values. Used when a crash or failover loses an
    /// update.
    void revert(RowId row, RowView values, std::uint64_t stamp);
    /// Removes a committed, unlocked row. Used when a crash or failover loses its insert.
    void forget(RowId row);

    /// Returns a copy of a row's values that stays valid until `reclaim`.
    [[gnu::noinline]] const Value* keep_copy(const Value* values);
    /// Frees the removed rows and replaced row versions for reuse, and packs (compresses) old rows.
    void reclaim() {
        if (is_untidy_) tidy();
        rows_.pack_old();
    }

    /// Calls `visit` with the values of each committed row. They are valid only during that call.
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
        // A bit mask of the columns that may differ from the row's previous version.
        std::uint64_t touched = 0;
        std::uint32_t older = 0;
    };
    using Images = boost::container::small_vector<const Value*, 4>;

    static constexpr std::uint32_t no_image = ~0u;
    static constexpr std::uint32_t in_place = no_image - 1;
    static constexpr std::uint64_t every_column = ~std::uint64_t{0};

    /// Once the non-unique indexes lack twice this many rows, `reclaim` indexes all but the newest
    /// `index_batch` rows.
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
    /// Hashes the columns of a unique key. Returns nothing if one is null, because the key has no
    /// entries for such rows.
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
    /// Whether `tidy` has work: rows or row versions to free, or many rows to index.
    bool is_untidy_ = false;
    /// Whether a large value, which owns memory, was ever stored. Until then, values can be copied
    /// with memcpy and need no destructor.
    bool has_large_values_ = false;
    RowId indexed_ = 0;
    StableArray<Row> rows_;
    StableArray<Image> images_;
    std::vector<Key> keys_;
    std::vector<OrderedIndex> indexes_;
    std::uint64_t key_columns_ = 0;    // A bit mask of the columns that are in any key.
    std::uint64_t index_columns_ = 0;  // A bit mask of the columns that are in any of `indexes_`.
    std::vector<RowId> free_places_;
    std::vector<RowId> retired_places_;
    std::vector<std::uint32_t> free_images_;
    std::vector<std::uint32_t> retired_images_;
};

}  // namespace redeliver::model::database

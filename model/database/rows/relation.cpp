#include "model/database/rows/relation.h"

#include <algorithm>

#include "model/database/rows/hashing.h"
#include "sim/ensure.h"

namespace redeliver::model::database {

Relation::Relation(const Table& table)
    : table_(table), width_(table.columns.size()), rows_(width_), images_(width_) {
    for (const UniqueKey& declared : table.unique_keys) {
        Key& key = keys_.emplace_back();
        key.columns = declared.columns;
        for (const ColumnId column : key.columns)
            key.columns_mask |= std::uint64_t{1} << index(column);
        key_columns_ |= key.columns_mask;
    }
    for (const Index& declared : table.indexes) {
        indexes_.emplace_back(declared, table);
        index_columns_ |= indexes_.back().columns();
    }
}

Relation::~Relation() {
    if (!has_large_values_) return;
    rows_.destroy_values();
    images_.destroy_values();
}

RowId Relation::locate(RowId guess, std::uint64_t birth) const {
    sim::ensure(birth != 0, "every row has a birth");
    if (rows_[guess].birth == birth) return guess;
    StableArray<Row>::Reader rows(rows_);  // A Reader scans without decompressing whole pages.
    for (RowId row = 0; row < places(); ++row)
        if (rows[row].birth == birth) return row;
    return no_row;
}

Relation::Conflict Relation::find_conflict(KeyId key_id, const Value* values, Holder viewer,
                                           RowId except) const {
    const Key& key = keys_[index(key_id)];
    const auto hash = hash_key(key, values);
    if (!hash) return {};
    HashIndex::Probe probe = key.rows.probe(*hash);
    for (RowId row = probe.next(); row != no_row; row = probe.next()) {
        if (row == except) continue;
        const Conflict conflict = judge(key, row, values, viewer);
        if (conflict.kind != Conflict::Kind::none) return conflict;
    }
    return {};
}

std::optional<std::uint32_t> Relation::hash_key(const Key& key, const Value* values) {
    std::uint32_t hash = 0;
    for (const ColumnId column : key.columns) {
        const Value& value = values[index(column)];
        if (value.is_null()) return std::nullopt;
        hash = index_hash(value, hash);
    }
    return hash;
}

Relation::Images Relation::all_images(const Row& row) const {
    Images images;
    if (row.committed) images.push_back(values_of(row));
    if (row.change == Change::none) return images;
    for (std::uint32_t next = row.pending; next != no_image;
         next = next == in_place ? no_image : images_[next].older)
        images.push_back(image(row, next));
    return images;
}

bool Relation::same_key(const Key& key, const Value* left, const Value* right) {
    return std::all_of(key.columns.begin(), key.columns.end(), [&](ColumnId column) {
        return left[index(column)] == right[index(column)];
    });
}

// Checks one row for a unique violation. Like PostgreSQL, this looks at all versions of the row (a
// "dirty" snapshot). If another open transaction has created or superseded a matching version, the
// conflict is undecided until that transaction ends. A row lock alone does not make it undecided.
// Source: HeapTupleSatisfiesDirty in access/heap/heapam_visibility.c.
Relation::Conflict Relation::judge(const Key& key, RowId row_id, const Value* values,
                                   Holder viewer) const {
    const Row& row = rows_[row_id];
    if (row.change == Change::none || row.holder == viewer) {
        const Value* const seen = visible(row, viewer);
        if (seen == nullptr || !same_key(key, seen, values)) return {};
        return {Conflict::Kind::certain, row_id};
    }
    if (!has_image_with_key(row_id, key, values)) return {};
    return {Conflict::Kind::undecided, row_id};
}

bool Relation::has_image_with_key(RowId row, const Key& key, const Value* values) const {
    const Images images = all_images(rows_[row]);
    return std::any_of(images.begin(), images.end(),
                       [&](const Value* image) { return same_key(key, image, values); });
}

}  // namespace redeliver::model::database

#include <algorithm>
#include <bit>
#include <cstring>

#include "model/database/rows/relation.h"
#include "sim/ensure.h"

namespace redeliver::model::database {

using sim::ensure;

[[gnu::flatten]] Relation::Draft Relation::draft(Holder holder) {
    const auto [place, row] = take_place();
    row.holder = holder;
    return {.row = place, .values = values_of(row)};
}

void Relation::publish(RowId row_id) {
    Row& row = rows_[row_id];
    ensure(row.birth == 0 && row.holder != nobody, "only a draft is published");
    row.birth = next_stamp_++;
    row.change = Change::written;
    row.pending = in_place;
    enter_indexes(row_id);
}

void Relation::discard(RowId row_id) {
    ensure(rows_[row_id].birth == 0, "only a draft is discarded");
    retire_place(row_id);
}

[[gnu::flatten]] Value* Relation::rewrite(RowId row_id, std::uint64_t touched) {
    Row& row = rows_[row_id];
    const Value* const seen = visible(row, row.holder);
    ensure(row.holder != nobody && seen != nullptr, "a row is rewritten by its holder");
    const auto [place, made] = take_image();
    made = {.stamp = next_stamp_++,
            .touched = touched,
            .older = row.change == Change::none ? no_image : row.pending};
    row.pending = place;
    row.change = Change::written;
    copy_values(seen, values_of(made));
    return values_of(made);
}

void Relation::enter_newest(RowId row_id) {
    const Row& row = rows_[row_id];
    const std::uint64_t touched =
        row.pending == in_place ? every_column : images_[row.pending].touched;
    for (OrderedIndex& plain : indexes_)
        if ((plain.columns() & touched) != 0) plain.add(image(row, row.pending), row.birth, row_id);
}

void Relation::index_up_to(RowId end) {
    for (OrderedIndex& plain : indexes_)
        for (RowId place = indexed_; place < end; ++place) {
            const Row& row = rows_[place];
            if (row.change != Change::none) {
                for (const Value* const each : all_images(row)) plain.add(each, row.birth, place);
            } else if (row.committed) {
                plain.add(values_of(row), row.birth, place);
            }
        }
    indexed_ = end;
}

void Relation::enter_keys(RowId row_id) {
    for (Key& key : keys_)
        if (const auto hash = hash_key(key, values(row_id))) key.rows.add(*hash, row_id);
}

[[gnu::flatten]] bool Relation::enter_keys_if_new(const Draft& draft) {
    for (Key& key : keys_) {
        const auto hash = hash_key(key, draft.values);
        if (!hash || key.rows.add_as_first(*hash, draft.row)) continue;
        leave_first_keys(draft, key);
        return false;
    }
    return true;
}

void Relation::leave_first_keys(const Draft& draft, const Key& end) {
    for (Key* key = keys_.data(); key != &end; ++key)
        if (const auto hash = hash_key(*key, draft.values)) key->rows.remove(*hash, draft.row);
}

void Relation::enter_key(RowId row_id, KeyId key_id) {
    const Row& row = rows_[row_id];
    Key& key = keys_[index(key_id)];
    const Value* const values = image(row, row.pending);
    const auto hash = hash_key(key, values);
    if (!hash) return;
    const Images images = all_images(row);
    const auto has_entry = [&](const Value* other) {
        return other != values && same_key(key, other, values);
    };
    if (std::none_of(images.begin(), images.end(), has_entry)) key.rows.add(*hash, row_id);
}

bool Relation::newest_needs_key(RowId row_id, KeyId key_id) const {
    const Row& row = rows_[row_id];
    const Key& key = keys_[index(key_id)];
    ensure(row.change == Change::written, "a row has a newest image once it was written");
    if (row.pending == in_place) return true;
    const Image& newest = images_[row.pending];
    if ((newest.touched & key.columns_mask) == 0) return false;
    const Value* const before =
        newest.older == no_image ? values_of(row) : image(row, newest.older);
    return !same_key(key, before, values_of(images_[row.pending]));
}

void Relation::remove(RowId row_id) {
    Row& row = rows_[row_id];
    ensure(row.holder != nobody && visible(row, row.holder) != nullptr,
           "a row is removed by its holder");
    if (row.change == Change::none) row.pending = no_image;
    row.change = Change::removed;
}

Relation::Outcome Relation::commit(RowId row_id) {
    Row& row = rows_[row_id];
    row.holder = nobody;
    if (row.change == Change::none) return {};
    if (row.change == Change::removed || row.pending != in_place) return commit_images(row_id, row);
    row.pending = no_image;
    row.change = Change::none;
    row.committed = true;
    return {.after = values_of(row), .birth = row.birth};
}

// The slow path of `commit`, for a row that was updated or deleted.
[[gnu::flatten]] Relation::Outcome Relation::commit_images(RowId row_id, Row& row) {
    Value* const values = values_of(row);
    Outcome outcome{.birth = row.birth};
    if (row.committed)
        outcome = {.before = values, .stamp_before = row.stamp(), .birth = row.birth};
    if (row.change == Change::removed) {
        leave_superseded(row_id, nullptr);
        retire_place(row_id);
    } else {
        Image& newest = images_[row.pending];
        std::uint64_t touched = touched_columns(row) & (every_column >> (max_columns - width_));
        if ((touched & (key_columns_ | (row_id < indexed_ ? index_columns_ : 0))) != 0)
            leave_superseded(row_id, values_of(newest));
        for (; touched != 0; touched &= touched - 1)
            swap(values[std::countr_zero(touched)], values_of(newest)[std::countr_zero(touched)]);
        row.rewritten = newest.stamp;
        if (row.committed) outcome.before = values_of(newest);
        outcome.after = values;
    }
    retire_images(row);
    row.committed = outcome.after != nullptr;
    return outcome;
}

void Relation::roll_back(RowId row_id) {
    Row& row = rows_[row_id];
    if (row.change != Change::none) {
        leave_superseded(row_id, row.committed ? values_of(row) : nullptr);
        retire_images(row);
        if (!row.committed) retire_place(row_id);
    }
    row.holder = nobody;
}

RowId Relation::restore(RowView values, std::uint64_t birth, std::uint64_t stamp) {
    const auto [place, row] = take_place();
    copy_values(values.data(), values_of(row));
    row.birth = birth;
    row.rewritten = stamp;
    row.committed = true;
    enter_all(place);
    return place;
}

void Relation::revert(RowId row_id, RowView values, std::uint64_t stamp) {
    Row& row = rows_[row_id];
    ensure(row.committed && row.holder == nobody, "only a committed row is reverted");
    leave_all(row_id, values_of(row), nullptr, every_column);
    copy_values(values.data(), values_of(row));
    row.rewritten = stamp;
    enter_all(row_id);
}

void Relation::forget(RowId row_id) {
    Row& row = rows_[row_id];
    ensure(row.committed && row.holder == nobody, "only a committed row is forgotten");
    leave_all(row_id, values_of(row), nullptr, every_column);
    row.committed = false;
    retire_place(row_id);
}

const Value* Relation::keep_copy(const Value* values) {
    const auto [place, copy] = take_image();
    copy_values(values, values_of(copy));
    retired_images_.push_back(place);
    is_untidy_ = true;
    return values_of(copy);
}

// `from` must be a current or former row of this relation, or `has_large_values_` could be wrong
// for it.
void Relation::copy_values(const Value* from, Value* to) const {
    if (has_large_values_)
        std::copy_n(from, width_, to);
    else
        std::memcpy(static_cast<void*>(to), static_cast<const void*>(from), width_ * sizeof(Value));
}

void Relation::tidy() {
    is_untidy_ = false;
    if (places() - indexed_ >= 2 * index_batch) index_up_to(places() - index_batch);
    for (const RowId place : retired_places_) {
        ensure(rows_[place].queue == 0, "nobody waits for a row that is gone");
        free_places_.push_back(place);
    }
    retired_places_.clear();
    for (const std::uint32_t image : retired_images_) free_images_.push_back(image);
    retired_images_.clear();
}

std::pair<RowId, Relation::Row&> Relation::take_place() {
    if (free_places_.empty()) {
        const RowId place = places();
        if (place - indexed_ >= 2 * index_batch) is_untidy_ = true;
        return {place, rows_.grow()};
    }
    const RowId place = free_places_.back();
    free_places_.pop_back();
    return {place, rows_[place] = {}};
}

std::pair<std::uint32_t, Relation::Image&> Relation::take_image() {
    if (free_images_.empty()) {
        const std::uint32_t place = images_.size();
        return {place, images_.grow()};
    }
    const std::uint32_t place = free_images_.back();
    free_images_.pop_back();
    return {place, images_[place]};
}

std::uint64_t Relation::touched_columns(const Row& row) const {
    if (!row.committed || row.change == Change::removed) return every_column;
    std::uint64_t touched = 0;
    for (std::uint32_t next = row.pending; next != no_image; next = images_[next].older)
        touched |= images_[next].touched;
    return touched;
}

// Removes all versions of the row except `survivor` from the keys and indexes.
void Relation::leave_superseded(RowId row_id, const Value* survivor) {
    const Row& row = rows_[row_id];
    const std::uint64_t touched = touched_columns(row);
    for (const Value* const superseded : all_images(row))
        if (superseded != survivor) leave_all(row_id, superseded, survivor, touched);
}

void Relation::leave_all(RowId row_id, const Value* values, const Value* kept,
                         std::uint64_t touched) {
    for (Key& key : keys_) {
        if ((key.columns_mask & touched) == 0) continue;
        if (kept != nullptr && same_key(key, values, kept)) continue;
        const auto hash = hash_key(key, values);
        if (hash) key.rows.remove(*hash, row_id);
    }
    if (row_id >= indexed_) return;
    for (OrderedIndex& plain : indexes_) {
        if ((plain.columns() & touched) == 0) continue;
        if (kept != nullptr && plain.same_entry(values, kept)) continue;
        plain.remove(values, rows_[row_id].birth, row_id);
    }
}

void Relation::enter_all(RowId row_id) {
    enter_keys(row_id);
    if (row_id >= indexed_) return;
    for (OrderedIndex& plain : indexes_) plain.add(values(row_id), rows_[row_id].birth, row_id);
}

void Relation::retire_images(Row& row) {
    std::uint32_t next = row.pending;
    while (next != no_image && next != in_place) {
        retired_images_.push_back(next);
        is_untidy_ = true;
        next = images_[next].older;
    }
    row.pending = no_image;
    row.change = Change::none;
}

void Relation::retire_place(RowId row_id) {
    Row& row = rows_[row_id];
    row.birth = 0;
    row.holder = nobody;
    retired_places_.push_back(row_id);
    is_untidy_ = true;
}

}  // namespace redeliver::model::database

#include "model/redis/keyspace/node_entries.h"

#include <algorithm>
#include <cstring>

namespace redeliver::model::redis {
namespace {

/// A row is this, and then the image of the body.
struct EntryHead {
    EntryId id;
    std::uint64_t label = 0;
};

constexpr std::size_t largest_packed_body = 256;

}  // namespace

std::vector<Entry> NodeEntries::copy() const {
    if (packed_.empty()) return open_;
    std::vector<Entry> entries;
    entries.reserve(packed_.rows());
    std::vector<std::byte> row(packed_.row_bytes());
    for (std::size_t index = 0; index < packed_.rows(); ++index) {
        packed_.read(index, row.data());
        EntryHead head;
        std::memcpy(&head, row.data(), sizeof head);
        entries.push_back({head.id, Body::of_image(&row[sizeof head]), head.label});
    }
    return entries;
}

void NodeEntries::pack() const {
    std::size_t largest = 0;
    for (const Entry& entry : open_) largest = std::max(largest, entry.body.image_bytes());
    if (open_.empty() || largest > largest_packed_body) return open_.shrink_to_fit();
    const std::size_t row_bytes = sizeof(EntryHead) + (largest + 7) / 8 * 8;
    std::vector<std::byte> rows(open_.size() * row_bytes);
    std::byte* row = rows.data();
    for (const Entry& entry : open_) {
        const EntryHead head{entry.id, entry.label};
        std::memcpy(row, &head, sizeof head);
        entry.body.write_image(row + sizeof head);
        row += row_bytes;
    }
    packed_ = {rows, row_bytes};
    open_ = std::vector<Entry>();
}

void NodeEntries::unpack() const {
    open_ = copy();
    packed_ = {};
}

}  // namespace redeliver::model::redis

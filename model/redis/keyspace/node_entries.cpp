#include "model/redis/keyspace/node_entries.h"

#include <algorithm>
#include <cstring>

namespace redeliver::model::redis {
namespace {

/// The start of a packed row. Each field and value follows it, prefixed with its length.
struct EntryHead {
    EntryId id;
    std::uint64_t label = 0;
    std::uint64_t fields = 0;
};

using Length = std::uint32_t;
constexpr std::size_t largest_packed_row = 512;

/// The bytes that a text takes in a row, padded to a multiple of 16. With the padding, a text that
/// is one digit longer seldom shifts the rest of the row, so rows stay aligned and compress well.
std::size_t room_for(std::string_view text) {
    return (sizeof(Length) + text.size() + 15) / 16 * 16;
}

void write_text(std::string_view text, std::byte*& next) {
    const auto length = static_cast<Length>(text.size());
    std::memcpy(next, &length, sizeof length);
    std::memcpy(next + sizeof length, text.data(), length);
    next += room_for(text);
}

std::string_view read_text(const std::byte*& next) {
    Length length = 0;
    std::memcpy(&length, next, sizeof length);
    const std::string_view text(reinterpret_cast<const char*>(next) + sizeof length, length);
    next += room_for(text);
    return text;
}

std::size_t row_bytes_of(const Body& body) {
    std::size_t bytes = sizeof(EntryHead);
    for (std::size_t index = 0; index < body.size(); ++index)
        bytes += room_for(body.field(index)) + room_for(body.value(index));
    return bytes;
}

}  // namespace

std::vector<Entry> NodeEntries::copy() const {
    if (packed_.empty()) return open_;
    std::vector<Entry> entries;
    entries.reserve(packed_.rows());
    std::vector<std::byte> row(packed_.row_bytes());
    std::vector<FieldView> fields;
    for (std::size_t index = 0; index < packed_.rows(); ++index) {
        packed_.read(index, row.data());
        EntryHead head;
        std::memcpy(&head, row.data(), sizeof head);
        fields.resize(head.fields);
        for (const std::byte* next = &row[sizeof head]; auto& [field, value] : fields) {
            field = read_text(next);
            value = read_text(next);
        }
        entries.push_back({head.id, Body(fields), head.label});
    }
    return entries;
}

void NodeEntries::pack() const {
    std::size_t row_bytes = 0;
    for (const Entry& entry : open_) row_bytes = std::max(row_bytes, row_bytes_of(entry.body));
    if (open_.empty() || row_bytes > largest_packed_row) return open_.shrink_to_fit();
    std::vector<std::byte> rows(open_.size() * row_bytes);
    std::byte* row = rows.data();
    for (const Entry& entry : open_) {
        const EntryHead head{entry.id, entry.label, entry.body.size()};
        std::memcpy(row, &head, sizeof head);
        std::byte* next = row + sizeof head;
        for (std::size_t index = 0; index < head.fields; ++index) {
            write_text(entry.body.field(index), next);
            write_text(entry.body.value(index), next);
        }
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

#include "model/redis/values/body.h"

#include <algorithm>
#include <new>

#include "model/redis/values/hasher.h"
#include "model/redis/values/listpack.h"
#include "sim/ensure.h"
#include "sim/same_text.h"

namespace redeliver::model::redis {

// Hashes the end offsets and the bytes, which are adjacent in memory. The offsets make "ab", "c"
// hash differently from "a", "bc".
inline void Body::Content::take_hash() {
    Hasher hasher;
    hasher.add(std::string_view(reinterpret_cast<const char*>(ends()),
                                std::size_t{2} * fields * sizeof(std::uint32_t) + raw_bytes()));
    hash = hasher.value();
}

void Body::Content::destroy() const { ::operator delete(const_cast<Content*>(this)); }

Body::Content* Body::make(const FieldView* fields, std::size_t count) {
    constexpr std::size_t most_bytes = 1u << 30;  // Redis's STREAM_LISTPACK_MAX_SIZE
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < count; ++i)
        bytes += fields[i].first.size() + fields[i].second.size();
    sim::ensure(bytes <= most_bytes && count <= most_bytes / 8, "a body is smaller than 1 GiB");

    static_assert(std::is_trivially_destructible_v<Content>);
    const std::size_t size = sizeof(Content) + count * 2 * sizeof(std::uint32_t) + bytes;
    auto* content = new (::operator new(size)) Content;
    content->fields = static_cast<std::uint32_t>(count);
    char* const text = content->bytes();
    std::uint32_t* end = content->ends();
    std::uint32_t written = 0;
    const auto append = [&](std::string_view part) {
        std::copy(part.begin(), part.end(), text + written);
        *end++ = written += static_cast<std::uint32_t>(part.size());
        return static_cast<std::uint32_t>(listpack::bytes_of(part));
    };
    for (std::size_t i = 0; i < count; ++i) {
        content->fields_in_listpack += append(fields[i].first);
        content->values_in_listpack += append(fields[i].second);
    }
    content->take_hash();
    return content;
}

Body::Body(std::initializer_list<FieldView> fields)
    : content_(make(fields.begin(), fields.size())) {}

Body::Body(const std::vector<FieldView>& fields) : content_(make(fields.data(), fields.size())) {}

std::string_view Body::field(std::size_t index) const {
    sim::ensure(index < size(), "a field asked for exists");
    return content_->part(2 * index);
}

std::string_view Body::value(std::size_t index) const {
    sim::ensure(index < size(), "a value asked for exists");
    return content_->part(2 * index + 1);
}

[[gnu::flatten]] std::string_view Body::value_of(std::string_view name) const {
    for (std::size_t i = 0; i < size(); ++i)
        if (sim::same_text(content_->part(2 * i), name)) return content_->part(2 * i + 1);
    return {};
}

[[gnu::flatten]] bool Body::has_same_fields_as(const Body& other) const {
    if (content_ == other.content_) return true;
    if (size() != other.size()) return false;
    for (std::size_t i = 0; i < size(); ++i)
        if (!sim::same_text(content_->part(2 * i), other.content_->part(2 * i))) return false;
    return true;
}

bool operator==(const Body& one, const Body& other) {
    if (one.content_ == other.content_) return true;
    if (one.is_absent() || other.is_absent() || !one.has_same_fields_as(other)) return false;
    for (std::size_t i = 0; i < one.size(); ++i)
        if (one.value(i) != other.value(i)) return false;
    return true;
}

}  // namespace redeliver::model::redis

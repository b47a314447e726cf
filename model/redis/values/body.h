#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/smart_ptr/intrusive_ptr.hpp>

namespace redeliver::model::redis {

using FieldView = std::pair<std::string_view, std::string_view>;

/// The immutable field-value pairs of a stream entry. They are ordered, and duplicates and empty
/// strings are allowed. Copies share one allocation, so replies and logs copy no strings. The
/// reference count is not atomic, so never pass a Body to another thread.
///
/// A default-constructed Body is "absent". When a consumer reads its pending entries again, an
/// absent body stands for an entry that was deleted from the stream. This differs from a body
/// without fields, which XADD refuses.
class Body {
public:
    Body() = default;
    Body(std::initializer_list<FieldView> fields);
    explicit Body(const std::vector<FieldView>& fields);

    bool is_absent() const { return content_ == nullptr; }
    std::size_t size() const { return content_ ? content_->fields : 0; }
    std::string_view field(std::size_t index) const;
    std::string_view value(std::size_t index) const;

    /// Returns the value of the first field with this name, or an empty string if there is none.
    std::string_view value_of(std::string_view name) const;

    /// XXH3 of the lengths and bytes; 0 when absent. Computed once.
    std::uint64_t content_hash() const { return content_ ? content_->hash : 0; }

    /// The total length of all fields and values. Redis uses it to decide if a stream node is full.
    std::size_t raw_bytes() const { return content_ ? content_->raw_bytes() : 0; }

    /// The bytes that the values, or the field names, would take in a listpack (Redis's encoding).
    std::size_t listpack_bytes_of_values() const {
        return content_ ? content_->values_in_listpack : 0;
    }
    std::size_t listpack_bytes_of_fields() const {
        return content_ ? content_->fields_in_listpack : 0;
    }

    /// True when both have the same fields in the same order, whatever their values.
    bool has_same_fields_as(const Body& other) const;

    friend bool operator==(const Body& one, const Body& other);

private:
    /// The header of a single allocation. After it come the end offsets of the strings (`ends`:
    /// field, value, field, value …), and then their bytes.
    struct Content {
        mutable std::uint32_t owners = 0;
        std::uint32_t fields = 0;
        std::uint64_t hash = 0;
        std::uint32_t values_in_listpack = 0;
        std::uint32_t fields_in_listpack = 0;

        std::uint32_t* ends() { return reinterpret_cast<std::uint32_t*>(this + 1); }
        const std::uint32_t* ends() const {
            return reinterpret_cast<const std::uint32_t*>(this + 1);
        }
        char* bytes() { return reinterpret_cast<char*>(ends() + 2 * std::size_t{fields}); }
        const char* bytes() const {
            return reinterpret_cast<const char*>(ends() + 2 * std::size_t{fields});
        }

        std::string_view part(std::size_t index) const {
            const std::uint32_t begin = index == 0 ? 0 : ends()[index - 1];
            return {bytes() + begin, ends()[index] - begin};
        }

        std::size_t raw_bytes() const { return fields == 0 ? 0 : ends()[2 * fields - 1]; }
        void take_hash();
        [[gnu::noinline]] void destroy() const;

        friend void intrusive_ptr_add_ref(const Content* content) { ++content->owners; }
        friend void intrusive_ptr_release(const Content* content) {
            if (--content->owners == 0) content->destroy();
        }
    };

    static Content* make(const FieldView* fields, std::size_t count);

    boost::intrusive_ptr<const Content> content_;
};

}  // namespace redeliver::model::redis

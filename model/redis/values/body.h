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

/// The field-value pairs of a stream entry: ordered, duplicates and empty strings allowed,
/// immutable from birth. Copies share one allocation, so that replies and logs cost no strings.
/// The count of owners is not atomic: never let bodies cross threads.
///
/// A default-constructed Body is absent: in a reply to a history read it stands for an entry that
/// has left the stream. It differs from a body without fields, which XADD refuses.
class Body {
public:
    Body() = default;
    Body(std::initializer_list<FieldView> fields);
    explicit Body(const std::vector<FieldView>& fields);

    bool is_absent() const { return content_ == nullptr; }
    std::size_t size() const { return content_ ? content_->fields : 0; }
    std::string_view field(std::size_t index) const;
    std::string_view value(std::size_t index) const;

    /// The value of the first such field; empty when there is none.
    std::string_view value_of(std::string_view name) const;

    /// XXH3 of the lengths and bytes; 0 when absent. Computed once.
    std::uint64_t content_hash() const { return content_ ? content_->hash : 0; }

    /// Length of all fields and values together, as the server's node-size check counts it.
    std::size_t raw_bytes() const { return content_ ? content_->raw_bytes() : 0; }

    /// Bytes the values, and the fields, would take inside a listpack.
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
    /// One allocation: this header, then `ends` (field, value, field, value …), then the bytes.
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

#include "model/kafka/wire/codec.h"

#include <limits>

#include "sim/ensure.h"

namespace redeliver::model::kafka::wire {
namespace {

constexpr std::int64_t null_length = -1;
constexpr int uuid_size = 16;

/// The size in bytes of a numeric type, or 0 for any other type.
int size_of_number(Field::Type type) {
    switch (type) {
    case Field::Type::boolean:
    case Field::Type::int8: return 1;
    case Field::Type::int16: return 2;
    case Field::Type::int32: return 4;
    case Field::Type::int64: return 8;
    default: return 0;
    }
}

/// The schema rows that are nested under the first row of `fields`.
Fields members_of_first(Fields fields) {
    std::size_t end = 1;
    while (end < fields.size() && fields[end].depth > fields.front().depth) ++end;
    return fields.subspan(1, end - 1);
}

Value default_of(const Field& field) {
    if (field.shape == Field::Shape::single && size_of_number(field.type) > 0)
        return Value(field.fallback);
    return field.fallback == null_length ? Value::null() : Value();
}

class MessageReader {
public:
    MessageReader(ByteReader& in, const Layout& layout) : in_(in), layout_(layout) {}

    Value structure(Fields fields) {
        Value result;
        while (!fields.empty()) {
            const Field& field = fields.front();
            const Fields members = members_of_first(fields);
            count_value();
            if (!field.versions.contains(layout_.version))
                result.set(field.name, default_of(field));
            else if (field.shape == Field::Shape::array)
                result.set(field.name, array(field, members));
            else
                result.set(field.name, element(field, members));
            fields = fields.subspan(1 + members.size());
        }
        if (layout_.is_flexible) skip_tagged_fields(in_);
        return result;
    }

private:
    void count_value() {
        if (++values_ > max_values_in_message) throw Malformed("it has more than a million fields");
    }

    std::int64_t length(int size) {
        if (!layout_.is_flexible) return in_.integer(size);
        return static_cast<std::int64_t>(in_.unsigned_varint() - 1);
    }

    Value null_for(const Field& field) const {
        if (!field.nullable.contains(layout_.version))
            throw Malformed(std::string(field.name) + " is null");
        return Value::null();
    }

    Value array(const Field& field, Fields members) {
        const std::int64_t count = length(4);
        if (count < 0) return null_for(field);
        Value result;
        for (std::int64_t index = 0; index < count; ++index) {
            count_value();
            result.append(element(field, members));
        }
        return result;
    }

    Value element(const Field& field, Fields members) {
        if (const int size = size_of_number(field.type); size > 0) return Value(in_.integer(size));
        if (field.type == Field::Type::uuid) return Value(in_.take(uuid_size));
        if (field.type == Field::Type::structure) {
            const bool has_marker =
                field.shape == Field::Shape::single && field.nullable.contains(layout_.version);
            return has_marker && in_.integer(1) < 0 ? Value::null() : structure(members);
        }
        const bool is_string = field.type == Field::Type::string;
        const std::int64_t size = length(is_string ? 2 : 4);
        if (size < 0) return null_for(field);
        if (is_string && size > std::numeric_limits<std::int16_t>::max())
            throw Malformed(std::string(field.name) + " has more than 32767 bytes");
        return Value(in_.take(size));
    }

    ByteReader& in_;
    Layout layout_;
    std::size_t values_ = 0;
};

class MessageWriter {
public:
    MessageWriter(std::string& out, const Layout& layout) : out_(out), layout_(layout) {}

    void structure(const Value& value, Fields fields) {
        std::size_t known = 0;
        while (!fields.empty()) {
            const Field& field = fields.front();
            const Fields members = members_of_first(fields);
            const Value* const given = value.find(field.name);
            if (given != nullptr) ++known;
            if (field.versions.contains(layout_.version)) {
                const Value fallback = default_of(field);
                member(given != nullptr ? *given : fallback, field, members);
            }
            fields = fields.subspan(1 + members.size());
        }
        sim::ensure(known == value.items().size(), "a field that is set is in the message's table");
        if (layout_.is_flexible) put_unsigned_varint(out_, 0);
    }

private:
    bool writes_null(const Value& value, const Field& field) const {
        return value.is_null() && field.nullable.contains(layout_.version);
    }

    void length(std::int64_t length, int size) {
        if (layout_.is_flexible)
            put_unsigned_varint(out_, static_cast<std::uint64_t>(length + 1));
        else
            put_integer(out_, length, size);
    }

    void member(const Value& value, const Field& field, Fields members) {
        if (field.shape == Field::Shape::single) return element(value, field, members);
        length(writes_null(value, field) ? null_length : std::ssize(value.items()), 4);
        for (const Value& item : value.items()) element(item, field, members);
    }

    void element(const Value& value, const Field& field, Fields members) {
        if (const int size = size_of_number(field.type); size > 0) {
            put_integer(out_, value.number(), size);
        } else if (field.type == Field::Type::uuid) {
            out_ += value.text().empty() ? std::string(uuid_size, '\0') : value.text();
        } else if (field.type == Field::Type::structure) {
            if (writes_null(value, field)) return put_integer(out_, null_length, 1);
            if (field.shape == Field::Shape::single && field.nullable.contains(layout_.version))
                put_integer(out_, 1, 1);
            structure(value, members);
        } else {
            length(writes_null(value, field) ? null_length : std::ssize(value.text()),
                   field.type == Field::Type::string ? 2 : 4);
            out_ += value.text();
        }
    }

    std::string& out_;
    Layout layout_;
};

}  // namespace

Layout request_layout(const Api& api, std::int16_t version) {
    return {api.request, version, api.flexible.contains(version)};
}

Layout response_layout(const Api& api, std::int16_t version) {
    return {api.response, version, api.flexible.contains(version)};
}

Value read_message(ByteReader& in, const Layout& layout) {
    return MessageReader(in, layout).structure(layout.fields);
}

void write_message(std::string& out, const Value& message, const Layout& layout) {
    MessageWriter(out, layout).structure(message, layout.fields);
}

void skip_tagged_fields(ByteReader& in) {
    for (std::uint64_t left = in.unsigned_varint(); left > 0; --left) {
        in.unsigned_varint();
        in.take(static_cast<std::int64_t>(in.unsigned_varint()));
    }
}

}  // namespace redeliver::model::kafka::wire

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kafka/core/types.h"

namespace redeliver::model::kafka::wire {

/// A message or a part of one: a number, a text (also bytes and UUIDs), an array, a structure, or
/// null. The names of members are Kafka's, and must be string literals.
class Value {
public:
    /// An empty structure, array or text.
    Value();
    explicit Value(std::int64_t number);
    explicit Value(std::string_view text);
    static Value null();

    // Not inline, so that they are not compiled again at every use in a handler.
    Value(const Value& other);
    Value(Value&& other) noexcept;
    Value& operator=(const Value& other);
    Value& operator=(Value&& other) noexcept;
    ~Value();

    bool is_null() const { return is_null_; }
    std::int64_t number() const { return number_; }
    std::int32_t int32() const { return static_cast<std::int32_t>(number_); }
    bool is_true() const { return number_ != 0; }
    /// The text, or an empty string if the value is null.
    const std::string& text() const { return text_; }
    std::optional<std::string> nullable_text() const;
    /// The elements of an array, or the members of a structure. Empty for null.
    const std::vector<Value>& items() const { return items_; }
    /// This value's name, if it is a member of a structure.
    std::string_view name() const { return name_; }

    const Value* find(std::string_view name) const;
    /// Returns a member, which must exist. A parsed message has the members of all versions.
    const Value& operator[](std::string_view name) const;

    /// These set a member, and return the structure itself so that calls can be chained.
    Value& set(std::string_view name, Value value);
    Value& set(std::string_view name, std::int64_t number);
    Value& set(std::string_view name, std::string_view text);
    Value& set(std::string_view name, Error error);
    Value& set_nullable(std::string_view name, const std::optional<std::string>& text);

    /// Appends to this array, and returns the new element. The reference is valid until the next
    /// append.
    Value& append(Value element);
    /// Appends to the array member `name`, which is created if it is missing.
    Value& add(std::string_view name, Value element);
    Value& add(std::string_view name);

private:
    Value& member(std::string_view name);

    std::string_view name_;
    bool is_null_ = false;
    std::int64_t number_ = 0;
    std::string text_;
    std::vector<Value> items_;
};

}  // namespace redeliver::model::kafka::wire

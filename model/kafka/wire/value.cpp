#include "model/kafka/wire/value.h"

#include <utility>

#include "sim/ensure.h"

namespace redeliver::model::kafka::wire {

Value::Value() = default;
Value::Value(std::int64_t number) : number_(number) {}
Value::Value(std::string_view text) : text_(text) {}
Value::Value(const Value& other) = default;
Value::Value(Value&& other) noexcept = default;
Value& Value::operator=(const Value& other) = default;
Value& Value::operator=(Value&& other) noexcept = default;
Value::~Value() = default;

Value Value::null() {
    Value value;
    value.is_null_ = true;
    return value;
}

std::optional<std::string> Value::nullable_text() const {
    if (is_null_) return std::nullopt;
    return text_;
}

const Value* Value::find(std::string_view name) const {
    for (const Value& item : items_)
        if (item.name_ == name) return &item;
    return nullptr;
}

const Value& Value::operator[](std::string_view name) const {
    const Value* const found = find(name);
    sim::ensure(found != nullptr, "a field that is read is in the message's table");
    return *found;
}

Value& Value::member(std::string_view name) {
    for (Value& item : items_)
        if (item.name_ == name) return item;
    Value& added = items_.emplace_back();
    added.name_ = name;
    return added;
}

Value& Value::set(std::string_view name, Value value) {
    value.name_ = name;
    member(name) = std::move(value);
    return *this;
}

Value& Value::set(std::string_view name, std::int64_t number) { return set(name, Value(number)); }

Value& Value::set(std::string_view name, std::string_view text) { return set(name, Value(text)); }

Value& Value::set(std::string_view name, Error error) {
    return set(name, static_cast<std::int64_t>(error));
}

Value& Value::set_nullable(std::string_view name, const std::optional<std::string>& text) {
    return set(name, text ? Value(*text) : null());
}

Value& Value::append(Value element) { return items_.emplace_back(std::move(element)); }

Value& Value::add(std::string_view name, Value element) {
    return member(name).append(std::move(element));
}

Value& Value::add(std::string_view name) { return add(name, Value()); }

}  // namespace redeliver::model::kafka::wire

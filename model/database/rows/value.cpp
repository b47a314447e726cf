#include "model/database/rows/value.h"

#include <fmt/format.h>

namespace redeliver::model::database {

bool Value::has_text_of(const Value& other) const noexcept {
    return other.is_text() && raw_text() == other.raw_text();
}

void Value::set_large(std::string_view text) {
    sim::ensure(std::in_range<std::uint32_t>(text.size()), "a text is shorter than 4 GiB");
    const Large made{.bytes = new char[text.size()],
                     .size = static_cast<std::uint32_t>(text.size())};
    std::memcpy(made.bytes, text.data(), text.size());
    std::memcpy(storage_.bytes, &made, sizeof made);
    storage_.form = Form::large;
}

void Value::clone_large() {
    const Large theirs = large();
    storage_ = {};  // Should the allocation throw, their bytes are not ours to free.
    set_large({theirs.bytes, theirs.size});
}

void Value::assign_large(const Value& other) { *this = Value(other); }

Truth less_than(const Value& left, const Value& right) {
    if (left.is_null() || right.is_null()) return Truth::unknown;
    return in_sort_order(left, right) < 0 ? Truth::yes : Truth::no;
}

std::strong_ordering in_sort_order(const Value& left, const Value& right) {
    if (left.is_null() || right.is_null()) return left.is_null() <=> right.is_null();
    sim::ensure(left.kind() == right.kind(), "values of one type are compared");
    if (left.is_integer()) return left.integer() <=> right.integer();
    return left.text() <=> right.text();
}

std::string describe(const Value& value) {
    if (value.is_null()) return "null";
    if (value.is_integer()) return fmt::format("{}", value.integer());
    std::string described = "'";
    for (const char byte : value.text()) {
        const auto number = static_cast<unsigned char>(byte);
        if (byte == '\'' || byte == '\\' || number < 0x20 || number >= 0x7f)
            described += fmt::format("\\x{:02x}", number);
        else
            described += byte;
    }
    return described + "'";
}

}  // namespace redeliver::model::database

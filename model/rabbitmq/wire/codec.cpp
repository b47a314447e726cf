#include "model/rabbitmq/wire/codec.h"

#include <algorithm>

#include "model/rabbitmq/core/types.h"
#include "sim/byte_order.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

constexpr int max_depth = 32;

/// Returns the size in bytes of a field of this type, or nullopt if the type has a length prefix.
std::optional<std::size_t> width_of(char type) {
    const auto is_any = [&](std::string_view types) { return types.contains(type); };
    if (is_any("SxAF")) return {};
    if (is_any("V")) return 0;
    if (is_any("tbB")) return 1;
    if (is_any("su")) return 2;
    if (is_any("Iif")) return 4;
    if (is_any("D")) return 5;
    if (is_any("lLdT")) return 8;
    throw Refusal(Code::frame_error, "a field has the unknown type " + quote({&type, 1}));
}

void write_value(Writer& out, const Field& field) {
    out.bytes += field.type;
    if (width_of(field.type))
        out.bytes += field.bytes;
    else
        out.long_text(field.bytes);
}

}  // namespace

std::optional<std::int64_t> Field::integer() const {
    if (!std::string_view("bBsuIilL").contains(type)) return {};
    const std::uint64_t raw = Reader(bytes).number(bytes.size());
    if (type == 'B' || type == 'u' || type == 'i') return static_cast<std::int64_t>(raw);
    const std::size_t unused_bits = 64 - 8 * bytes.size();
    return static_cast<std::int64_t>(raw << unused_bits) >> unused_bits;
}

std::string Field::text() const {
    if (const auto number = integer()) return std::to_string(*number);
    if (type == 'S' || type == 'x') return bytes;
    if (type == 't') return bytes[0] == 0 ? "false" : "true";
    if (type != 'F' && type != 'A') return "-";
    std::string inside;
    for (const Field& field : Reader(bytes).fields(type)) {
        if (!inside.empty()) inside += ", ";
        if (type == 'F') inside += field.name + "=";
        inside += field.text();
    }
    return type == 'F' ? "{" + inside + "}" : "[" + inside + "]";
}

Field text_field(std::string name, std::string text) {
    return {std::move(name), 'S', std::move(text)};
}

Field number_field(std::string name, std::int64_t number, char type) {
    return {std::move(name), type, Writer().number(static_cast<std::uint64_t>(number), 8).bytes};
}

Field flag_field(std::string name, bool flag) {
    return {std::move(name), 't', std::string(1, flag ? '\1' : '\0')};
}

Field table_field(std::string name, const FieldTable& table) {
    Writer out;
    for (const Field& field : table) write_value(out.short_text(field.name), field);
    return {std::move(name), 'F', std::move(out.bytes)};
}

Field array_field(std::string name, const std::vector<Field>& elements) {
    Writer out;
    for (const Field& element : elements) write_value(out, element);
    return {std::move(name), 'A', std::move(out.bytes)};
}

const Field* find_field(const FieldTable& table, std::string_view name) {
    const auto found = std::ranges::find(table, name, &Field::name);
    return found == table.end() ? nullptr : &*found;
}

std::string_view Reader::take(std::size_t count) {
    if (count > rest_.size()) throw Refusal(Code::frame_error, "a frame ends inside a field");
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return taken;
}

std::uint64_t Reader::number(std::size_t width) { return sim::big_endian(take(width)); }

FieldTable Reader::fields(char container, int depth) {
    if (depth >= max_depth)
        throw Refusal(Code::frame_error,
                      "tables are nested more than " + std::to_string(max_depth) + " deep");
    FieldTable table;
    while (!is_at_end()) {
        Field& field = table.emplace_back(Field{container == 'F' ? short_text() : ""});
        field.type = take(1).front();
        const auto width = width_of(field.type);
        field.bytes = take(width ? *width : number(4));
        if (field.type == 'F' || field.type == 'A')
            Reader(field.bytes).fields(field.type, depth + 1);
    }
    return table;
}

Writer& Writer::number(std::uint64_t value, std::size_t width) {
    while (width-- > 0) bytes += static_cast<char>(value >> (8 * width));
    return *this;
}

Writer& Writer::short_text(std::string_view text) {
    text = text.substr(0, 255);
    number(text.size(), 1).bytes += text;
    return *this;
}

Writer& Writer::long_text(std::string_view text) {
    number(text.size(), 4).bytes += text;
    return *this;
}

Writer& Writer::table(const FieldTable& table) { return long_text(table_field("", table).bytes); }

std::string printable(std::string_view text) {
    std::string out;
    for (const char letter : text) out += letter >= ' ' && letter <= '~' ? letter : '?';
    return out;
}

std::string quote(std::string_view text) {
    constexpr std::size_t longest = 80;
    return "'" + printable(text.substr(0, longest)) + (text.size() > longest ? "...'" : "'");
}

}  // namespace redeliver::model::rabbitmq::wire

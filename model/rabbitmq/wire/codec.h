#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Encodes and decodes AMQP's numbers, strings and field tables. Field types are identified by the
/// letters that RabbitMQ uses.
namespace redeliver::model::rabbitmq::wire {

/// One entry of a field table. The value stays encoded, so that a header reaches its consumer
/// exactly as it was published.
struct Field {
    std::string name;
    char type = 'V';
    /// The encoded value, without the length prefix of a string, an array or a table.
    std::string bytes = {};

    std::optional<std::int64_t> integer() const;
    /// The value as readable text, for display and for finding the key of a test message, such as
    /// `o-1`.
    std::string text() const;
};
using FieldTable = std::vector<Field>;

Field text_field(std::string name, std::string text);
/// `type` is `l` for a number and `T` for a timestamp.
Field number_field(std::string name, std::int64_t number, char type = 'l');
Field flag_field(std::string name, bool flag);
Field table_field(std::string name, const FieldTable& table);
/// The names of the elements are ignored.
Field array_field(std::string name, const std::vector<Field>& elements);
const Field* find_field(const FieldTable& table, std::string_view name);

/// Reads AMQP values from bytes. Throws a Refusal if the bytes are malformed.
class Reader {
public:
    explicit Reader(std::string_view bytes) : rest_(bytes) {}

    bool is_at_end() const { return rest_.empty(); }
    std::string_view take(std::size_t count);
    std::uint64_t number(std::size_t width);
    std::string short_text() { return std::string(take(number(1))); }
    std::string long_text() { return std::string(take(number(4))); }
    FieldTable table() { return Reader(take(number(4))).fields('F'); }
    /// Parses all remaining bytes as the contents of a table (`F`) or of an array (`A`).
    FieldTable fields(char container, int depth = 0);

private:
    std::string_view rest_;
};

struct Writer {
    Writer& number(std::uint64_t value, std::size_t width);
    /// Cuts the text to 255 bytes.
    Writer& short_text(std::string_view text);
    Writer& long_text(std::string_view text);
    Writer& table(const FieldTable& table);

    std::string bytes = {};
};

/// Quotes a client's text for a one-line message. The text is shortened and made printable.
std::string quote(std::string_view text);
std::string printable(std::string_view text);

}  // namespace redeliver::model::rabbitmq::wire

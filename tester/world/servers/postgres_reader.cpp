#include "tester/world/servers/postgres_reader.h"

#include <cctype>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/byte_order.h"
#include "tester/evidence/messages/statements.h"

namespace redeliver::tester {
namespace {

constexpr std::uint32_t cancel_code = 80877102;
constexpr std::uint32_t tls_code = 80877103;
constexpr std::uint32_t gss_code = 80877104;
constexpr std::uint32_t max_startup_bytes = 10'000;

/// The parts of a message: numbers with the greatest byte first, and texts that end in a zero. What
/// is missing is zero or empty.
class MessageParts {
public:
    explicit MessageParts(std::string_view bytes) : rest_(bytes) {}

    bool is_at_end() const { return rest_.empty(); }
    std::uint64_t number(std::size_t size) { return sim::big_endian(bytes(size)); }
    std::string text() {
        std::string text(rest_.substr(0, rest_.find('\0')));
        rest_.remove_prefix(std::min(text.size() + 1, rest_.size()));
        return text;
    }
    std::string_view bytes(std::size_t size) {
        const std::string_view taken = rest_.substr(0, size);
        rest_.remove_prefix(taken.size());
        return taken;
    }

private:
    std::string_view rest_;
};

/// A value in binary form is one of text, or a number: then it is shown in digits too.
std::string shown(std::string_view value, bool is_binary) {
    std::string text(value);
    if (!is_binary || (value.size() != 2 && value.size() != 4 && value.size() != 8)) return text;
    const std::uint64_t number = MessageParts(value).number(value.size());
    return fmt::format("{} {}", text, number);
}

/// `$1` is the place of a value, and no message that is called 1.
std::string without_places(const std::string& sql) {
    std::string plain;
    for (std::size_t i = 0; i < sql.size(); ++i) {
        plain += sql[i];
        if (sql[i] != '$') continue;
        while (i + 1 < sql.size() && std::isdigit(static_cast<unsigned char>(sql[i + 1])) != 0) ++i;
    }
    return plain;
}

struct StatementFacts {
    std::string name;
    model::Access access;
    bool locks_rows;
};

/// A poll sends the same long statement thousands of times. The result is valid until the next
/// call.
const StatementFacts& facts_of(const std::string& sql) {
    constexpr std::size_t most_bytes = 1U << 20U;
    thread_local std::unordered_map<std::string, StatementFacts> known;
    thread_local std::size_t bytes = 0;
    if (const auto found = known.find(sql); found != known.end()) return found->second;
    if (bytes > most_bytes) {
        known.clear();
        bytes = 0;
    }
    bytes += sql.size();
    return known[sql] = {statement_name(sql), statement_access(sql), locks_rows(sql)};
}

}  // namespace

void PostgresReader::feed(std::string_view bytes) {
    buffer_ += bytes;
    // The start-up messages have no type byte.
    while (!has_begun_ && buffer_.size() >= 8) {
        MessageParts parts(buffer_);
        const auto size = static_cast<std::uint32_t>(parts.number(4));
        const auto code = static_cast<std::uint32_t>(parts.number(4));
        const std::uint32_t version = code >> 16U;
        const bool is_known =
            version == 3 || code == cancel_code || code == tls_code || code == gss_code;
        if (!is_known || size < 8 || size > max_startup_bytes)
            throw model::ProtocolViolation(
                buffer_.starts_with("\x16\x03")
                    ? "connects to PostgreSQL with TLS: add --tls"
                    : "sent the database's port something that is not the PostgreSQL protocol");
        if (buffer_.size() < size) return;
        begin(code, std::string_view(buffer_).substr(0, size));
        buffer_.erase(0, size);
    }
}

void PostgresReader::begin(std::uint32_t code, std::string_view message) {
    if (code == tls_code || code == gss_code) {
        wants_encryption_ = true;
        has_asked_for_encryption_ = has_asked_for_encryption_ || code == tls_code;
        return;
    }
    greeting_ += message;
    has_begun_ = true;
    batch_.start_up = message.substr(8);
    for (MessageParts parts(batch_.start_up); !parts.is_at_end();) {
        const std::string name = parts.text();
        std::string value = parts.text();
        if (name == "database" || (name == "user" && database_.empty()))
            database_ = std::move(value);
    }
}

std::optional<PostgresReader::Batch> PostgresReader::next() {
    std::string_view rest = buffer_;
    // Some clients send a Flush right before the Sync. Both end the same request.
    const auto wants_more = [&] {
        return !is_whole_ || (last_kind_ == 'H' && rest.starts_with('S'));
    };
    while (has_begun_ && wants_more() && rest.size() >= 5) {
        const std::uint64_t size = MessageParts(rest.substr(1)).number(4) + 1;
        if (size < 5 || size > model::max_input_bytes)
            throw model::ProtocolViolation(
                fmt::format("sent PostgreSQL a message of {} bytes: the limit is {} MiB", size,
                            model::max_input_bytes >> 20U));
        if (rest.size() < size) break;
        take(rest.front(), rest.substr(0, size));
        rest.remove_prefix(size);
    }
    buffer_.erase(0, buffer_.size() - rest.size());
    if (!is_whole_) return {};
    return finish();
}

void PostgresReader::take(char kind, std::string_view message) {
    MessageParts parts(message.substr(5));
    if (kind == 'p' || kind == 'X') {
        greeting_ += message;
        return;
    }
    batch_.bytes += message;
    batch_.has_sync |= kind == 'S';
    last_kind_ = kind;
    switch (kind) {
    case 'Q': execute({.sql = parts.text(), .values = {}}); break;
    case 'P': {
        const std::string name = parts.text();
        statements_[name] = parts.text();
        break;
    }
    case 'B': bind(message.substr(5)); break;
    case 'E': execute(portals_[parts.text()]); break;
    // The fast path, by which drivers write large objects.
    case 'F': execute({.sql = "FUNCTION", .values = {}}); break;
    case 'd': copied_rows_ += message.substr(5); break;
    default: break;
    }
    if (kind == 'Q' || kind == 'E') copies_by_query_ = kind == 'Q';
    const bool ends_copy = (kind == 'c' || kind == 'f') && copies_by_query_;
    is_whole_ = kind == 'Q' || kind == 'S' || kind == 'H' || kind == 'F' || ends_copy;
}

void PostgresReader::bind(std::string_view body) {
    MessageParts parts(body);
    const std::string portal = parts.text();
    Bound bound{.sql = statements_[parts.text()], .values = {}};
    // A malformed message may announce more than it holds. What is missing must not take memory.
    std::vector<bool> are_binary;
    for (std::uint64_t left = parts.number(2); left > 0 && !parts.is_at_end(); --left)
        are_binary.push_back(parts.number(2) == 1);
    const std::uint64_t values = parts.number(2);
    for (std::uint64_t i = 0; i < values && !parts.is_at_end(); ++i) {
        const auto size = static_cast<std::uint32_t>(parts.number(4));
        constexpr std::size_t name_size = 64;
        const std::string_view value = parts.bytes(size == UINT32_MAX ? 0 : size);
        bound.names.emplace_back(value.substr(0, name_size));
        if (size == UINT32_MAX) continue;  // Is null.
        // One form stands for all.
        const bool is_binary =
            !are_binary.empty() && are_binary[std::min<std::size_t>(i, are_binary.size() - 1)];
        bound.values.push_back(shown(value, is_binary));
    }
    portals_[portal] = std::move(bound);
}

void PostgresReader::execute(const Bound& bound) {
    std::vector<std::string>& texts = batch_.request.texts;
    // A batch repeats one statement many times.
    if (executed_.empty() || executed_.back() != bound.sql) {
        executed_.push_back(bound.sql);
        texts.push_back(without_places(bound.sql));
    }
    batch_.channels.add(bound.sql, bound.names);
    last_statement_ = bound.sql;
    texts.insert(texts.end(), bound.values.begin(), bound.values.end());
    constexpr std::size_t most_shown = 200;
    if (values_.size() < most_shown)
        values_.insert(values_.end(), bound.values.begin(), bound.values.end());
}

PostgresReader::Batch PostgresReader::finish() {
    model::Request& request = batch_.request;
    if (!copied_rows_.empty()) {
        executed_.push_back(last_statement_);
        request.texts.push_back(std::exchange(copied_rows_, {}));
    }
    const std::string sql = fmt::format("{}", fmt::join(executed_, "\n;"));
    const StatementFacts& facts = facts_of(sql);
    request.name = facts.name;
    request.access = facts.access;
    request.locks_rows = facts.locks_rows;
    request.line = model::line_of_words(executed_);
    if (!values_.empty()) request.line += " with " + model::line_of_words(values_);
    values_.clear();
    request.shape = std::exchange(executed_, {});
    request.shape.insert(request.shape.begin(), request.name);
    is_whole_ = false;
    batch_.database = database_;
    return std::exchange(batch_, {});
}

std::string PostgresReader::take_greeting() { return std::exchange(greeting_, {}); }

bool PostgresReader::wants_encryption() { return std::exchange(wants_encryption_, false); }

}  // namespace redeliver::tester

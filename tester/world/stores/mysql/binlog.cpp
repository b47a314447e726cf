#include "tester/world/stores/mysql/binlog.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <utility>

#include "tester/world/stores/mysql/binlog_values.h"

namespace redeliver::tester::binlog {
namespace {

constexpr std::size_t magic_size = 4;
constexpr std::size_t event_head_size = 19;

/// MariaDB writes the first version of the row events, and MySQL the second.
enum class EventType : std::uint8_t {
    query = 2,
    rotate = 4,
    execute_load = 18,
    table_map = 19,
    write_v1 = 23,
    update_v1 = 24,
    delete_v1 = 25,
    incident = 26,
    write_v2 = 30,
    update_v2 = 31,
    delete_v2 = 32,
    partial_update = 39,
    compressed_transaction = 40,
    first_compressed = 165,
    last_compressed = 171
};

bool has_bit(std::string_view bitmap, std::size_t bit) {
    return (static_cast<unsigned char>(bitmap.at(bit / 8)) >> bit % 8 & 1) != 0;
}

std::string read_name(ByteCursor& body) {
    std::string name(body.take(body.little(1)));
    body.take(1);
    return name;
}

/// Hidden columns, which some indexes need, follow those of the definition.
std::string read_image(ByteCursor& rows, std::string_view present,
                       const std::vector<ColumnFormat>& formats, const MysqlTable& definition) {
    static const MysqlColumn hidden = {.is_generated = true};
    std::size_t count = 0;
    for (std::size_t i = 0; i < formats.size(); ++i) count += has_bit(present, i) ? 1U : 0U;
    const std::string_view nulls = rows.take((count + 7) / 8);
    Cells cells(definition.columns.size());
    for (std::size_t i = 0, position = 0; i < formats.size(); ++i) {
        const MysqlColumn& column = i < cells.size() ? definition.columns[i] : hidden;
        if (!has_bit(present, i)) {
            if (!column.is_left_out()) throw std::invalid_argument("a partial row image");
        } else if (!has_bit(nulls, position++)) {
            std::string value = read_value(rows, formats[i], column);
            if (!column.is_left_out()) cells[i] = std::move(value);
        }
    }
    return encode_cells(cells);
}

}  // namespace

std::optional<std::vector<RowChange>> RowsEvent::decode(const MysqlTable& definition) const try {
    ByteCursor map{formats};
    ByteCursor types{map.take(map.packed())};
    ByteCursor metadata{map.take(map.packed())};
    std::vector<ColumnFormat> columns;
    while (!types.rest.empty()) columns.push_back(read_format(types.little(1), metadata));
    if (columns.size() < definition.columns.size()) return {};

    ByteCursor body{rows};
    const std::size_t bitmap_size = (body.packed() + 7) / 8;
    const std::string_view in_before = body.take(has_before ? bitmap_size : 0);
    const std::string_view in_after = body.take(has_after ? bitmap_size : 0);
    std::vector<RowChange> changes;
    do {
        const std::size_t left = body.rest.size();
        RowChange& change = changes.emplace_back(RowChange{table});
        if (has_before) change.before = read_image(body, in_before, columns, definition);
        if (has_after) change.after = read_image(body, in_after, columns, definition);
        if (body.rest.size() == left) return {};
    } while (!body.rest.empty());
    return changes;
} catch (const std::logic_error&) {
    return {};
}

Reader::Reader(std::string index) : index_(std::move(index)) { skip_to_end(); }

void Reader::open(const std::string& name) {
    path_ = std::filesystem::path(index_).replace_filename(std::filesystem::path(name).filename());
    file_ = Descriptor(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    offset_ = magic_size;
}

void Reader::skip_to_end() {
    std::ifstream index(index_);
    for (std::string line; std::getline(index, line);) open(line);
    if (!file_.is_open())
        throw NotTestable("--mysql: cannot read the binary log of the private server: " +
                          system_error_text());
    offset_ = static_cast<std::size_t>(::lseek(file_.get(), 0, SEEK_END));
}

std::string Reader::next_event() {
    const auto bytes = [&](std::size_t size) {
        std::string text(size, '\0');
        if (::pread(file_.get(), text.data(), size, static_cast<::off_t>(offset_)) !=
            std::ssize(text))
            text.clear();
        return text;
    };
    const std::string head = bytes(event_head_size);
    if (head.empty()) return {};
    const std::size_t size = ByteCursor{std::string_view(head).substr(9)}.little(4);
    if (size < event_head_size)
        throw std::invalid_argument("an event that is shorter than its head");
    if (std::cmp_greater(offset_ + size, ::lseek(file_.get(), 0, SEEK_END))) return {};
    std::string event = bytes(size);
    offset_ += event.size();
    return event;
}

void Reader::add_event(std::string_view event, Events& events) {
    using enum EventType;
    const auto type = static_cast<EventType>(event.at(4));
    ByteCursor body{event.substr(event_head_size)};
    if (type == rotate) {
        const std::filesystem::path last = path_;
        open(std::string(body.rest.substr(8)));
        if (std::error_code error; std::filesystem::equivalent(last, path_, error))
            throw std::invalid_argument("a file that continues in itself");
    } else if (type == query) {
        // The thread, the duration and the error code lie around the sizes of what precedes the
        // text.
        body.take(8);
        const std::size_t database_size = body.little(1);
        body.take(2);
        body.take(body.little(2) + database_size + 1);
        events.statements.emplace_back(body.rest);
    } else if (type == table_map) {
        RowsEvent& map = tables_[body.little(6)];
        body.take(2);
        map.table = {read_name(body), read_name(body)};
        map.formats = body.rest;
    } else if ((type >= write_v1 && type <= delete_v1) || (type >= write_v2 && type <= delete_v2)) {
        constexpr std::uint64_t no_foreign_key_checks = 2;
        RowsEvent rows = tables_.at(body.little(6));
        rows.checks_foreign_keys = (body.little(2) & no_foreign_key_checks) == 0;
        if (type >= write_v2) body.take(body.little(2) - 2);
        rows.has_before = type != write_v1 && type != write_v2;
        rows.has_after = type != delete_v1 && type != delete_v2;
        rows.rows = body.rest;
        events.rows.push_back(std::move(rows));
    } else if (type == execute_load || type == incident || type == partial_update ||
               type == compressed_transaction ||
               (type >= first_compressed && type <= last_compressed)) {
        events.has_gap = true;
    }
}

Events Reader::read() {
    Events events;
    bool is_damaged = false;
    try {
        for (std::string event = next_event(); !event.empty(); event = next_event())
            add_event(event, events);
    } catch (const std::logic_error&) {
        is_damaged = true;
    }
    // A client may have reset or purged the log.
    if (struct ::stat status{};
        is_damaged || ::fstat(file_.get(), &status) != 0 || status.st_nlink == 0) {
        skip_to_end();
        events.has_gap = true;
    }
    return events;
}

}  // namespace redeliver::tester::binlog

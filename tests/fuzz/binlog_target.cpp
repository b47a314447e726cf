// The input is what a MySQL server appends to its binary log.

#include <filesystem>
#include <fstream>

#include "tester/world/process/private_folder.h"
#include "tester/world/stores/mysql/binlog.h"
#include "tests/fuzz/target.h"

namespace redeliver::fuzz {
namespace {

/// A table with as many columns as the event's table map says, or with none.
tester::MysqlTable table_for(const tester::binlog::RowsEvent& event) {
    tester::MysqlTable table;
    const bool is_odd = event.table.name.size() % 2 == 1;
    table.columns.resize(
        event.formats.empty() ? 0 : static_cast<unsigned char>(event.formats.front()),
        {.full_type = is_odd ? "int" : "int unsigned", .is_generated = event.table.name == "g"});
    return table;
}

bool fuzz_binlog(std::string_view input) {
    static const tester::PrivateFolder folder;
    static const std::string index = folder.write("index", "binlog.000001\n");
    // Some file systems write a truncated file to the disk at once, which is slow.
    std::filesystem::remove(folder / "binlog.000001");
    std::ofstream log(folder / "binlog.000001", std::ios::binary);
    log << "\376bin" << std::flush;
    tester::binlog::Reader reader(index);
    bool has_rows = false;
    // The reader may find an event that is only half written.
    for (const std::string_view part :
         {input.substr(0, input.size() / 2), input.substr(input.size() / 2)}) {
        log << part << std::flush;
        for (const tester::binlog::RowsEvent& event : reader.read().rows) {
            const tester::MysqlTable table = table_for(event);
            for (const tester::RowChange& change :
                 event.decode(table).value_or(std::vector<tester::RowChange>())) {
                has_rows = true;
                for (const auto& row : {change.before, change.after})
                    require(!row || tester::decode_cells(*row).size() == table.columns.size(),
                            "a row has a cell for each column");
            }
        }
    }
    return has_rows;
}

}  // namespace

Target binlog_target() { return {"binlog", Input::binary, fuzz_binlog}; }

}  // namespace redeliver::fuzz

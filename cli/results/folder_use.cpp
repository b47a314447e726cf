#include "cli/results/folder_use.h"

#include <algorithm>

#include "cli/results/shard_folder.h"
#include "tester/trial/flows/survey.h"

namespace redeliver::cli {

FolderUse folder_use(const std::string& command, const std::optional<std::string>& folder,
                     const std::optional<tester::Shard>& shard) {
    using Marks = FolderUse::Marks;
    struct Row {
        std::string_view command;
        std::vector<std::string_view> files;
        Marks marks;
    };
    const std::vector<std::string_view> of_test = {"junit.xml", "report.html", "summary.md",
                                                   "annotations.txt"};
    std::vector<std::string_view> of_run = of_test;
    of_run.emplace_back("report.json");
    const std::vector<Row> rows = {
        {"run", of_run, Marks::all},
        {"explore", {"junit.xml", "report.html", "report.json"}, Marks::all},
        {"test", of_test, Marks::all},
        {"merge", of_run, Marks::existing},
        {"report", of_test, Marks::existing},
        {"bench", {"report.html", "report.json"}, Marks::existing},
        {"review", of_test, Marks::none},
        {"sweep", {"sweep.csv", "sweep.json", "sweep.svg", "lag.csv", "lag.svg"}, Marks::none},
        {"course", {"index.html", "course.js", "course.css"}, Marks::none}};
    const auto row = std::ranges::find(rows, command, &Row::command);
    if (row == rows.end() || folder.value_or("").empty()) return {};
    FolderUse use{.command = command,
                  .folder = *folder,
                  .files = row->files,
                  .marks = row->marks,
                  .is_optional = (command == "test" && !shard) || command == "review"};
    if (!shard) return use;
    if (command == "run" || command == "explore") use.journal = shard;
    if (command == "test" || command == "review") use.folder = shard_folder(*folder, *shard);
    if (command == "test")
        use.files.insert(use.files.end(), {shard_file_name, tester::survey_file_name,
                                           shard_texts_name, shard_sources_name});
    return use;
}

}  // namespace redeliver::cli

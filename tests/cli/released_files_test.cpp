// Each file in tests/released opens whole: all that it says is also in the file that is written
// from it today.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "explore/course/lesson.h"
#include "reports/trace/trace.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/units.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/messages/placeholders.h"
#include "tester/setup/accept/accept_migration.h"
#include "tester/setup/accept/step_pattern.h"
#include "tester/setup/case.h"
#include "tester/setup/option_table.h"
#include "tester/setup/worker_file.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace released_files_test {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::IsEmpty;

std::vector<fs::path> files_in(const std::string& folder, const std::string& extension) {
    std::vector<fs::path> files;
    for (const fs::path& each :
         fs::recursive_directory_iterator(house::source_root() / "tests/released" / folder))
        if (each.extension() == extension) files.push_back(each);
    EXPECT_THAT(files, testing::Not(IsEmpty())) << folder;
    return files;
}

std::string text_of(const fs::path& file) {
    std::ostringstream text;
    text << std::ifstream(file).rdbuf();
    return text.str();
}

std::vector<std::string> lines_of(const std::string& text) {
    std::vector<std::string> lines;
    std::istringstream in(text);
    for (std::string line; std::getline(in, line);) lines.push_back(line);
    return lines;
}

/// Our files may have comments and trailing commas.
json document_of(const std::string& text) {
    return json::parse(print(scenarios::json::parse(text, "file")));
}

/// A writer has one spelling for each value: `1m` for `60s`, and a setting as a text. It leaves out
/// a flag that is off.
bool means_the_same(const json& stored, const json& written) {
    const auto text = [](const json& each) {
        return each.is_string() ? each.get<std::string>() : each.dump();
    };
    const auto duration = scenarios::json::parse_duration(text(stored));
    return text(stored) == text(written) || (stored == false && written.is_null()) ||
           (duration && duration == scenarios::json::parse_duration(text(written)));
}

/// The values of `stored` that `written` lacks or has changed, except those under a key of
/// `migrated`.
std::set<std::string> losses(const json& stored, const json& written,
                             const std::set<std::string>& migrated) {
    std::set<std::string> lost;
    const json after = written.flatten();
    const json before = stored.flatten();
    for (const auto& [path, value] : before.items())
        if (!value.is_null() &&
            !means_the_same(value, after.value(path, after.value(path + "/kind", json()))) &&
            !migrated.contains(path.substr(path.rfind('/') + 1)))
            lost.insert(path + ": " + value.dump() + " is now " + after.value(path, json()).dump());
    return lost;
}

json document_of_lines(const std::string& text) {
    json lines = json::array();
    for (const std::string& line : lines_of(text)) lines.push_back(json::parse(line));
    return lines;
}

TEST(ReleasedFiles, WorkerFilesOpenWhole) {
    for (const fs::path& file : files_in("workers/files", ".json")) {
        // One name stands for two kinds of fault.
        const json stored = document_of(
            tester::replaced(text_of(file), R"("outage")", R"("short outage", "long outage")"));
        const tester::Options options = tester::read_worker_file(text_of(file), file);
        // A default is not written.
        json written = json::object();
        for (const tester::OptionInfo& option : tester::option_table())
            if (const auto value = option.key.empty() ? std::nullopt : option.field.get(options))
                written[std::string(option.key)] = json::parse(print(*value));
        EXPECT_THAT(losses(stored, written, {"worker_file"}), IsEmpty()) << file;
        EXPECT_EQ(options.has_all_steps,
                  stored.value("all_steps", stored.value("worker_file", 15) < 11))
            << file;
    }
}

TEST(ReleasedFiles, CasesOfTestsOpenWhole) {
    for (const fs::path& file : files_in("workers/cases", ".json")) {
        const json stored = document_of(text_of(file));
        json written = document_of(tester::write_case(tester::read_case(text_of(file), file)));
        if (written.contains("/fault/pattern"_json_pointer)) {
            json& fault = written["fault"];
            EXPECT_TRUE(tester::fits_step_pattern(fault["command"].get<std::string>(),
                                                  stored["fault"]["command"].get<std::string>()))
                << file;
            fault["command"] = stored["fault"]["command"];
            if (fault["occurrence"] == 0) fault["occurrence"] = stored["fault"]["occurrence"];
        }
        EXPECT_THAT(losses(stored, written, {"worker_case"}), IsEmpty()) << file;
    }
}

/// A migration may add to a line, but keeps all its words in their order.
bool has_words_of(const std::string& line, const std::string& stored) {
    std::istringstream words(stored);
    std::size_t at = 0;
    for (std::string word; at != std::string::npos && words >> word;) at = line.find(word, at);
    return at != std::string::npos;
}

TEST(ReleasedFiles, AcceptFilesOpenWhole) {
    for (const fs::path& file : files_in("workers/accept", ".txt")) {
        const std::vector<std::string> stored = lines_of(text_of(file));
        const std::vector<std::string> migrated = tester::migrated_accept_lines(stored);
        const std::vector<std::string> written =
            lines_of(tester::KnownBreaches(text_of(file), file).text());
        for (std::size_t i = 0; i < stored.size(); ++i) {
            if (stored[i].starts_with('#') || stored[i].starts_with("version")) continue;
            EXPECT_PRED2(has_words_of, migrated.at(i), stored[i]) << file;
            EXPECT_THAT(written, testing::Contains(testing::Truly([&](const std::string& line) {
                            return has_words_of(line, stored[i]);
                        })))
                << file << ": " << stored[i];
        }
    }
}

TEST(ReleasedFiles, EvidenceOpensWhole) {
    for (const fs::path& file : files_in("evidence", ".gz")) {
        const json written = document_of_lines(tester::inflated(
            tester::write_evidence(tester::read_evidence_file(file), tester::Secrets())));
        EXPECT_THAT(losses(document_of_lines(tester::inflated(text_of(file))), written,
                           {"evidence", "worker_case", "generation", "fault_generation"}),
                    IsEmpty())
            << file;
    }
}

TEST(ReleasedFiles, TracesOpenWhole) {
    for (const fs::path& file : files_in("traces", ".jsonl")) {
        const std::string written = write_trace(reports::read_trace(text_of(file), file));
        EXPECT_THAT(losses(document_of_lines(text_of(file)), document_of_lines(written), {"trace"}),
                    IsEmpty())
            << file;
    }
}

TEST(ReleasedFiles, CasesOfSimulationsOpenWhole) {
    for (const fs::path& file : files_in("cases", ".json")) {
        const std::string written = write_case(scenarios::read_case(text_of(file), file.native()));
        EXPECT_THAT(losses(document_of(text_of(file)), document_of(written), {}), IsEmpty())
            << file;
    }
}

TEST(ReleasedFiles, StoriesOpenWhole) {
    for (const fs::path& file : files_in("stories", ".json")) {
        const std::string written =
            write_scenario(scenarios::read_scenario(text_of(file), file.native()));
        EXPECT_THAT(losses(document_of(text_of(file)), document_of(written), {}), IsEmpty())
            << file;
    }
}

TEST(ReleasedFiles, LessonsOpenWhole) {
    for (const char* const folder : {"course", "course-0.5", "course-0.7", "course-0.8"})
        for (const fs::path& file : files_in(folder, ".json")) {
            if (file.filename() == "course.json") continue;
            const json stored = document_of(text_of(file));
            const explore::Lesson lesson = explore::read_lesson(text_of(file), file);
            // The pages are made from this document.
            EXPECT_EQ(json::parse(print(lesson.document)), stored) << file;
            EXPECT_EQ(lesson.takeaway, stored.value("takeaway", "")) << file;
        }
}

}  // namespace released_files_test
}  // namespace redeliver::cli

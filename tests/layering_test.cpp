#include <gmock/gmock.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <regex>
#include <sstream>

#include "tests/house.h"
#include "tests/source_root.h"

namespace redeliver::house {
namespace layering_test {

using testing::Contains;
using testing::Field;
using testing::IsEmpty;

const std::vector<std::string> layers = {"sim",       "model",      "properties", "scenarios",
                                         "explore",   "bridge",     "tester",     "reports",
                                         "exercises", "playground", "cli"};

std::vector<SourceFile> sources() {
    auto folders = layers;
    folders.push_back("tests");
    return read_files(source_root(), folders, {".h", ".cpp"});
}

template <typename Check>
std::vector<Breach> breaches_of(Check check) {
    std::vector<Breach> all;
    for (const SourceFile& file : sources())
        for (Breach& breach : check(file)) all.push_back(std::move(breach));
    return all;
}

// Otherwise a moved tree would make every other test here pass on nothing.
TEST(Layering, ReadsTheProjectsOwnSources) {
    EXPECT_THAT(sources(), Contains(Field(&SourceFile::path, "sim/time.h")));
    EXPECT_THAT(sources(), Contains(Field(&SourceFile::path, "tests/layering_test.cpp")));
}

TEST(Layering, FoldersIncludeOnlyWhatLiesBelowThem) {
    EXPECT_THAT(breaches_of(include_breaches), IsEmpty());
}

// Without the tests, which lend each other what they set up.
TEST(Layering, NoFoldersIncludeEachOtherInACircle) {
    EXPECT_THAT(folder_circles(read_files(source_root(), layers, {".h", ".cpp"})), IsEmpty());
}

std::vector<SourceFile> tester_files(const std::vector<std::string>& folders) {
    auto files = read_files(source_root(), folders, {".h", ".cpp"});
    EXPECT_THAT(files, testing::Not(IsEmpty()));
    return files;
}

/// Each line that matches, outside comments.
std::vector<std::string> lines_with(const std::vector<SourceFile>& files, const char* pattern) {
    const std::regex wanted(pattern);
    std::vector<std::string> found;
    for (const SourceFile& file : files) {
        std::istringstream lines(file.text);
        for (std::string line; std::getline(lines, line);)
            if (std::regex_search(line.substr(0, line.find("//")), wanted))
                found.push_back(file.path + ": " + line);
    }
    return found;
}

TEST(Layering, TheTesterUsesOnlyTheJsonOfScenarios) {
    EXPECT_THAT(lines_with(tester_files({"tester"}), R"(scenarios/(?!json/|format/reader\.h))"),
                IsEmpty());
}

TEST(Layering, TheTestersRoomsUseOnlyThoseBeforeThem) {
    const std::vector<std::string> rooms = {"evidence", "world",   "setup",    "trial",
                                            "plan",     "verdict", "findings", "campaign"};
    std::string later;
    for (const std::string& room : rooms | std::views::reverse) {
        const std::string upward = "#include \"tester/(none" + later + ")/";
        EXPECT_THAT(lines_with(tester_files({"tester/" + room}), upward.c_str()), IsEmpty());
        later += "|" + room;
    }
    for (const auto& entry : std::filesystem::directory_iterator(source_root() / "tester"))
        EXPECT_TRUE(!entry.is_directory() ||
                    std::ranges::contains(rooms, entry.path().filename().string()))
            << entry.path();
}

TEST(Layering, FoldersOfTheTesterAndTheCommandLineAreSmallAndInTheirReadme) {
    for (const std::string top : {"tester", "cli"}) {
        const std::string readme = read_files(source_root(), {top}, {"README.md"}).at(0).text;
        std::map<std::filesystem::path, int> counts;
        for (const SourceFile& file : tester_files({top}))
            ++counts[std::filesystem::path(file.path).parent_path()];
        for (const auto& [folder, count] : counts) {
            EXPECT_LE(count, 50) << folder;
            EXPECT_THAT(readme, testing::HasSubstr(folder.filename().string() + "/`"));
        }
    }
}

// Another server must be able to run in the same trials.
TEST(Layering, TrialsOfRealWorkersKnowNoBroker) {
    auto files = tester_files({"tester/trial", "tester/setup/accept"});
    // An effect is counted in a particular store.
    std::erase_if(files, [](const SourceFile& file) {
        return file.path.starts_with("tester/trial/effects/");
    });
    files.append_range(tester_files({"tester/verdict"}) | std::views::filter([](const auto& file) {
                           return file.path.starts_with("tester/verdict/checks.");
                       }));
    EXPECT_THAT(lines_with(files, "[Rr]edis|[Kk]afka|[Rr]abbit|sqs|SQS|dynamic_cast"), IsEmpty());
}

TEST(Layering, TheTrialLoopIsSmallAndAsksNoServerForItsStyle) {
    auto files = tester_files({"tester/trial"});
    std::erase_if(files, [](const SourceFile& file) {
        return !file.path.starts_with("tester/trial/trial.");
    });
    ASSERT_EQ(files.size(), 2U);
    EXPECT_LT(std::ranges::count(files[0].text + files[1].text, '\n'), 500);
    EXPECT_THAT(lines_with(files, "style|groups|pushes|is_tracked|redelivers|Fault::[a-z]"),
                IsEmpty());
}

TEST(Layering, DecideDoesNoIoAndReadsNoClock) {
    EXPECT_THAT(lines_with(tester_files({"tester/trial/decide"}),
                           R"(#include <(sys/|unistd|thread|fstream|iostream|filesystem|cstdio))"
                           R"(|tester/(trial/(?!decide/)|world/(?!process/activity))|\bnow\(\))"),
                IsEmpty());
}

TEST(Layering, PlansVerdictsAndFindingsDoNoIoTakeNoLockAndReadNoClock) {
    EXPECT_THAT(
        lines_with(tester_files({"tester/plan", "tester/verdict", "tester/findings"}),
                   R"(#include <(sys/|unistd|thread|mutex|random|fstream|iostream|filesystem))"
                   R"(|tester/(trial/|world/(?!sources/source_lines))|now\(\))"),
        IsEmpty());
}

TEST(Layering, EveryDurationOfATrialHasAName) {
    EXPECT_THAT(lines_with(tester_files({"tester/trial", "tester/plan", "tester/campaign"}),
                           R"(\b[0-9][0-9']*(us|ms|s|min|h)\b|(seconds|minutes|hours)[{(][1-9])"),
                IsEmpty());
}

// Also by way of other headers, so that a change to a broker recompiles none of them.
TEST(Layering, SearchAndReportsKnowNoBrokerAndNoSystem) {
    const std::regex include(R"re(#include "([^"]+)")re");
    const std::regex forbidden(
        "^(model|properties)/(redis|kafka|pulsar|rabbitmq|rocketmq|sqs|queue|database|chat)/"
        "|^model/"
        "operations|^scenarios/"
        "(chat|orders|own|released)/");
    std::map<std::string, std::vector<std::string>> includes;
    std::vector<std::pair<std::string, std::string>> ways;  // A file, and how it is reached.
    for (const SourceFile& file : read_files(source_root(), layers, {".h", ".cpp"})) {
        std::istringstream lines(file.text);
        std::smatch found;
        for (std::string line; std::getline(lines, line);)
            if (line.starts_with("#include") && std::regex_search(line, found, include))
                includes[file.path].push_back(found[1]);
        if (file.path.starts_with("explore/") || file.path.starts_with("reports/"))
            ways.emplace_back(file.path, file.path);
    }
    std::set<std::string> seen;
    while (!ways.empty()) {
        const auto [path, way] = ways.back();
        ways.pop_back();
        if (!seen.insert(path).second) continue;
        if (std::regex_search(path, forbidden)) {
            ADD_FAILURE() << way;
            continue;
        }
        for (const std::string& next : includes[path])
            ways.emplace_back(next, (way + " includes ").append(next));
    }
    EXPECT_THAT(seen, Contains("model/part.h"));
}

TEST(Layering, HeadersCanBeReadOnlyOnce) { EXPECT_THAT(breaches_of(header_breaches), IsEmpty()); }

TEST(Layering, EverySourceIsListedInACMakeListsFile) {
    auto folders = layers;
    folders.push_back("tests");
    std::set<std::string> listed;
    for (const SourceFile& cmake_lists : read_files(source_root(), folders, {"CMakeLists.txt"}))
        listed.merge(sources_named_in(cmake_lists));

    EXPECT_THAT(breaches_of([&](const SourceFile& file) { return listing_breaches(file, listed); }),
                IsEmpty());
}

}  // namespace layering_test
}  // namespace redeliver::house

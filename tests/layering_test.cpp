#include <gmock/gmock.h>

#include <map>
#include <regex>
#include <sstream>

#include "tests/house.h"
#include "tests/source_root.h"

namespace redeliver::house {
namespace layering_test {

using testing::Contains;
using testing::Field;
using testing::IsEmpty;

const std::vector<std::string> layers = {"sim",     "model",   "properties", "scenarios",
                                         "explore", "reports", "bridge",     "cli"};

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

// Another broker must be able to run on the same trial loop.
TEST(Layering, TrialsOfRealWorkersKnowNoBroker) {
    const auto files =
        read_files(source_root(), {"bridge/processes", "explore/processes", "reports/processes"},
                   {".h", ".cpp"});
    ASSERT_THAT(files, testing::Not(IsEmpty()));
    for (const SourceFile& file : files)
        EXPECT_EQ(file.text.find("redis/"), std::string::npos) << file.path;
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

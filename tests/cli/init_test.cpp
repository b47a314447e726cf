// `redeliver init`, and what `run` says of the settings that somebody changes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cctype>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace init_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

TEST(Init, WritesAStoryThatRunsAndWritesOverNothing) {
    const TemporaryFolder folder;
    const Call init{.arguments = {"init", "Our Shop.json"}, .folder = folder.path()};
    const Finished written = run_program(init);
    EXPECT_EQ(written.exit_code, 0) << written.err;
    EXPECT_THAT(written.out, HasSubstr("redeliver run 'Our Shop.json'"));
    EXPECT_THAT(folder.files(), ElementsAre("Our Shop.json"));
    const Finished ran = run_program(
        {.arguments = {"run", "Our Shop.json", "--seeds", "20"}, .folder = folder.path()});
    EXPECT_EQ(ran.exit_code, 0) << ran.out;
    EXPECT_THAT(ran.out, HasSubstr("\nour-shop     20"));
    const Finished again = run_program(init);
    EXPECT_EQ(again.exit_code, 64);
    EXPECT_THAT(again.err, HasSubstr("Our Shop.json is there already"));
}

/// A line of a story that sets something, and what its comment says of it.
struct Line {
    std::string path;  ///< `worker.batch`
    std::string value;
    std::string allowed;
    std::size_t begin = 0;  ///< Of the value, in the story.
};

std::vector<Line> lines_that_set(const std::string& story) {
    std::vector<Line> lines;
    std::vector<std::string> open;
    std::string comment;
    std::istringstream text(story);
    std::size_t at = 0;
    for (std::string line; std::getline(text, line); at += line.size() + 1) {
        const std::size_t first = line.find_first_not_of(' ');
        if (line.substr(first, 3) == "// ") comment += line.substr(first + 2);
        if (line[first] == '}' && !open.empty()) open.pop_back();
        const std::size_t colon = line.find("\": ");
        if (line[first] != '"') continue;
        const std::string key = line.substr(first + 1, colon - first - 1);
        if (line.ends_with('{')) {
            if (key != "system") open.push_back(key);
        } else if (key != "name" && key != "story") {
            const std::size_t allowed = comment.find("Allowed: ");
            lines.push_back(
                {.path = (open.empty() ? "" : open.back() + ".") + key,
                 .value = line.substr(colon + 3, line.size() - colon - 4),
                 .allowed = allowed == std::string::npos ? "" : comment.substr(allowed + 9),
                 .begin = at + colon + 3});
        }
        comment.clear();
    }
    return lines;
}

std::string another_value(const Line& line) {
    if (line.path == "faults.random") return R"({"crash_worker": [1, 1]})";
    if (line.allowed.starts_with("a list")) return R"(["no_run_lost"])";
    if (line.allowed.starts_with("a duration")) return R"("7s")";
    if (std::isdigit(line.allowed.front()) != 0) return std::to_string(std::stoul(line.value) + 1);
    const std::string first = '"' + line.allowed.substr(0, line.allowed.find(',')) + '"';
    if (first != line.value) return first;
    const std::size_t second = line.allowed.find(' ') + 1;
    return '"' + line.allowed.substr(second, line.allowed.find_first_of(",.", second) - second) +
           '"';
}

TEST(Init, WritesNoLineOfWhichAnotherValueGoesUnnoticed) {
    const TemporaryFolder folder;
    run_program({.arguments = {"init"}, .folder = folder.path()});
    std::ifstream file(folder.path() / "mine.json");
    const std::string story((std::istreambuf_iterator<char>(file)), {});
    // How often each thing happened and how the trials went, without the time that it took.
    const auto told = [&](const std::string& text) {
        folder.write("changed.json", text);
        const Finished finished = run_program(
            {.arguments = {"run", "changed.json", "--seeds", "30"}, .folder = folder.path()});
        EXPECT_EQ(finished.exit_code, 0) << finished.out << finished.err;
        const std::size_t seconds = finished.out.rfind(" in ");
        return finished.out.substr(0, seconds) + finished.out.substr(finished.out.rfind(' '));
    };
    const std::string as_written = told(story);
    const std::vector<Line> lines = lines_that_set(story);
    EXPECT_GT(lines.size(), 30u);
    for (const Line& line : lines) {
        if (line.path == "seeds") continue;  // Said on the command line here.
        std::string changed = story;
        changed.replace(line.begin, line.value.size(), another_value(line));
        const std::string out = told(changed);
        EXPECT_NE(out, as_written) << line.path;
        const bool is_idle = out.ends_with(as_written.substr(as_written.rfind(' ')));
        // A line that differs from the default has that note already, and loses it.
        const bool had_note = as_written.find(line.path + "=") != std::string::npos;
        if (is_idle && !had_note && line.path != "expect.holds") {
            EXPECT_THAT(out, HasSubstr(line.path + "=")) << "nothing says that it has no effect";
        }
    }
}

TEST(InitWorker, WritesWhatIsTypedAndAFewExamples) {
    const TemporaryFolder folder;
    const Call init{.arguments = {"init", "worker", "--effects", "cat done.txt", "--workers", "5",
                                  "--", "python3", "my worker.py", "{name}"},
                    .folder = folder.path()};
    const Finished written = run_program(init);
    EXPECT_EQ(written.exit_code, 0) << written.err;
    EXPECT_THAT(written.out, HasSubstr("redeliver test worker.json"));
    std::ifstream file(folder.path() / "worker.json");
    const std::string text((std::istreambuf_iterator<char>(file)), {});
    EXPECT_THAT(text, HasSubstr("\n  \"command\": [\"python3\", \"my worker.py\", \"{name}\"],\n"));
    EXPECT_THAT(text, HasSubstr("\n  \"effects\": \"cat done.txt\",\n"));
    EXPECT_THAT(text, HasSubstr("\n  \"workers\": 5,\n"));
    EXPECT_THAT(text, HasSubstr("\n  // \"broker\": "));
    EXPECT_THAT(text, testing::Not(HasSubstr("\"messages\"")));
    const Finished again = run_program(init);
    EXPECT_EQ(again.exit_code, 64);
    EXPECT_THAT(again.err, HasSubstr("worker.json is there already"));
}

TEST(InitWorker, HasOnlyExamplesThatCanBeUsed) {
    const TemporaryFolder folder;
    run_program({.arguments = {"init", "worker", "--", "true"}, .folder = folder.path()});
    std::ifstream file(folder.path() / "worker.json");
    const std::string text((std::istreambuf_iterator<char>(file)), {});
    const std::string mark = "  // \"";
    int examples = 0;
    for (auto at = text.find(mark); at != std::string::npos; at = text.find(mark, at + 1)) {
        std::string changed = text;
        changed.erase(at + 2, 3);
        folder.write("changed.json", changed);
        const Finished finished =
            run_program({.arguments = {"test", "changed.json"}, .folder = folder.path()});

        EXPECT_THAT(finished.err, HasSubstr("exited with exit code 0 before it got a message"))
            << changed.substr(at, 60);
        ++examples;
    }
    EXPECT_EQ(examples, 3);
}

TEST(Init, IsFollowedByARunThatSaysWhatHasNoEffect) {
    const TemporaryFolder folder;
    const std::string story = folder.write("mine.json", R"({"name": "mine", "story": "Changed.",
        "system": {"worker": {"lease_time": "40s", "work_time": "70ms"},
                   "gateway": {"max_length": 7}}})");
    const Finished finished = run_program({.arguments = {"run", story, "--seeds", "5"}});
    EXPECT_EQ(finished.exit_code, 0) << finished.out;
    EXPECT_THAT(finished.out, HasSubstr("worker.lease_time=40s has no effect here"));
    EXPECT_THAT(finished.out, HasSubstr("gateway.max_length=7 has no effect here"));
    EXPECT_THAT(finished.out, Not(HasSubstr("work_time=70ms has")));
}

TEST(Overload, IsSaidBeforeAnythingElse) {
    const TemporaryFolder folder;
    const std::string story = folder.write("busy.json", R"({"name": "busy", "story": "Too much.",
        "system": {"worker": {"count": 4, "work_time": "10s"}},
        "workload": {"arrivals": {"rate": "40/s", "lasts": "10s"}}})");
    const Finished finished = run_program({.arguments = {"run", story, "--seeds", "1"}});
    EXPECT_THAT(finished.err,
                testing::StartsWith("redeliver: busy: your workers manage 0.4 a second, 40 arrive: "
                                    "the last of 400 messages is answered after 17 min; to keep up "
                                    "they have to deal with 400 messages at a time, not 4 "
                                    "(worker.concurrency)\n"));
}

TEST(Overload, IsNotWorkedThroughToShowWhatIsKnown) {
    const TemporaryFolder folder;
    const std::string story = folder.write("busy.json", R"({"name": "busy", "story": "Too much.",
        "system": {"worker": {"count": 4, "work_time": {"median": "8s", "p99": "90s"}}},
        "workload": {"arrivals": {"rate": "40/s", "lasts": "10m"}}})");
    const Finished finished = run_program({.arguments = {"run", story}});
    EXPECT_EQ(finished.exit_code, 2) << finished.out;
    EXPECT_THAT(finished.out, HasSubstr("UNPROVEN: not run: its workers cannot keep up\n"));
    EXPECT_THAT(finished.out, HasSubstr("no trial was run: your workers manage 0.29 a second, 40 "
                                        "arrive. --seeds 1"));
}

}  // namespace init_test
}  // namespace redeliver::cli

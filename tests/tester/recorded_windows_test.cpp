// The windows of the recorded runs in the corpus, and how reports show them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <sstream>

#include <fmt/format.h>

#include "reports/tester/finding_lines.h"
#include "tester/campaign/result/findings_to_accept.h"
#include "tester/campaign/result/review.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::tester {
namespace recorded_windows_test {

using testing::HasSubstr;

std::filesystem::path in_corpus(const std::string& file) {
    return house::source_root() / "tests/tester/corpus" / file;
}

/// By the name of a run, a line for each of its findings.
std::map<std::string, std::set<std::string>> expected_windows() {
    std::map<std::string, std::set<std::string>> all;
    std::ifstream list(in_corpus("windows.txt"));
    for (std::string line; std::getline(list, line);)
        if (const std::size_t colon = line.find(": "); !line.empty() && !line.starts_with('#'))
            all[line.substr(0, colon)].insert(line.substr(colon + 2));
    return all;
}

TEST(RecordedWindows, LieAroundTheirBugsAndFitInTwelveLines) {
    const auto expected = expected_windows();
    ASSERT_GT(expected.size(), 30U);
    for (const auto& [name, titles] : expected) {
        const StoredRun run = read_evidence_file(in_corpus(name + ".jsonl.gz"));
        const CampaignResult result = review(run, {}).campaign.value();
        std::vector<reports::FindingReport> reported;
        reported.reserve(result.findings.size());
        for (const Finding& each : result.findings) reported.push_back(reports::in_words(each));
        std::set<std::string> found;
        for (const reports::Bug& bug : reports::bugs_of(reported)) {
            found.insert(heading_text(*bug.first));
            EXPECT_LE(std::ranges::count(finding_lines(bug, false, {}), '\n'), 1 + 12) << name;
        }
        EXPECT_EQ(found, titles) << name;

        const KnownBreaches accepted(accepting_everything(result, true).text(), "accept.txt");
        EXPECT_THAT(review(run, accepted).campaign.value().findings, testing::IsEmpty()) << name;
    }
}

TEST(RecordedWindows, HaveShapesWhoseLessonsExist) {
    const std::string lessons = cli::run_program({.arguments = {"lesson"}}).out;
    for (const ShapeInfo& shape : every_shape())
        EXPECT_THAT(lessons, HasSubstr(fmt::format("    {} ", shape.lesson)));
}

std::string reviewed(const std::string& name, const cli::TemporaryFolder& folder) {
    return cli::run_program({.arguments = {"review", in_corpus(name + ".jsonl.gz"), "--out", "out"},
                             .folder = folder.path()})
        .out;
}

TEST(RecordedWindows, AreMarkedInTheTableAndOnThePage) {
    const cli::TemporaryFolder folder;
    const std::string output = reviewed("cause-key-before-work", folder);
    EXPECT_THAT(output, testing::ContainsRegex("\n +INSERT seen [^\n]* A +LOST payments\n"));
    EXPECT_THAT(output, testing::ContainsRegex("\n +INSERT payments [^\n]* no damage\n"));
    EXPECT_THAT(output, testing::ContainsRegex("\n +basic.ack orders [^\n]* not tried\n"));
    std::ostringstream page;
    page << std::ifstream(folder.path() / "out/report.html").rdbuf();
    EXPECT_THAT(page.str(), HasSubstr("<details class=\"effect in_window\">"));
    EXPECT_THAT(page.str(), HasSubstr("worker-1: killed before: INSERT payments\n"));
}

TEST(RecordedWindows, ShowWhatTheStepsProve) {
    for (const auto& [name, text] :
         {std::pair("cause-changing-key",
                    "POST /charges is sent again with another idempotency key"),
          std::pair("cause-random-group", "a consumer group that did not exist before"),
          std::pair("cause-exclusive-queue", "is from an exclusive or auto-delete queue"),
          std::pair("cause-unconfirmed-publish", "is sent without publisher confirms"),
          std::pair("cause-marked-before-publish", "next       no attempt follows")}) {
        const cli::TemporaryFolder folder;
        EXPECT_THAT(reviewed(name, folder), HasSubstr(text));
    }
}

}  // namespace recorded_windows_test
}  // namespace redeliver::tester

// The causes of the recorded runs in the corpus, and how reports show them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/campaign/result/review.h"
#include "tester/causes/cause_table.h"
#include "tester/evidence/evidence_file.h"
#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::tester {
namespace causes_test {

using testing::HasSubstr;
using testing::Not;

std::filesystem::path in_corpus(const std::string& file) {
    return house::source_root() / "tests/tester/corpus" / file;
}

TEST(Diagnosis, EachRecordedRunHasItsCauses) {
    std::ifstream list(in_corpus("causes.txt"));
    ASSERT_TRUE(list.is_open());
    for (std::string line; std::getline(list, line);) {
        if (line.empty() || line.starts_with('#')) continue;
        const std::string name = line.substr(0, line.find(": "));
        const Result result = review(read_evidence_file(in_corpus(name + ".jsonl.gz")), {});
        std::set<std::string> found;
        for (const Finding& each : result.campaign.value().findings)
            found.insert(each.diagnosis
                             ? each.diagnosis->id.name + " in " + each.diagnosis->id.service
                             : "none");
        EXPECT_EQ(fmt::format("{}: {}", name, fmt::join(found, ", ")), line);
    }
}

TEST(Diagnosis, EachRowEndsWithADefaultRepairAndNamesARealLesson) {
    const std::string lessons = cli::run_program({.arguments = {"lesson"}}).out;
    for (const CauseRow& row : every_cause()) {
        EXPECT_THAT(lessons, HasSubstr(fmt::format("    {} ", row.lesson)));
        for (const Repair& repair : row.repairs) {
            EXPECT_EQ(repair.fits == nullptr, &repair == &row.repairs.back()) << row.name;
            EXPECT_THAT(fmt::format(fmt::runtime(repair.text), "A", "B", fmt::arg("caution", "")),
                        testing::EndsWith("."));
        }
    }
}

std::string reviewed(const std::string& name, const cli::TemporaryFolder& folder) {
    return cli::run_program({.arguments = {"review", in_corpus(name + ".jsonl.gz"), "--out", "out"},
                             .folder = folder.path()})
        .out;
}

TEST(Diagnosis, OneBugIsOneFindingWhoseRowsFit) {
    const cli::TemporaryFolder folder;
    const std::string output = reviewed("shop-naive", folder);
    EXPECT_THAT(output, HasSubstr("\nTWICE      billing is not idempotent"));
    EXPECT_THAT(output, HasSubstr("\nalso       DIFFERENT in 4 trials: customers.balance"));
    EXPECT_THAT(output, Not(HasSubstr("\nDIFFERENT")));
    EXPECT_THAT(output, HasSubstr("different in customers: id=1 balance=8002 (should be 9001)\n"));
    EXPECT_THAT(output, testing::ContainsRegex("\n {30}new in mail: [^\n]{56}…\n"));
    std::ostringstream page;
    page << std::ifstream(folder.path() / "out/report.html").rdbuf();
    EXPECT_THAT(page.str(), HasSubstr("request lost: basic.ack billing in billing\n"));
}

TEST(Diagnosis, AnEndedConsumerAndABrokenConnectionAreTwoFindings) {
    const cli::TemporaryFolder folder;
    const std::string output = reviewed("shop-naive", folder);
    EXPECT_THAT(output, HasSubstr("\nDEAF       mailer does not consume again"));
    EXPECT_THAT(output, HasSubstr("\nDEAF       mailer does not recover from a broken connection"));
}

TEST(Diagnosis, AnUnknownCauseGetsTheFactsAndNoAdvice) {
    const cli::TemporaryFolder folder;
    const std::string output = reviewed("saga", folder);
    EXPECT_THAT(output, HasSubstr("api-1: POST /refunds\n"));
    EXPECT_THAT(output, HasSubstr("cause      not recognised"));
    EXPECT_THAT(output, Not(HasSubstr("\nrepair")));
}

}  // namespace causes_test
}  // namespace redeliver::tester

// The file of evidence, the trials that a verdict asks for, and the corpus of real runs.

#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "tester/campaign/coverage/evidence_gaps.h"
#include "tester/campaign/result/review.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/secrets/secrets.h"
#include "tester/evidence/values/hashes.h"
#include "tester/plan/effect_plan.h"
#include "tests/cli/program.h"
#include "tests/source_root.h"
#include "tests/tester/recorded_writes.h"

namespace redeliver::tester::recorded {
namespace evidence_test {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

Writes order(int n) { return {insert("orders", {{"id", key(n)}})}; }
TrialPlan killed() { return {.fault = PlannedFault{{"COMMIT", 1}}}; }

TEST(Verdicts, OneControlServesEveryTrialWithItsEnding) {
    Evidence evidence = stored(evidence_of(order));
    evidence.facts.needs_fresh_processes = true;
    const auto setup = setup_of();
    const Verdicts verdicts(evidence, setup);
    const TrialId first = evidence.add({{.plan = killed()}, record_of(trial(5, {}))}).id;
    const TrialId second = evidence.add({{.plan = killed()}, record_of(trial(6, {}))}).id;
    const auto request = std::get<TrialRequest>(verdicts.of(second));
    EXPECT_EQ(request.purpose, Purpose::control);
    EXPECT_EQ(request.time, start_of(6));
    evidence.add({request, record_of(trial(6, order(6)))});
    EXPECT_EQ(verdict_of(std::get<Record>(verdicts.of(first))), "LOST");
}

TEST(Verdicts, AControlOnKeptProcessesBlamesUntilTheEndingFailsToRecur) {
    Evidence evidence = stored(evidence_of(order));
    const auto setup = setup_of();
    const Verdicts verdicts(evidence, setup);
    const TrialId id = evidence.add({{.plan = killed()}, record_of(trial(5, {}))}).id;
    const auto request = std::get<TrialRequest>(verdicts.of(id));
    EXPECT_EQ(request.plan.processes, Processes::kept);
    evidence.add({request, record_of(trial(6, order(6)))});
    EXPECT_EQ(verdict_of(std::get<Record>(verdicts.of(id))), "LOST");
    evidence.add(
        {{.plan = {.fault = killed().fault, .confirms = true}}, record_of(trial(7, order(7)))});
    EXPECT_EQ(std::get<TrialRequest>(verdicts.of(id)).plan.processes, Processes::fresh);
}

TEST(Verdicts, AControlOnKeptProcessesExcusesNothing) {
    const auto paid = [](const char* cents) {
        return Writes{insert("orders", {{"cents", cents}})};
    };
    Evidence evidence = stored(evidence_of([&](int) { return paid("999"); }));
    const auto setup = setup_of();
    const Verdicts verdicts(evidence, setup);
    const Observation& wrong = evidence.add({{.plan = killed()}, record_of(trial(5, paid("0")))});
    evidence.add({{Purpose::kept_control, wrong.id}, record_of(trial(6, paid("0")))});
    EXPECT_EQ(verdict_of(verdicts.assessed(killed(), wrong.record)), "DIFFERENT");
    EXPECT_EQ(std::get<TrialRequest>(verdicts.of(wrong.id)).purpose, Purpose::control);
}

TEST(Verdicts, AServiceIsDeafAfterThreeProbes) {
    Evidence evidence = stored(evidence_of(order));
    evidence.facts.steps = {{"COMMIT", 1}};
    const auto setup = setup_of();
    const Verdicts verdicts(evidence, setup);
    const TrialId id =
        evidence.add({{.plan = killed()}, record_of(trial(5, {}), true), {}, true}).id;
    for (int i = 0; i < 3; ++i) {
        Observation probe = {std::get<TrialRequest>(verdicts.of(id)),
                             record_of(trial(6, {}), true)};
        EXPECT_EQ(probe.purpose, Purpose::probe);
        probe.alive = {{"api-1"}};
        evidence.add(probe);
    }
    EXPECT_EQ(verdict_of(std::get<Record>(verdicts.of(id))), "DEAF");
}

TEST(EvidenceFile, KeepsAnyBytesAndTheVerdictButNoSecret) {
    const std::string bytes("\0\xff\"\\\n", 5);
    const auto invite = [&](int kept, int sent) {
        const auto password = [](int n) { return fmt::format("hunter{}x", n); };
        Write call = insert("POST /invites", {{"password", password(sent)}}, Write::Kind::call);
        call.headers = {{"authorization", "Basic hunter"}, {"cookie", "a=hunter"}};
        return Writes{
            insert("users", {{"secret", hashes_of(password(kept))[0]}, {bytes, "hex:41"}}), call};
    };
    const auto evidence =
        std::make_shared<Evidence>(stored(evidence_of([&](int n) { return invite(n, n); })));
    StoredRun run = {.setup = setup_of(), .evidence = evidence};
    for (const int sent : {8, 9})
        run.campaign.push_back(
            evidence->add({{.plan = killed()}, record_of(trial(8, invite(8, sent)))}).id);
    const std::string lines = inflated(write_evidence(run, Secrets()));
    EXPECT_THAT(lines, Not(HasSubstr("hunter")));
    const StoredRun read = read_evidence(lines, "evidence");
    const Verdicts verdicts(*read.evidence, read.setup);
    const Observation& right = read.evidence->at(run.campaign[0]);
    EXPECT_EQ(right.writes().writes[0].after.value().at(bytes), "hex:41");
    EXPECT_EQ(verdict_of(verdicts.assessed(killed(), right.record)), "");
    EXPECT_EQ(verdict_of(verdicts.assessed(killed(), read.evidence->at(run.campaign[1]).record)),
              "DIFFERENT");
}

TEST(EvidenceFile, AVerdictThatNeedsASecretCannotPass) {
    const auto order_with = [](int cents) {
        return Writes{insert("orders", {{"day_pass", std::to_string(cents)}})};
    };
    const auto evidence = std::make_shared<Evidence>(
        stored(evidence_of([&](int n) { return order_with(900 + n * n); })));
    const TrialId id =
        evidence->add({{.plan = killed()}, record_of(trial(8, order_with(1800)))}).id;
    const StoredRun run = {.setup = setup_of(), .evidence = evidence, .campaign = {id}};
    const StoredRun read = read_evidence(inflated(write_evidence(run, Secrets())), "evidence");
    EXPECT_TRUE(
        std::ranges::any_of(evidence_gaps(*read.evidence, read.setup), &Gap::prevents_pass));
}

fs::path corpus() { return house::source_root() / "tests/tester/corpus"; }

std::string bytes_of(const fs::path& file) {
    std::ifstream in(file, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
}

std::string outcome_of(const Result& result) {
    std::set<std::string_view> found;
    for (const Finding& finding : result.campaign.value().findings)
        if (finding.is_confirmed()) found.insert(info_of(finding.breach.promise).breach);
    if (found.empty()) return result.summary.passes ? "passed" : "inconclusive";
    return fmt::format("{}", fmt::join(found, ", "));
}

TEST(Corpus, EachRunKeepsItsVerdict) {
    std::ifstream list(corpus() / "verdicts.txt");
    std::set<fs::path> files;
    for (std::string line; std::getline(list, line);) {
        if (line.empty() || line.starts_with('#')) continue;
        const std::string name = line.substr(0, line.find(": "));
        StoredRun run = read_evidence_file(*files.insert(corpus() / (name + ".jsonl.gz")).first);
        const KnownBreaches known(bytes_of(corpus() / (name + ".accept")), name);
        run.setup.claims = known.answers();
        EXPECT_EQ(name + ": " + outcome_of(review(run, known)), line.substr(0, line.find("  #")));
    }
    for (const auto& entry : fs::directory_iterator(corpus()))
        EXPECT_TRUE(entry.path().extension() != ".gz" || files.contains(entry.path()))
            << entry.path();
}

/// tests/workers/compare_plans.sh names a folder with new runs.
TEST(Corpus, TheSampleHasATrialOfEachFinding) {
    const char* const folder = std::getenv("REDELIVER_ALL_STEPS_LOG");
    std::size_t count = 0;
    for (const auto& entry :
         fs::recursive_directory_iterator(folder != nullptr ? folder : corpus())) {
        if (entry.path().extension() != ".gz") continue;
        const StoredRun run = read_evidence_file(entry.path());
        const CampaignResult all = review(run, {}).campaign.value();
        if (!all.is_planned) continue;
        const EffectPlan plan(all.baseline.points, all.calm,
                              run.evidence->at(run.campaign.at(1)).record);
        // Nobody gets the other kinds without naming them.
        std::vector<Fault> named = run.plan.faults;
        std::erase_if(named, [](Fault kind) { return first_row(kind).is_default; });
        const std::vector<PlannedFault> sample = plan.sample(all.whole_plan, named);
        for (const WindowGroup& group : window_groups(all.tried)) {
            ++count;
            const Promise promise = group.promises().front();
            const PlannedFault& first = group.windows.front().trials.front().fault;
            EXPECT_TRUE(std::ranges::any_of(
                sample,
                [&](const PlannedFault& each) { return group.has(promise, {.fault = each}); }))
                << entry.path() << ": " << info_of(promise).breach << ", " << first.fault.name
                << " at " << first.at.name();
        }
    }
    EXPECT_GT(count, 0U);
    fmt::print("{} findings\n", count);
}

class ReviewCommand : public testing::Test {
protected:
    static std::string lines_of(const std::string& name) {
        return inflated(bytes_of(corpus() / (name + ".jsonl.gz")));
    }

    void use(const std::string& bytes) const {
        fs::create_directory(folder.path() / "out");
        folder.write("out/evidence.jsonl.gz", bytes);
    }

    /// Returns the output with blanks in place of its line breaks.
    std::string gives(int code, std::vector<std::string> words = {}) const {
        words.insert(words.begin(), "review");
        const cli::Finished finished =
            cli::run_program({.arguments = words, .folder = folder.path()});
        EXPECT_EQ(finished.exit_code, code) << finished.out << finished.err;
        EXPECT_EQ(std::ranges::count(finished.err, '\n'), code == 64 ? 1 : 0);
        return replaced(finished.out, "\n           ", " ") + finished.err;
    }

    cli::TemporaryFolder folder;
};

TEST_F(ReviewCommand, AnAcceptedEndingPassesAndRewritesTheReports) {
    use(lines_of("stale-link"));
    gives(1, {"--accept", "new.txt"});
    EXPECT_THAT(bytes_of(folder.path() / "out/junit.xml"), HasSubstr("<failure"));
    EXPECT_THAT(gives(0, {"--accept", "new.txt", "--verbose"}), HasSubstr("varying-value: "));
    EXPECT_THAT(bytes_of(folder.path() / "out/junit.xml"), Not(HasSubstr("<failure")));
    EXPECT_THAT(bytes_of(folder.path() / "out/report.html"), HasSubstr("varying-value: "));
}

TEST_F(ReviewCommand, WhatWasNotRunOrNotComparedIsNoPass) {
    use(lines_of("lost-header"));
    EXPECT_THAT(gives(2, {"--ignore", "headers of *"}), HasSubstr("trials that were not run"));
    use(lines_of("rate-limit"));
    EXPECT_THAT(gives(0, {"--ignore", "odrers"}), HasSubstr("): 'odrers'"));
    EXPECT_THAT(gives(2, {"--ignore", "*"}), HasSubstr("no data to compare"));
    use(replaced(lines_of("rate-limit"), R"("facts":{)",
                 R"("facts":{"own_failures":["no undo"],)"));
    EXPECT_THAT(gives(2), HasSubstr("inconclusive: no undo"));
}

TEST_F(ReviewCommand, ADifferenceWithoutItsControlIsShownAndUndecided) {
    const std::string lines =
        replaced(lines_of("saga"), R"("facts":{)", R"("facts":{"needs_fresh_processes":true,)");
    use(replaced(lines, R"("purpose":"control")", R"("purpose":"fresh")"));
    EXPECT_THAT(gives(2), HasSubstr("1 trial: POST /parcels gets no call"));
}

TEST_F(ReviewCommand, ABadFileGetsOneLine) {
    EXPECT_THAT(gives(64), HasSubstr("found no evidence.jsonl.gz in 'out'"));
    const std::string lines = lines_of("rate-limit");
    const std::vector<std::pair<std::string, std::string>> files = {
        {bytes_of(corpus() / "rate-limit.jsonl.gz").substr(0, 900), "cut off or damaged"},
        {lines.substr(0, lines.rfind('\n', lines.size() - 2)),
         "expected a line with a JSON object"},
        {replaced(lines, R"("evidence":1)", R"("evidence":99)"), "found version 99"},
        {replaced(lines, R"("purpose":"baseline")", R"("purpose":"idle")"), "three baselines"},
        {std::string(most_trial_bytes + 1, ' '), "at most 64 MiB"}};
    for (const auto& [bytes, message] : files) {
        use(bytes);
        EXPECT_THAT(gives(64), HasSubstr(message));
    }
}

}  // namespace evidence_test
}  // namespace redeliver::tester::recorded

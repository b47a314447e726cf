#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/suite.h"
#include "reports/campaign/unfinished.h"
#include "reports/exports/junit_xml.h"
#include "reports/text/words.h"
#include "scenarios/build_info.h"

namespace redeliver::reports {

namespace {

/// What is objected to, and where that is told.
struct Objected {
    const Objection* objection;
    const Finding* finding;
};

std::vector<Objected> objections_of(const StoryReport& report) {
    std::vector<Objected> all;
    for (const Finding& finding : report.findings)
        for (const Objection& objection : finding.objections) all.push_back({&objection, &finding});
    return all;
}

JunitCase case_of(const StoryReport& report, const Objected& objected) {
    const Objection& objection = *objected.objection;
    const Finding& finding = *objected.finding;
    const bool is_wrong = objection.outcome == Judgement::Outcome::wrong;
    JunitCase failed{.name = objection.expectation,
                     .outcome = is_wrong ? JunitCase::Outcome::failure : JunitCase::Outcome::error,
                     .type = is_wrong ? "not as expected" : "not shown",
                     .message = objection.sentence,
                     .body = {{"story", report.result.name}}};
    const auto say = [&](const char* word, const std::string& text) {
        if (!text.empty()) failed.body.emplace_back(word, text);
    };
    if (finding.seed) say("seed", fmt::format("{}", *finding.seed));
    say("evidence", objection.sentence);
    say("promise", objection.promise);
    say("extent", finding.extent);
    for (const Sentence& sentence : objection.why)
        say("why",
            fmt::format("{} step {}: {}", moment(sentence.at), sentence.step, sentence.text));
    for (const Command& command : finding.commands) say(command.shows.c_str(), command.line);
    say("open", finding.page);
    return failed;
}

JunitSuite suite_of(const StoryReport& report) {
    const explore::StoryResult& result = report.result;
    JunitSuite suite{.name = result.name,
                     .properties = {{"first seed", fmt::format("{}", result.first_seed)},
                                    {"seeds", fmt::format("{}", result.seeds)},
                                    {"fingerprint", fingerprint_text(result.fingerprint)},
                                    {"build", scenarios::build_text()},
                                    {"command", report.command}},
                     .cases = {}};
    std::vector<Objected> objected = objections_of(report);
    for (const std::string& expectation : expectations_of(report.story)) {
        const auto found = std::ranges::find(objected, expectation, [](const Objected& each) {
            return each.objection->expectation;
        });
        if (found == objected.end()) {
            if (result.seeds > 0) suite.cases.push_back({.name = expectation});
        } else {
            suite.cases.push_back(case_of(report, *found));
            objected.erase(found);
        }
    }
    for (const Objected& other : objected) suite.cases.push_back(case_of(report, other));
    return suite;
}

JunitSuite suite_of(const explore::BugBench& bugs) {
    JunitSuite suite{
        .name = "planted-bugs", .properties = {{"build", scenarios::build_text()}}, .cases = {}};
    const auto add = [&](const std::string& name, const std::vector<std::string>& complaints) {
        JunitCase each{.name = name};
        if (!complaints.empty()) {
            each.outcome = JunitCase::Outcome::failure;
            each.type = "not as the catalogue says";
            each.message = complaints.front();
            for (const std::string& complaint : complaints)
                each.body.emplace_back("complaint", complaint);
        }
        suite.cases.push_back(std::move(each));
    };
    for (const explore::BugResult& result : bugs.bugs)
        add(result.bug->name + " is found", result.complaints);
    add("all bugs together are as the catalogue says", bugs.complaints);
    return suite;
}

}  // namespace

std::string suite_junit(const Suite& suite) {
    std::vector<JunitSuite> suites;
    for (const StoryReport& story : suite.stories) suites.push_back(suite_of(story));
    if (suite.bugs != nullptr) suites.push_back(suite_of(*suite.bugs));
    // Every suite gets the error, because some CI systems show each suite by itself.
    if (suite.totals.is_unfinished)
        for (JunitSuite& each : suites) each.cases.push_back(unfinished_suite("run").cases.front());
    return junit_xml(suites);
}

}  // namespace redeliver::reports

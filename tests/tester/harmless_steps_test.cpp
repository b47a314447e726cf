// Clutter that real programs have must not change what the corpus's runs are blamed for.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include <fmt/format.h>

#include "tester/campaign/result/review.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/findings/executed_steps.h"
#include "tester/verdict/checks.h"
#include "tests/source_root.h"

namespace redeliver::tester {
namespace harmless_steps_test {

struct Clutter {
    std::string command;
    std::string server;
    std::string reply;
    bool counts = false;
};

const std::array<Clutter, 4> all_clutter = {
    {{"SELECT feature_flags", "PostgreSQL", "1"},
     {"SCRIPT LOAD", "Redis", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db"},
     {"GET flags:checkout", "Redis", "(nil)"},
     {"INCR metrics:steps", "Redis", "(integer) 1", true}}};

/// Every position that counts the steps which have begun moves with the new step.
void make_room(Record& record, TrialWrites& writes, std::size_t at) {
    const auto move = [&](std::size_t& begun) { begun += begun > at ? 1 : 0; };
    for (std::size_t& each : record.fault_positions) move(each);
    for (Write& write : writes.writes) move(write.step);
    for (WritingStep& step : writes.writing_steps) move(step.position);
}

void add_count(TrialWrites& writes, std::size_t step, std::size_t count) {
    const auto row = [](std::size_t value) {
        return Row{{"key", "metrics:steps"}, {"value", std::to_string(value)}};
    };
    writes.writes.push_back({.place = "Redis metrics:steps",
                             .key = {"key"},
                             .before = row(count - 1),
                             .after = row(count),
                             .clock = writes.began,
                             .cause = Write::Cause::step,
                             .step = step});
}

/// Before each step of this name, as a line of the program would be.
void add_clutter(Record& record, const std::string& name, const Clutter& clutter) {
    // A step that waits for a lock has no event that shows when it began.
    if (!record.application || !record.application->writes || record.application->has_lock_wait)
        return;
    std::map<Step, std::ptrdiff_t> first_events;
    for (const ExecutedStep& action : executed_steps(record, 1))
        if (action.step.name() == name)
            first_events.emplace(action.step, action.event - record.events.data());
    std::map<std::ptrdiff_t, Step, std::greater<>> places;
    for (const auto& [step, event] : first_events) places.emplace(event, step);
    TrialWrites writes = *record.application->writes;
    std::size_t count = 0;
    for (const auto& [event, step] : places) {
        Step added = step;
        added.command = clutter.command;
        const auto at = std::ranges::find(record.steps, step) - record.steps.begin();
        make_room(record, writes, static_cast<std::size_t>(at));
        record.steps.insert(record.steps.begin() + at, added);
        record.traits[added] = {.is_for_broker = clutter.server == "Redis",
                                .changes_broker = clutter.counts,
                                .is_incidental = true,
                                .server = clutter.server,
                                .leaves_trace = clutter.counts,
                                .is_job = record.traits.at(step).is_job};
        const Event next = record.events.at(static_cast<std::size_t>(event));
        record.events.insert(record.events.begin() + event, {.at = next.at,
                                                             .who = next.who,
                                                             .message = 1,
                                                             .what = clutter.command,
                                                             .service = next.service,
                                                             .server = clutter.server,
                                                             .request = clutter.command,
                                                             .reply = clutter.reply,
                                                             .connection = 1'000'000});
        if (clutter.counts) add_count(writes, static_cast<std::size_t>(at) + 1, ++count);
    }
    record.application->writes = std::make_shared<const TrialWrites>(std::move(writes));
}

StoredRun with_clutter(StoredRun run, std::mt19937& random) {
    const std::vector<Step>& steps = run.evidence->facts.steps;
    std::vector<std::string> names;
    names.reserve(all_clutter.size());
    for (std::size_t i = 0; i < all_clutter.size(); ++i)
        names.push_back(steps.at(random() % steps.size()).name());
    const auto evidence = std::make_shared<Evidence>();
    evidence->facts = run.evidence->facts;
    for (Observation trial : run.evidence->trials()) {
        for (std::size_t i = 0; i < names.size(); ++i)
            add_clutter(trial.record, names[i], all_clutter.at(i));
        evidence->add(std::move(trial));
    }
    run.evidence = evidence;
    return run;
}

/// The kind of each finding, and each violation of each trial.
std::set<std::string> violations_in(const StoredRun& run, const Result& result) {
    std::set<std::string> all;
    const auto add = [&](const std::string& where, const Breach& breach) {
        all.insert(fmt::format("{}: {}", where, info_of(breach.promise).breach));
    };
    for (const Finding& each : result.campaign.value().findings) add("finding", each.breach);
    const Verdicts verdicts(*run.evidence, run.setup);
    for (const TrialId id : run.campaign) {
        const TrialPlan& plan = run.evidence->at(id).plan;
        const Record record = verdicts.assessed(plan, run.evidence->at(id).record);
        for (const Breach& breach : judge(record, {{1, 1}}))
            add(fmt::format("trial {}", id), breach);
    }
    return all;
}

TEST(HarmlessSteps, ChangeNoViolation) {
    constexpr std::uint32_t seeds = 3;
    std::size_t questions = 0;
    for (const auto& entry :
         std::filesystem::directory_iterator(house::source_root() / "tests/tester/corpus")) {
        if (entry.path().extension() != ".gz") continue;
        const StoredRun plain = read_evidence_file(entry.path());
        if (!plain.setup.compares_data() || plain.evidence->facts.steps.empty()) continue;
        const std::set<std::string> usual = violations_in(plain, review(plain, {}));
        for (std::uint32_t seed = 1; seed <= seeds; ++seed) {
            SCOPED_TRACE(fmt::format("{}, seed {}", entry.path().filename().string(), seed));
            std::mt19937 random(seed);
            StoredRun run = with_clutter(plain, random);
            const Result result = review(run, {});
            EXPECT_THAT(violations_in(run, result), testing::ContainerEq(usual));

            KnownBreaches answers;
            for (const Question& question : result.summary.questions)
                for (const auto& [claim, seen] : question.claims) answers.answer(claim, true);
            questions += answers.answers().count("Redis metrics:* is best effort");
            run.setup.claims = answers.answers();
            const Result answered = review(run, answers);
            EXPECT_THAT(answered.summary.questions, testing::IsEmpty());
            EXPECT_THAT(violations_in(run, answered), testing::ContainerEq(usual));
        }
    }
    EXPECT_GT(questions, 20U);
}

}  // namespace harmless_steps_test
}  // namespace redeliver::tester

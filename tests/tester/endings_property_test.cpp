// Properties of the verdict on random applications. As in a real run, `Verdicts` decides, and each
// trial that it asks for is run and added to the evidence.

#include <gtest/gtest.h>

#include "tester/campaign/coverage/evidence_gaps.h"
#include "tests/tester/random_application.h"

namespace redeliver::tester::recorded {
namespace endings_property_test {

constexpr std::uint32_t seeds = 100;

struct ModelRun {
    /// With `always`, even the baselines have that mutation.
    explicit ModelRun(std::uint32_t seed, const Disguise& disguise = {},
                      const Mutation& always = {})
        : application(seed, disguise), mutations({always}) {
        const Writes idle = application.run(0);
        evidence = stored(evidence_of([&](int n) { return application.run(n, always); }, idle));
        for (const RandomStatement& each : application.statements()) {
            if (always.times > 1) break;
            mutations.push_back({each.number, 0});
            if (each.verb <= RandomStatement::Verb::add) mutations.push_back({each.number, 2});
            if (each.value == RandomStatement::Value::child &&
                each.verb != RandomStatement::Verb::remove)
                mutations.push_back({each.number, 1, true});
        }
        for (std::uint32_t i = 0; i < mutations.size(); ++i)
            planned.push_back(run({.plan = {.fault = PlannedFault{{"COMMIT", 1, i}}}}));
        // The controls of a later trial may change what an earlier one needs.
        const Verdicts verdicts(evidence, setup);
        for (std::size_t size = 0;
             std::exchange(size, evidence.trials().size()) < evidence.trials().size();) {
            results.clear();
            for (const TrialId id : planned) {
                Verdict verdict = verdicts.of(id);
                for (; std::holds_alternative<TrialRequest>(verdict); verdict = verdicts.of(id))
                    run(std::get<TrialRequest>(verdict));
                const Record& record = std::get<Record>(verdict);
                const bool asks = !record.application.value().assumptions.empty();
                results.push_back(asks ? "question" : verdict_of(record));
            }
        }
    }

    TrialId run(const TrialRequest& request) {
        const int n = static_cast<int>(evidence.trials().size());
        const std::uint32_t mutation = request.plan.fault ? request.plan.fault->at.occurrence : 0;
        return evidence
            .add({request, record_of(trial(n, application.run(n, mutations.at(mutation))))})
            .id;
    }

    /// The places that the `result` line names as blind spots.
    std::set<std::string> blind_spots() const {
        std::set<std::string> names;
        for (const Gap& gap : evidence_gaps(evidence, setup))
            if (gap.prevents_pass || gap.text.starts_with("the loss or repeat"))
                for (const auto word :
                     words_in(std::string_view(gap.text).substr(gap.text.rfind(':') + 1), "._"))
                    names.emplace(word);
        return names;
    }

    RandomApplication application;
    std::vector<Mutation> mutations;
    Setup setup = setup_of();
    Evidence evidence;
    std::vector<TrialId> planned;
    /// One for each mutation.
    std::vector<std::string> results;
};

const ModelRun& plain_run(std::uint32_t seed) {
    static std::map<std::uint32_t, ModelRun> runs;
    return runs.try_emplace(seed, seed).first->second;
}

TEST(EndingsProperty, EveryLostOrRepeatedWriteIsNoticedOrNamed) {
    int mutations = 0;
    int noticed = 0;
    for (std::uint32_t seed = 0; seed < 3 * seeds; ++seed) {
        const ModelRun& run = plain_run(seed);
        EXPECT_EQ(run.results[0], "") << "false alarm with seed " << seed;
        const std::set<std::string> named = run.blind_spots();
        for (std::size_t i = 1; i < run.mutations.size(); ++i) {
            const Mutation& mutation = run.mutations[i];
            const std::string place = run.application.place_of(
                run.application.statements().at(static_cast<std::size_t>(mutation.statement)));
            EXPECT_TRUE(!run.results[i].empty() || named.contains(place))
                << "seed " << seed << ": the write to " << place << " runs " << mutation.times
                << " times";
            ++mutations;
            noticed += run.results[i].empty() ? 0 : 1;
        }
    }
    // Naming everything would satisfy the property too.
    EXPECT_GT(noticed, mutations * 9 / 10);
}

/// A name may turn a finding into a question, but neither of them into a pass.
bool agree(const std::vector<std::string>& renamed, const std::vector<std::string>& plain) {
    return std::ranges::equal(renamed, plain, [](const std::string& one, const std::string& other) {
        return one == other ||
               (!one.empty() && !other.empty() && (one == "question" || other == "question"));
    });
}

TEST(EndingsProperty, NamesMakeNoPass) {
    const Disguise renamed = {{"people", "deliveries", "audit_log"},
                              {"person_id", "delivery_id", "nr"},
                              "owner",
                              "updated_at"};
    int doubled = 0;
    for (std::uint32_t seed = 0; seed < seeds; ++seed) {
        EXPECT_PRED2(agree, ModelRun(seed, renamed).results, plain_run(seed).results)
            << "seed " << seed;
        if (plain_run(seed).application.statements()[0].verb != RandomStatement::Verb::insert)
            continue;
        const std::vector<std::string> results = ModelRun(seed, {}, {0, 2}).results;
        EXPECT_PRED2(agree, ModelRun(seed, renamed, {0, 2}).results, results) << "seed " << seed;
        doubled += results[0] == "TWICE" ? 1 : 0;
    }
    EXPECT_GT(doubled, 10);
}

TEST(EndingsProperty, TheSizeOfACounterChangesNoVerdict) {
    const std::int64_t now = std::chrono::system_clock::to_time_t(start_of(0));
    const std::array<std::int64_t, 6> totals = {0,          -5000, 1'750'000'000,
                                                now - 1000, now,   1000 * now};
    for (std::uint32_t seed = 0; seed < 2 * seeds; ++seed) {
        const ModelRun run(seed, {.first_total = totals.at(seed % totals.size())});
        EXPECT_EQ(run.results, plain_run(seed).results) << "seed " << seed;
        EXPECT_EQ(run.blind_spots(), plain_run(seed).blind_spots()) << "seed " << seed;
    }
}

TEST(EndingsProperty, TheOrderOfTrialsChangesNoVerdict) {
    int widened = 0;
    for (std::uint32_t seed = 0; seed < 2 * seeds; ++seed) {
        const ModelRun& run = plain_run(seed);
        std::vector<Observation> rest(run.evidence.trials().begin(), run.evidence.trials().end());
        std::mt19937 random(seed);
        std::map<TrialId, TrialId> new_ids = {{0, 0}};
        Evidence shuffled;
        while (!rest.empty()) {
            std::swap(rest[random() % rest.size()], rest.back());
            Observation& next = rest.back();
            if (!new_ids.contains(next.parent)) continue;
            next.parent = new_ids.at(next.parent);
            new_ids[next.id] = shuffled.add(next).id;
            rest.pop_back();
        }
        const Verdicts verdicts(shuffled, run.setup);
        for (std::size_t i = run.planned.size(); i-- > 0;)
            EXPECT_EQ(verdict_of(std::get<Record>(verdicts.of(new_ids.at(run.planned[i])))),
                      run.results[i])
                << "seed " << seed;
        widened += verdicts.references().baseline()->evidence().controls.empty() ? 0 : 1;
    }
    // Only a control can make the order matter.
    EXPECT_GT(widened, 5);
}

}  // namespace endings_property_test
}  // namespace redeliver::tester::recorded

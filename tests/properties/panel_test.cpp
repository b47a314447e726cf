#include "properties/chat/panel.h"

#include <gmock/gmock.h>

#include "tests/properties/story.h"

namespace redeliver::properties {
namespace panel_test {

using namespace story;
using As = model::Judged::As;

class PanelTest : public testing::Test {
protected:
    /// One panel sees all histories of a test, as it does all trials of a campaign.
    void expect_as_if_alone(std::vector<Step> written) {
        History steps = history(std::move(written));
        sim::SubjectTable subjects{1};
        sim::Recorder recorder{subjects};
        panel.watch(recorder, {broker, database});
        Ledger ledger;
        RarePaths paths;
        paths.start({broker, database});
        for (Step& step : steps) {
            recorder.append(step);
            ledger.observe(step);
            paths.observe(step);
        }

        EXPECT_EQ(panel.paths().counts(), paths.counts());
        const Totals together = panel.ledger().totals();
        const Totals alone = ledger.totals();
        for (const NamedTotal& total : named_totals())
            EXPECT_EQ(together.*total.value, alone.*total.value) << total.name;
        verdicts.clear();
        for (const PromiseInfo& promise : promises()) {
            const Verdict expected = judge(*make_property(promise.name, terms), steps);
            const Verdict& verdict =
                verdicts.emplace_back(panel.conclude(verdicts.size(), sim::Ending::quiet));
            EXPECT_EQ(verdict.holds, expected.holds) << promise.name;
            EXPECT_EQ(verdict.subject, expected.subject) << promise.name;
            EXPECT_EQ(verdict.evidence, expected.evidence) << promise.name;
            EXPECT_EQ(verdict.excused, expected.excused) << promise.name;
        }
    }

    Terms terms{.excuse = Terms::Excuse::forgotten};
    Panel panel{terms};
    std::vector<Verdict> verdicts;
};

TEST_F(PanelTest, ShowsRequestsOnceSomethingIsJudgedPoisonInEachTrial) {
    const auto overtaken_after = [](std::vector<Step> requests) {
        std::vector<Step> steps = {submitted(run(6), Content::poison), accepted(run(6)),
                                   added(run(6), 10), delivered(run(6), 10, worker_1, 3),
                                   judged(run(6), worker_1, 3, As::poison)};
        steps.insert(steps.end(), requests.begin(), requests.end());
        steps.insert(steps.end(), {claimed(run(6), 10, worker_1, worker_2, 4),
                                   judged(run(6), worker_2, 4, As::poison), failed(run(6)),
                                   dead_lettered(run(6), 500), acknowledged(run(6), 10, worker_2)});
        return steps;
    };
    const Step request = sent(run(6), worker_1, Operation::exec);

    expect_as_if_alone(overtaken_after({request, arrived(run(6), worker_1, Operation::exec)}));
    EXPECT_EQ(verdicts[2].holds, Holds::violated);
    expect_as_if_alone(overtaken_after({request}));
    EXPECT_EQ(verdicts[2].holds, Holds::holds);
}

TEST_F(PanelTest, ComesToWhatEachWouldAloneWhenOldRunsArePackedAndComeBack) {
    constexpr std::uint32_t messages = 6'000;
    std::vector<Step> steps;
    for (std::uint32_t number = 1; number <= messages; ++number) {
        const Subject id = run(number);
        steps.insert(steps.end(), {submitted(id), accepted(id, number % 7), added(id, number),
                                   answered(id, id), delivered(id, number, worker_1),
                                   work_started(id, worker_1), work_finished(id, worker_1)});
        if (number % 700 == 0) continue;
        steps.insert(steps.end(),
                     {replied(id), became(id, Status::done), acknowledged(id, number, worker_1)});
    }
    for (std::uint32_t number = messages; number > 600; --number)
        if (number % 7 == 1 && number % 50 < 2)
            steps.push_back(database_forgot(run(number), model::DatabaseForgot::What::reply));
    steps.insert(steps.end(), {database_forgot(run(messages), model::DatabaseForgot::What::reply),
                               replied(run(700)), replied(run(800)), accepted(run(900, 2)),
                               work_started(run(1'000), worker_2)});

    expect_as_if_alone(steps);
    expect_as_if_alone({submitted(run(700)), accepted(run(700))});
}

TEST_F(PanelTest, KeepsOnlyTheLedgerForWhoAsksNoMore) {
    expect_as_if_alone({submitted(run(5)), accepted(run(5))});
    sim::SubjectTable subjects{1};
    sim::Recorder recorder{subjects};

    panel.keep_ledger(recorder);
    for (Step& step : history({submitted(run(6)), accepted(run(6))})) recorder.append(step);

    EXPECT_EQ(panel.ledger().totals().accepted, 1u);
}

}  // namespace panel_test
}  // namespace redeliver::properties

#include "sim/agenda.h"

#include <map>
#include <tuple>
#include <vector>

#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>

#include "sim/ensure.h"

namespace redeliver::sim {
namespace agenda_test {

using std::chrono::seconds;
using testing::ElementsAre;

Agenda::Event event_at(Duration instant, std::uint32_t index) {
    return {.at = at(instant), .index = index};
}

std::vector<std::uint32_t> take_all(Agenda& agenda) {
    std::vector<std::uint32_t> taken;
    while (!agenda.empty()) taken.push_back(agenda.take_next().index);
    return taken;
}

TEST(Agenda, TakesTheEarliestEventFirst) {
    Agenda agenda;
    for (const std::uint32_t second : {3u, 1u, 2u})
        agenda.schedule(event_at(seconds{second}, second));
    EXPECT_THAT(take_all(agenda), ElementsAre(1, 2, 3));
}

TEST(Agenda, BreaksTiesInTimeByPriorityAndThenByOrderOfScheduling) {
    Agenda agenda;
    agenda.schedule(event_at(seconds{1}, 10), 1);
    agenda.schedule(event_at(seconds{1}, 20), 0);
    agenda.schedule(event_at(seconds{1}, 30), 1);
    agenda.schedule(event_at(seconds{1}, 40), 0);
    EXPECT_THAT(take_all(agenda), ElementsAre(20, 40, 10, 30));
}

TEST(Agenda, PutsAnEarlierInstantBeforeABetterPriority) {
    Agenda agenda;
    agenda.schedule(event_at(seconds{2}, 2), 0);
    agenda.schedule(event_at(seconds{1}, 1), 9);
    EXPECT_THAT(take_all(agenda), ElementsAre(1, 2));
}

TEST(Agenda, ShrinksAtOnceWhenAnEventIsCancelled) {
    Agenda agenda;
    agenda.schedule(event_at(seconds{1}, 1));
    const auto unwanted = agenda.schedule(event_at(seconds{2}, 2));
    EXPECT_TRUE(agenda.cancel(unwanted));
    EXPECT_EQ(agenda.size(), 1u);
    EXPECT_THAT(take_all(agenda), ElementsAre(1));
}

TEST(Agenda, HandleOfATakenEventNamesNothingEvenWhenItsSlotIsUsedAgain) {
    Agenda agenda;
    const auto taken = agenda.schedule(event_at(seconds{1}, 1));
    agenda.take_next();
    agenda.schedule(event_at(seconds{2}, 2));
    EXPECT_FALSE(agenda.cancel(taken));
    EXPECT_EQ(agenda.size(), 1u);
}

TEST(Agenda, CancelsAnEventOnlyOnce) {
    Agenda agenda;
    const auto handle = agenda.schedule(event_at(seconds{1}, 1));
    EXPECT_TRUE(agenda.cancel(handle));
    EXPECT_FALSE(agenda.cancel(handle));
}

TEST(Agenda, DefaultHandleNamesNothing) {
    Agenda agenda;
    agenda.schedule(event_at(seconds{1}, 1));
    EXPECT_FALSE(agenda.cancel({}));
}

TEST(Agenda, IsClearUpToItsNextEventAndNotAtIt) {
    Agenda agenda;
    EXPECT_EQ(agenda.next_at(), Instant::max());
    const auto scheduled = agenda.schedule(event_at(seconds{2}, 1));
    agenda.post(event_at(seconds{4}, 2), agenda.take_ticket());
    EXPECT_TRUE(agenda.is_clear_through(at(seconds{1})));
    EXPECT_FALSE(agenda.is_clear_through(at(seconds{2})));
    agenda.cancel(scheduled);
    EXPECT_TRUE(agenda.is_clear_through(at(seconds{3})));
    EXPECT_FALSE(agenda.is_clear_through(at(seconds{4})));
}

TEST(Agenda, ShowsNothingAtAGlanceFromItsHorizonOn) {
    Agenda agenda;
    agenda.post(event_at(seconds{2}, 1), agenda.take_ticket());
    EXPECT_NE(agenda.soon(), nullptr);
    agenda.set_horizon(at(seconds{2}));
    EXPECT_EQ(agenda.soon(), nullptr);
    agenda.set_horizon(at(seconds{1}));
    EXPECT_FALSE(agenda.is_clear_through(at(seconds{1})));
    EXPECT_THAT(take_all(agenda), ElementsAre(1));
}

TEST(Agenda, PutsAnEventWhereItsTicketWasTaken) {
    Agenda agenda;
    agenda.schedule(event_at(seconds{1}, 1));
    const Agenda::Ticket ticket = agenda.take_ticket();
    agenda.post(event_at(seconds{1}, 3), agenda.take_ticket());
    agenda.schedule(event_at(seconds{1}, 2), ticket);
    EXPECT_THAT(take_all(agenda), ElementsAre(1, 2, 3));
}

TEST(Agenda, ForgetsEverythingWhenCleared) {
    Agenda agenda;
    const auto forgotten = agenda.schedule(event_at(seconds{1}, 1));
    agenda.clear();
    EXPECT_TRUE(agenda.empty());
    EXPECT_FALSE(agenda.cancel(forgotten));
}

TEST(Agenda, RefusesToTakeFromAnEmptyOne) {
    Agenda agenda;
    EXPECT_THROW(agenda.take_next(), HarnessError);
}

/// The specification: events sorted by what the agenda promises, with the handles to cancel them.
using SortedEvents = std::map<std::tuple<Instant, std::uint16_t, std::uint32_t>, Agenda::Handle>;

void schedule_in_both(Agenda& agenda, SortedEvents& specified, std::uint32_t index) {
    const auto instant = at(std::chrono::milliseconds{30} * *rc::gen::inRange(0, 5));
    const auto priority = *rc::gen::inRange<std::uint16_t>(0, 3);
    if (priority == 0 && *rc::gen::inRange(0, 3) > 0) {
        agenda.post({.at = instant, .index = index}, agenda.take_ticket());
        specified[{instant, priority, index}] = {};
        return;
    }
    specified[{instant, priority, index}] =
        agenda.schedule({.at = instant, .index = index}, priority);
}

void cancel_in_both(Agenda& agenda, SortedEvents& specified) {
    const auto which = *rc::gen::inRange<std::size_t>(0, specified.size());
    const auto chosen = std::next(specified.begin(), static_cast<std::ptrdiff_t>(which));
    if (chosen->second.item != nullptr) {
        RC_ASSERT(agenda.cancel(chosen->second));
    } else {  // What was posted has a name only for who looks ahead.
        std::vector<Agenda::Due> due;
        agenda.due_within(seconds{1}, due);
        RC_ASSERT(agenda.take(due[which].handle).index == std::get<2>(chosen->first));
    }
    specified.erase(chosen);
}

void take_from_both(Agenda& agenda, SortedEvents& specified) {
    const Agenda::Event* const soon = agenda.soon();
    if (soon != nullptr) agenda.take_soon();
    const auto taken = soon != nullptr ? *soon : agenda.take_next();
    const auto& [instant, priority, index] = specified.begin()->first;
    RC_ASSERT(taken.at == instant);
    RC_ASSERT(taken.index == index);
    specified.erase(specified.begin());
}

/// Most of it is never near: deadlines that are cancelled, of many who wait at a time.
TEST(Agenda, TakesWhatIsLeftOfManyFarEventsInTheirOrder) {
    Agenda agenda;
    std::vector<Agenda::Handle> deadlines;
    std::vector<std::uint32_t> left;
    for (std::uint32_t number = 0; number < 1000; ++number) {
        const std::uint32_t second = 1 + number * 7 % 1000;
        deadlines.push_back(agenda.schedule(event_at(seconds{second}, second)));
    }
    for (std::uint32_t number = 0; number < 1000; ++number) {
        const std::uint32_t second = 1 + number * 7 % 1000;
        if (second % 10 != 0) {
            EXPECT_TRUE(agenda.cancel(deadlines[number]));
        }
    }
    for (std::uint32_t second = 10; second <= 1000; second += 10) left.push_back(second);
    EXPECT_EQ(agenda.size(), left.size());
    EXPECT_EQ(agenda.next_at(), at(seconds{10}));
    EXPECT_EQ(take_all(agenda), left);
}

TEST(Agenda, TakesTheLastInstantThereIs) {
    Agenda agenda;
    agenda.schedule({.at = Instant::max(), .index = 1});
    agenda.post({.at = Instant::max(), .index = 3}, agenda.take_ticket());
    agenda.schedule(event_at(seconds{1}, 2));
    EXPECT_THAT(take_all(agenda), ElementsAre(2, 1, 3));
}

/// More are due soon than the short list is walked for.
RC_GTEST_PROP(Agenda, TellsWhatIsDueWithinSomeTimeHoweverManyThereAre, ()) {
    Agenda agenda;
    SortedEvents specified;
    for (std::uint32_t index = 0; index < 200; ++index) schedule_in_both(agenda, specified, index);
    while (!specified.empty()) {
        constexpr std::chrono::milliseconds slack{30};
        const Instant limit = std::get<0>(specified.begin()->first) + slack;
        std::vector<std::uint32_t> wanted, told;
        for (const auto& [key, handle] : specified)
            if (std::get<0>(key) <= limit) wanted.push_back(std::get<2>(key));
        std::vector<Agenda::Due> due;
        agenda.due_within(slack, due);
        for (const Agenda::Due& each : due) told.push_back(each.event.index);
        RC_ASSERT(told == wanted);
        for (int each = 0; each < 10; ++each) {
            take_from_both(agenda, specified);
            cancel_in_both(agenda, specified);
        }
    }
}

RC_GTEST_PROP(Agenda, BehavesLikeASortedMap, ()) {
    Agenda agenda;
    SortedEvents specified;
    const auto actions = *rc::gen::container<std::vector<int>>(rc::gen::inRange(0, 4));
    for (std::uint32_t index = 0; index < actions.size(); ++index) {
        if (specified.empty() || actions[index] < 2) {
            schedule_in_both(agenda, specified, index);
        } else if (actions[index] == 2) {
            cancel_in_both(agenda, specified);
        } else {
            take_from_both(agenda, specified);
        }
        RC_ASSERT(agenda.size() == specified.size());
    }
    while (!specified.empty()) take_from_both(agenda, specified);
    RC_ASSERT(agenda.empty());
}

}  // namespace agenda_test
}  // namespace redeliver::sim

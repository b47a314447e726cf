#include "properties/checking/run_table.h"

#include <gmock/gmock.h>

#include <utility>
#include <vector>

#include "sim/ensure.h"
#include "tests/properties/story.h"

namespace redeliver::properties {
namespace run_table_test {

using story::run;
using testing::ElementsAre;
using testing::Pair;

struct Small {
    std::uint8_t value = 7;
};
struct Large {
    std::uint64_t value = 9;
};

TEST(Runs, AreTheSubjectsOfSixteenSeriesAndHaveTheirFirstIdForAnIntention) {
    for (std::uint32_t series = 0; series <= sim::max_series; ++series) {
        for (const std::uint32_t number : {0u, 6u, 1u << 24, sim::max_subject_number}) {
            const sim::Subject subject = sim::subject_of(series, number);
            EXPECT_EQ(model::is_run(subject), series >= 2 && series < 18) << series;
            EXPECT_EQ(model::intention_of(subject), run(number)) << series;
        }
    }
}

class SharedRows : public testing::Test {
protected:
    static constexpr std::uint32_t many = 10'000;

    /// From the highest number down, so that places are not numbers.
    void fill() {
        for (std::uint32_t number = many; number > 0; --number) {
            first[run(number)].value = static_cast<std::uint8_t>(number);
            second[run(number)].value = static_cast<std::uint8_t>(number / 3);
            large[run(number)].value = std::uint64_t{number} << 30;
            places.pack_old();
        }
    }

    RunPlaces places;
    RunTable<Small> first{&places};
    RunTable<Small> second{&places};
    RunTable<Large> large{&places};
};

TEST_F(SharedRows, AreFreshForAllWhenOneHasUsedThem) {
    first[run(6)].value = 1;

    EXPECT_EQ(second[run(6)].value, 7);
    EXPECT_EQ(large[run(6)].value, 9u);
    EXPECT_EQ(first.find(run(5)), nullptr);
    EXPECT_EQ(first.copy_of(run(5)).value, 7);
    EXPECT_EQ(first[run(6)].value, 1);
}

TEST_F(SharedRows, AreForgottenWithThePlaces) {
    first[run(6)].value = 1;

    places.clear();

    EXPECT_EQ(first.find(run(6)), nullptr);
    EXPECT_EQ(first[run(6)].value, 7);
}

TEST_F(SharedRows, AreReadInPartWithoutBeingOpened) {
    fill();
    const std::size_t open = places.rows().open_pages();

    for (std::uint32_t number = 1; number <= many; ++number) {
        ASSERT_EQ(second.copy_of(run(number)).value, static_cast<std::uint8_t>(number / 3));
        ASSERT_EQ(large.copy_of(run(number)).value, std::uint64_t{number} << 30);
    }
    std::uint32_t visited = 0;
    large.for_each_value([&](std::uint32_t place, const Large& each) {
        ASSERT_EQ(place, visited++);
        ASSERT_EQ(each.value, std::uint64_t{many - place} << 30);
    });

    EXPECT_EQ(visited, many);
    EXPECT_EQ(large.run_at(1'000), run(9'000));
    EXPECT_LE(open, 7u);
    EXPECT_EQ(places.rows().open_pages(), open);
}

TEST_F(SharedRows, KeepWhatIsWrittenToTheLastRunAfterItsRowWasPacked) {
    fill();
    first[run(9'000)].value = 1;
    // So many further pages that its own is due again.
    for (std::uint32_t number = many; number < 2 * many; ++number) first[run(number)];
    first[run(9'000)].value = 2;
    places.pack_old();

    ++first[run(9'000)].value;
    first[run(1)];

    EXPECT_EQ(first.copy_of(run(9'000)).value, 3);
}

TEST_F(SharedRows, AreVisitedInTheOrderOfTheirNumbersWhereWanted) {
    fill();
    for (const sim::Subject each : {run(3, 2), run(9'000), run(4)}) large[each].value = 1;
    std::vector<std::pair<sim::Subject, std::uint64_t>> visited;

    large.for_each_if([](const Large& each) { return each.value == 1; },
                      [&](sim::Subject subject, const Large& each) {
                          visited.emplace_back(subject, each.value);
                      });

    EXPECT_THAT(visited, ElementsAre(Pair(run(4), 1), Pair(run(9'000), 1), Pair(run(3, 2), 1)));
}

TEST_F(SharedRows, TakeNoFurtherTableOnceThereAreAny) {
    first[run(6)];

    EXPECT_THROW(RunTable<Small>{&places}, sim::HarnessError);
}

}  // namespace run_table_test
}  // namespace redeliver::properties

#include "sim/names.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "sim/ensure.h"

namespace redeliver::sim {
namespace names_test {

const std::vector<Series> series = {{"run-", ""}, {"run-", "b"}, {"session-", ""}};
constexpr std::uint32_t runs = first_free_series;
constexpr std::uint32_t second_runs = first_free_series + 1;

TEST(Subjects, AreWrittenAsPrefixNumberSuffix) {
    EXPECT_EQ(subject_text(series, subject_of(runs, 6)), "run-6");
    EXPECT_EQ(subject_text(series, subject_of(second_runs, 6)), "run-6b");
}

TEST(Subjects, SeriesThatDifferBySuffixOnlyAreToldApart) {
    EXPECT_EQ(parse_subject(series, "run-6"), subject_of(runs, 6));
    EXPECT_EQ(parse_subject(series, "run-6b"), subject_of(second_runs, 6));
}

TEST(Subjects, OfNoSeriesHaveNoText) {
    EXPECT_EQ(subject_text(series, Subject::none), std::nullopt);
    EXPECT_EQ(subject_text(series, subject_of(NodeId{3})), std::nullopt);
    EXPECT_EQ(subject_text(series, subject_of(first_free_series + 3, 1)), std::nullopt);
}

class NoSubject : public testing::TestWithParam<const char*> {};

TEST_P(NoSubject, IsParsed) { EXPECT_EQ(parse_subject(series, GetParam()), std::nullopt); }

INSTANTIATE_TEST_SUITE_P(Texts, NoSubject,
                         testing::Values("", "run-", "run-0", "run-06", "run--6", "run-+6",
                                         "run- 6", "run-6 ", " run-6", "xrun-6", "run-6c", "run-b",
                                         "worker-1", "run-134217728", "run-4294967297",
                                         "run-99999999999999"));

TEST(Subjects, TheLargestNumberFits) {
    EXPECT_EQ(parse_subject(series, "run-134217727"), subject_of(runs, max_subject_number));
}

/// Cases hold hashes of steps, and these what a subject's number is.
TEST(Subjects, AreWhatTheyWereWhenNumbersHad24Bits) {
    EXPECT_EQ(static_cast<std::uint32_t>(subject_of(2, 6)), 0x0200'0006u);
    EXPECT_EQ(static_cast<std::uint32_t>(subject_of(17, 0xff'ffff)), 0x11ff'ffffu);
}

RC_GTEST_PROP(Subjects, SurviveBeingWrittenAndRead, ()) {
    const auto which = *rc::gen::inRange(runs, runs + 3);
    const auto number = *rc::gen::inRange<std::uint32_t>(1, max_subject_number + 1);
    const Subject subject = subject_of(which, number);
    RC_ASSERT(parse_subject(series, *subject_text(series, subject)) == subject);
    RC_ASSERT(series_of(subject) == which);
    RC_ASSERT(number_of(subject) == number);
}

TEST(Names, FollowTheOrderOfFirstUse) {
    Names names;
    EXPECT_EQ(names.intern("alice"), Name{1});
    EXPECT_EQ(names.intern("bob"), Name{2});
    EXPECT_EQ(names.intern("alice"), Name{1});
    EXPECT_EQ(names.size(), 2u);
}

TEST(Names, GiveTheirTextBack) {
    Names names;
    const Name alice = names.intern("alice");
    for (int other = 0; other < 1000; ++other) names.intern(std::to_string(other));
    EXPECT_EQ(names.text(alice), "alice");
    EXPECT_EQ(names.text(Name::none), "");
}

TEST(Names, OfAnotherWorldAreNoticed) {
    Names names;
    EXPECT_THROW(names.text(Name{1}), HarnessError);
}

TEST(Names, KeepTheirNumbersAndTextsHoweverManyFollow) {
    Names names;
    const std::string_view first = names.text(names.intern("1"));

    for (int round = 0; round < 2; ++round)
        for (std::uint32_t number = 1; number <= 40; ++number)
            EXPECT_EQ(names.intern(std::to_string(number)), Name{number});

    EXPECT_EQ(names.size(), 40u);
    EXPECT_EQ(names.text(Name{17}), "17");
    EXPECT_EQ(names.text(Name{1}).data(), first.data());
}

TEST(SubjectTexts, AreReadAsTheyAreWrittenWhateverTheirLength) {
    for (std::size_t letters = 0; letters < 40; ++letters) {
        const std::vector<Series> one = {{std::string(letters, 'p'), "sx"}};
        for (const std::uint32_t number : {1u, 10u, max_subject_number}) {
            const std::string text = one[0].prefix + std::to_string(number) + "sx";
            EXPECT_EQ(subject_text(one, subject_of(first_free_series, number)), text);
            EXPECT_EQ(parse_subject(one, text), subject_of(first_free_series, number));
        }
        for (const char* const digits :
             {"", "0", "01", "134217728", "4294967297", "1/", "1:", "-1"})
            EXPECT_EQ(parse_subject(one, one[0].prefix + digits + "sx"), std::nullopt) << digits;
    }
}

}  // namespace names_test
}  // namespace redeliver::sim

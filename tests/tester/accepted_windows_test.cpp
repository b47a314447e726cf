#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/campaign/result/findings_to_accept.h"
#include "tester/setup/accept/accept_upgrade.h"
#include "tests/tester/located_trials.h"

namespace redeliver::tester {
namespace accepted_windows_test {

using located_trials::course_of;
using located_trials::lost;
using located_trials::trial;
using located_trials::twice;
using testing::ElementsAre;
using testing::HasSubstr;

class AcceptedWindowsTest : public testing::Test {
protected:
    static bool accepts(const KnownBreaches& file, const Tried& tried) {
        return file.has(tried.breaches.front(), plan_of(tried));
    }
    static KnownBreaches accepting(const std::vector<Tried>& trials) {
        CampaignResult result;
        result.tried = trials;
        return {accepting_everything(result, true).text(), "accept.txt"};
    }

    const located_trials::CoursePointer job = course_of("job", {"A", "B \"#1\"", "C", "D", "E"});
    const KnownBreaches known = accepting({trial(job, 2, {lost("mail"), lost("letters", "sent")}),
                                           trial(job, 3, {lost("mail")}),
                                           trial(job, 3, {lost("mail")}, Fault::request_lost)});
};

TEST_F(AcceptedWindowsTest, AreOneLineWithBothBounds) {
    EXPECT_THAT(
        known.text(),
        testing::EndsWith("\nwindow  gap error  LOST \"letters.sent\" \"mail\"  in \"job\"  "
                          "after \"B \\\"#1\\\"\"  before \"D\"\n"));
    EXPECT_EQ(known.size(), 1U);
}

TEST_F(AcceptedWindowsTest, CoverAnyFaultOfTheirShapesAndLessDamage) {
    EXPECT_TRUE(accepts(known, trial(job, 2, {lost("mail")}, Fault::terminated)));
    EXPECT_TRUE(accepts(known, trial(job, 2, {lost("letters", "sent")}, Fault::long_outage)));
    Harm wrong = lost("letters", "sent");
    wrong.kind = Promise::none_different;
    EXPECT_TRUE(accepts(known, trial(job, 3, {wrong})));
}

TEST_F(AcceptedWindowsTest, OfALostMailCoverNoWrongOne) {
    const Harm wrong = {Harm::Rank::sent, Promise::none_different, "mail", "text"};
    EXPECT_FALSE(accepts(known, trial(job, 3, {wrong})));
    EXPECT_TRUE(accepts(accepting({trial(job, 3, {lost("mail")}), trial(job, 2, {wrong})}),
                        trial(job, 2, {wrong})));
}

TEST_F(AcceptedWindowsTest, CoverNoNewPlaceNoWorseDamageAndNoWiderWindow) {
    EXPECT_FALSE(accepts(known, trial(job, 2, {lost("mail"), lost("orders")})));
    EXPECT_FALSE(accepts(known, trial(job, 2, {lost("letters")})));
    EXPECT_FALSE(accepts(known, trial(job, 2, {twice("mail")})));
    EXPECT_FALSE(accepts(known, trial(job, 1, {lost("mail")})));
    EXPECT_FALSE(accepts(known, trial(job, 4, {lost("mail")})));
    EXPECT_FALSE(accepts(known, trial(job, 2, {lost("mail")}, Fault::requests_overlap)));
    EXPECT_FALSE(accepts(known, trial(job, 2, {lost("mail")}, Fault::empty_restart)));
    EXPECT_FALSE(accepts(known, trial(course_of("job", {"A", "X", "C", "D"}), 2, {lost("mail")})));
    Tried elsewhere = trial(job, 2, {lost("mail")});
    elsewhere.breaches[0].operation = "POST /other";
    EXPECT_FALSE(accepts(known, elsewhere));
}

TEST_F(AcceptedWindowsTest, GoByTheEffectsThatConcurrentCodeHasDone) {
    const auto with_other_order = [&](std::uint32_t position, std::uint32_t effect) {
        Tried tried = trial(job, position, {lost("mail")});
        tried.breaches[0].site.out_of_order = {effect};
        return tried;
    };
    EXPECT_TRUE(accepts(known, with_other_order(0, 1)));
    EXPECT_TRUE(accepts(known, with_other_order(4, 3)));
    EXPECT_FALSE(accepts(known, with_other_order(0, 2)));
    EXPECT_FALSE(accepts(known, with_other_order(4, 2)));
}

TEST_F(AcceptedWindowsTest, NeedTheSameCompanions) {
    const Tried plain = trial(job, 2, {lost("mail")});
    Tried refunded = plain;
    refunded.breaches[0].companions = {"refunds"};
    EXPECT_TRUE(accepts(accepting({refunded}), refunded));
    EXPECT_FALSE(accepts(accepting({refunded}), plain));
    EXPECT_FALSE(accepts(accepting({plain}), refunded));
}

TEST_F(AcceptedWindowsTest, LeaveDamageWithoutAShapeToItsFault) {
    const Tried copy = trial(job, 0, {twice("x")}, Fault::published_twice);
    const KnownBreaches file = accepting({copy});
    EXPECT_THAT(file.text(), HasSubstr("fault  published twice"));
    EXPECT_TRUE(accepts(file, copy));
}

TEST_F(AcceptedWindowsTest, AreRefusedWithWhatIsWrong) {
    for (const auto& [line, message] :
         {std::pair(R"(window gap LOST "mail" after "A")", "incomplete window"),
          std::pair(R"(window gap LOST mail)", "found 'mail', expected a name in double quotes"),
          std::pair(R"(window gap LOST "mail)", "expected a name in double quotes"),
          std::pair(R"(window hole LOST "mail")", "expected a shape such as gap")})
        EXPECT_THAT([&] { return KnownBreaches(line, "accept.txt"); },
                    testing::ThrowsMessage<scenarios::BadInput>(HasSubstr(message)));
}

TEST_F(AcceptedWindowsTest, ReplaceOnlyTheFaultLinesThatTheyCover) {
    CampaignResult result;
    result.tried = {trial(job, 2, {twice("x")}), trial(job, 3, {twice("x")}),
                    trial(job, 0, {twice("x")}, Fault::published_twice),
                    trial(job, 4, {twice("x")})};
    for (std::size_t i = 0; i < 3; ++i) result.tried[i].breaches[0].new_damage.clear();
    const std::string kept =
        "# Ours\r\nTWICE  published twice  A in job\r\nLOST  paused  C in job\r\n";

    const auto change = windows_for_faults("TWICE  killed before  C in job\r\n" + kept +
                                               "finding  TWICE\r\n  fault  killed before  D in job",
                                           windows_of_accepted(result), every_breach(result));

    ASSERT_TRUE(change);
    EXPECT_EQ(change->rest, kept);
    EXPECT_EQ(change->removed.size(), 3U);
    EXPECT_THAT(change->added.windows, ElementsAre(testing::Field(&AcceptedWindow::before, "D")));
}

}  // namespace accepted_windows_test
}  // namespace redeliver::tester

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/setup/accept/known.h"

namespace redeliver::tester {
namespace accepted_findings_test {

using How = RowDifference::How;
using testing::ElementsAre;
using testing::HasSubstr;

RowDifference missing_mail(const std::string& reader) {
    return {.how = How::missing, .table = "mail", .cells = {{"to", reader}}};
}

RowDifference wrong(const std::string& column, const std::string& value) {
    return {.how = How::different,
            .operation = Operation::update,
            .table = "letters",
            .cells = {{column, value}}};
}

Breach breach(std::vector<RowDifference> rows, Promise promise = Promise::none_lost,
              const std::string& operation = "POST /letters") {
    return {.promise = promise,
            .message = 1,
            .ending = {.rows = std::move(rows)},
            .operation = operation};
}

TrialPlan fault_at(const std::string& step, Fault fault = Fault::request_lost,
                   std::uint32_t occurrence = 1) {
    return {.fault = PlannedFault{{step, 1, occurrence}, fault}};
}

KnownBreaches accepting(const Breach& found, const TrialPlan& plan) {
    AcceptedFinding finding = {.promise = found.promise, .operation = found.operation};
    finding.add(found, plan);
    KnownBreaches written;
    written.add(Acceptance{.findings = {finding}});
    return {written.text(), "accept.txt"};
}

class AcceptedFindingsTest : public testing::Test {
protected:
    const Breach lost = breach({missing_mail("ann"), wrong("sent", "2")});
    const TrialPlan at_mail = fault_at("send mail");
    const KnownBreaches known = accepting(lost, at_mail);
};

TEST_F(AcceptedFindingsTest, CoverOtherRowsAndLessDamage) {
    const Breach worse = breach({missing_mail("bob"), missing_mail("cy"), wrong("sent", "1")});
    EXPECT_TRUE(known.has(worse, fault_at("send mail", Fault::request_lost, 3)));
    EXPECT_TRUE(known.has(breach({missing_mail("bob")}), at_mail));
    EXPECT_TRUE(known.has(breach({wrong("sent", "0")}, Promise::none_different), at_mail));
}

TEST_F(AcceptedFindingsTest, CoverNoOtherOperationStepFaultPlaceOrDamage) {
    ASSERT_TRUE(known.has(lost, at_mail));
    EXPECT_FALSE(known.has(breach(lost.ending.rows, Promise::none_lost, "POST /alerts"), at_mail));
    EXPECT_FALSE(known.has(lost, fault_at("UPDATE letters")));
    EXPECT_FALSE(known.has(lost, fault_at("send mail", Fault::killed_before)));
    EXPECT_FALSE(known.has(lost, {}));
    EXPECT_FALSE(known.has(breach({missing_mail("ann"), {.table = "letters"}}), at_mail));
    EXPECT_FALSE(known.has(breach({missing_mail("ann"), wrong("status", "new")}), at_mail));
    EXPECT_FALSE(known.has(breach({{.how = How::extra, .table = "mail"}}), at_mail));
    for (const Promise other : {Promise::none_twice, Promise::none_half_done, Promise::none_stuck})
        EXPECT_FALSE(known.has(breach(lost.ending.rows, other), at_mail));
}

TEST_F(AcceptedFindingsTest, AreLikeOnlyTheDamageOfTheirOperationAndTables) {
    const RowDifference cursor = wrong("cursor", "4");
    const TrialPlan elsewhere = fault_at("COMMIT");
    const Breach only_cursor = breach({cursor}, Promise::none_different);
    const Breach with_mail = breach({cursor, missing_mail("bob")});
    EXPECT_EQ(known.likeness_of(only_cursor, elsewhere), Likeness::other_values);
    EXPECT_EQ(known.likeness_of(with_mail, at_mail), Likeness::other_values);
    EXPECT_EQ(known.likeness_of(with_mail, elsewhere), Likeness::same_damage);
    EXPECT_EQ(known.likeness_of(breach({{.table = "letters"}}), at_mail), Likeness::none);
    Breach other = only_cursor;
    other.operation = "POST /alerts";
    EXPECT_EQ(known.likeness_of(other, at_mail), Likeness::none);
    other = only_cursor;
    other.ending.rows.front().table = "readers";
    EXPECT_EQ(known.likeness_of(other, at_mail), Likeness::none);
}

TEST_F(AcceptedFindingsTest, TellRetriesApartByTheFaultBeforeThem) {
    const auto retry_after = [](Fault cause) {
        TrialPlan plan = fault_at("send mail", Fault::request_retried);
        plan.fault.value().cause = cause;
        return plan;
    };
    const KnownBreaches retried = accepting(lost, retry_after(Fault::answer_lost));
    EXPECT_THAT(retried.text(), HasSubstr("  fault  request retried (answer lost)  send mail\n"));
    EXPECT_TRUE(retried.has(lost, retry_after(Fault::answer_lost)));
    EXPECT_FALSE(retried.has(lost, retry_after(Fault::killed_before)));
    EXPECT_FALSE(retried.has(lost, fault_at("send mail", Fault::answer_lost)));
}

TEST_F(AcceptedFindingsTest, MayHaveCommentsAndAreNamedIfUnused) {
    const KnownBreaches edited(
        "version 12\r\nfinding  LOST # ticket 7\r\n\toperation POST /letters # the newsletter\r\n"
        "  damage  missing in mail # any reader\r\n  fault  request-lost  send mail # SMTP\r\n",
        "accept.txt");
    const Breach only_mail = breach({missing_mail("ann")});
    EXPECT_TRUE(edited.has(only_mail, at_mail));
    EXPECT_THAT(edited.unmatched({{only_mail, at_mail}}), ElementsAre());
    EXPECT_THAT(edited.unmatched({}), ElementsAre("the finding in line 2"));
}

TEST_F(AcceptedFindingsTest, AreRefusedIfIncomplete) {
    for (const auto& [text, message] :
         {std::pair("finding  LOST\n  damage  missing in mail", "without a fault"),
          std::pair("finding  GONE", "found 'GONE'"),
          std::pair("damage  missing in mail", "'finding  LOST' before it"),
          std::pair("finding  LOST\n  fault  paused", "the step is missing")}) {
        const std::string file = text;
        EXPECT_THAT([&] { return KnownBreaches(file, "accept.txt"); },
                    testing::ThrowsMessage<scenarios::BadInput>(HasSubstr(message)));
    }
}

}  // namespace accepted_findings_test
}  // namespace redeliver::tester

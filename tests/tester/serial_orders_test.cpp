// The right endings of several calls, and of a job that keeps failing.

#include "tester/verdict/endings/serial_orders.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/verdict/endings/failed_jobs.h"
#include "tests/tester/recorded_writes.h"

namespace redeliver::tester::recorded {
namespace serial_orders_test {

using testing::ElementsAre;
using testing::IsEmpty;
using Role = SentCall::Role;

constexpr Call first = {0};
constexpr Call second = {1};
constexpr Call other = {0, true};

TEST(SerialOrders, AFailedCallMayBeLeftOut) {
    EXPECT_THAT(serial_orders({{first}, {second}}), ElementsAre(Calls{first, second}));
    EXPECT_THAT(serial_orders({{first}, {second, Role::in_order, "500"}}),
                ElementsAre(Calls{first, second}, Calls{first}));
    EXPECT_THAT(serial_orders({{first, Role::in_order, "500"}, {other, Role::overlapping}}),
                ElementsAre(Calls{first, other}, Calls{other, first}, Calls{other}));
}

TEST(SerialOrders, ACallThatFollowsAnotherNeverComesFirst) {
    EXPECT_THAT(serial_orders({{first}, {second, Role::following}}),
                ElementsAre(Calls{first, second}));
}

TEST(SerialOrders, ARepeatMustChangeNothing) {
    EXPECT_THAT(serial_orders({{first}, {first, Role::repeat, "409"}}), ElementsAre(Calls{first}));
}

TrialWrites seat_of(int n, int owner) {
    TrialWrites writes =
        trial(n, {update("seats", {{"id", "1"}, {"owner", "NULL"}}, {{"owner", key(owner)}})});
    writes.other_key = key(n + 100);
    return writes;
}

/// The first of two requests gets the seat, and the second is refused.
std::vector<TableDifference> differences_of(int owner, const char* first_failure,
                                            const char* other_failure) {
    const SerialOrder order = {{first, other},
                               std::make_shared<const Reference>(Reference::Evidence{
                                   .baselines = {seat_of(1, 1), seat_of(2, 2), seat_of(3, 3)}}),
                               {first}};
    ApplicationResult result;
    result.calls = {{first, Role::in_order, first_failure},
                    {other, Role::overlapping, other_failure}};
    compare_with_orders({order, mirrored(order)}, seat_of(7, owner), {}, true, result);
    EXPECT_EQ(result.serial_endings.size(), result.differences.empty() ? 0U : 2U);
    return result.differences;
}

TEST(SerialOrders, EitherRequestMayWinButOnlyTheWinnerMaySucceed) {
    EXPECT_THAT(differences_of(7, "", "409"), IsEmpty());
    EXPECT_THAT(differences_of(107, "409", ""), IsEmpty());
    EXPECT_EQ(differences_of(7, "", "").at(0).table, outcomes_name);
    EXPECT_EQ(differences_of(107, "", "409").size(), 1U);
}

Write at(std::size_t step, Write write) {
    write.step = step;
    return write;
}
Write removal(Write write) {
    std::swap(write.before, write.after);
    return write;
}
Write job(int n) { return insert("jobs", {{"id", key(n)}, {"state", "queued"}}); }
Write parent(int n) { return insert("parents", {{"id", key(n)}}); }
Write becomes(int n, const char* from, const char* to) {
    return update("jobs", {{"id", key(n)}, {"state", from}}, {{"state", to}});
}

Record with_writes(const Writes& writes) {
    Record record;
    record.application.emplace().writes = std::make_shared<const TrialWrites>(trial(7, writes));
    return record;
}

TEST(FailedJobs, NeedAWriteAfterTheLastFaultAndNothingThatWaits) {
    Reference::Evidence evidence = evidence_of([](int n) {
        return Writes{at(1, job(n)),
                      at(1, parent(n)),
                      at(2, becomes(n, "queued", "running")),
                      at(3, becomes(n, "running", "done")),
                      at(4, removal(parent(n))),
                      at(5, insert("parcels", {{"id", key(n)}}))};
    });
    evidence.ignored = {"jobs"};
    const Reference reference(evidence);
    Writes writes = {at(1, job(7)), at(1, parent(7)), at(2, becomes(7, "queued", "running"))};
    EXPECT_THAT(failed_job_in(reference, with_writes(writes), 3).marked_in, IsEmpty());
    writes.push_back(at(4, becomes(7, "running", "parked")));
    EXPECT_THAT(failed_job_in(reference, with_writes(writes), 3).marked_in, ElementsAre("jobs"));
    EXPECT_THAT(failed_job_in(reference, with_writes(writes), 5).marked_in, IsEmpty());
    EXPECT_THAT(failed_job_in(reference, with_writes(writes), 3).awaited_in,
                ElementsAre("parents"));
    writes.push_back(at(4, removal(parent(7))));
    EXPECT_THAT(failed_job_in(reference, with_writes(writes), 3).awaited_in, IsEmpty());
}

TEST(FailedJobs, AreNotKeptInALogOrInWhatOnlyTheJobWrites) {
    const auto delivery = [](int n) { return insert("deliveries", {{"id", key(n)}}); };
    const Reference reference(evidence_of([&](int n) {
        return Writes{at(1, job(n)), at(3, delivery(n))};
    }));
    const auto marked_in = [&](const Write& last) {
        Record record = with_writes({at(1, job(7)), at(4, last)});
        record.steps = {{"INSERT jobs"}, {"SELECT jobs"}, {"POST /hook"}, {"INSERT"}};
        for (const Step& step : record.steps) record.traits[step].is_late = step == record.steps[1];
        record.fault_positions = {3};
        return failed_job_in(reference, record, 3).marked_in;
    };
    EXPECT_THAT(marked_in(insert("error_log", {{"job", key(7)}})), IsEmpty());
    EXPECT_THAT(marked_in(insert("deliveries", {{"id", key(7)}, {"note", "an error came"}})),
                IsEmpty());
    EXPECT_THAT(marked_in(insert("deliveries", {{"id", key(7)}, {"state", "failed"}})),
                ElementsAre("deliveries"));
    EXPECT_THAT(marked_in(insert("parked", {{"job", key(7)}})), ElementsAre("parked"));
}

}  // namespace serial_orders_test
}  // namespace redeliver::tester::recorded

// Which fetches and acknowledgements belong to the job under test, beside periodic jobs.

#include "tester/evidence/messages/job_ids.h"

#include <gtest/gtest.h>

namespace redeliver::tester {
namespace job_ids_test {

const std::string job = "7c9e6679-7425-40de-944b-e07fc1f90ae7";
const std::string periodic_job = "16fd2706-8baf-433b-82eb-8c7fada847da";

TEST(JobIds, AreFoundInsideTheTextsOfLaterRequests) {
    JobIds ids;
    ids.learn({"celery", R"({"delivery_tag": ")" + job + R"("})"}, {});

    EXPECT_TRUE(ids.are_in({"unacked", job}));
    EXPECT_TRUE(ids.are_in({"result:" + job}));
    EXPECT_FALSE(ids.are_in({"unacked", periodic_job}));
    EXPECT_FALSE(ids.are_in({"celery", "delivery_tag"}));
}

TEST(JobIds, LeaveOutThoseThatAnIdleServiceSendsToo) {
    JobIds ids;
    ids.learn({job + " " + periodic_job}, {periodic_job});

    EXPECT_TRUE(ids.are_in({job}));
    EXPECT_FALSE(ids.are_in({periodic_job}));
}

TEST(JobIds, MatchAShortIdOfTheBrokerOnlyAsAWholeText) {
    JobIds ids;
    ids.add({"17-0"});

    EXPECT_TRUE(ids.are_in({"orders", "billing", "17-0"}));
    EXPECT_FALSE(ids.are_in({"orders", "billing", "117-0"}));
}

TEST(JobIds, ForgetOneThatHasComeTwelveTimes) {
    JobIds ids;
    ids.add({job, periodic_job});
    for (int use = 1; use <= 11; ++use) ids.count_use({job});
    EXPECT_TRUE(ids.are_in({job}));

    ids.count_use({job});
    ids.learn({job}, {});

    EXPECT_FALSE(ids.are_in({job}));
    EXPECT_TRUE(ids.are_in({periodic_job}));
}

}  // namespace job_ids_test
}  // namespace redeliver::tester

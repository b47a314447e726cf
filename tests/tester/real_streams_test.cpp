// Workers on groups of streams, in front of the modelled broker and of a real Redis.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <string>

#include "tests/tester/workers.h"

namespace redeliver::tester {
namespace real_streams_test {

class RealStreamsTest : public testing::TestWithParam<std::string> {
protected:
    void SetUp() override {
        if (std::system("command -v redis-server >/dev/null") != 0)
            GTEST_SKIP() << "there is no redis-server";
    }
};

TEST_P(RealStreamsTest, FindTheSameAsInFrontOfTheModelledBroker) {
    Workers here(GetParam());
    Workers there(GetParam(), "30000", Workers::Broker::real_redis);
    EXPECT_EQ(here.run().steps, there.run().steps);
    for (const Fault fault : {Fault::killed_before, Fault::answer_lost, Fault::paused,
                              Fault{"forgotten"}, Fault{"memory full"}}) {
        const PlannedFault planned = {{"XACK", 1}, fault};
        EXPECT_EQ(here.breaches(planned), there.breaches(planned)) << fault.name;
    }
}

INSTANTIATE_TEST_SUITE_P(Workers, RealStreamsTest,
                         testing::Values("none", "no_unique_key", "acknowledges_first",
                                         "reads_only_new"));

}  // namespace real_streams_test
}  // namespace redeliver::tester

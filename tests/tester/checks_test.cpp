// Which service a violation is attributed to.

#include "tester/verdict/checks.h"

#include <gtest/gtest.h>

namespace redeliver::tester {
namespace checks_test {

std::string service_in(const Record& record) { return judge(record, {{1, 1}}).at(0).service; }

TEST(Attribution, ALossIsInTheLastServiceThatTheMessageReached) {
    Record record;
    const auto deliver = [&](const char* service) {
        record.events.push_back({.kind = Event::Kind::delivered, .message = 1, .service = service});
    };
    deliver("relay");
    EXPECT_EQ(service_in(record), "relay");
    deliver("billing");
    deliver("relay");
    EXPECT_EQ(service_in(record), "billing");
}

TEST(Attribution, ADuplicateIsInTheOnlyServiceThatWorks) {
    Record record = {.effects = {{1, 2}}};
    record.traits[{"basic.publish", 1, 2, false, "relay"}].is_for_broker = true;
    record.traits[{"COMMIT", 1, 2, false, "billing"}].is_for_broker = false;
    EXPECT_EQ(service_in(record), "billing");
    record.traits[{"POST /mail", 1, 1, false, "relay"}].is_for_broker = false;
    EXPECT_EQ(service_in(record), "") << "either may have had the effect";
}

}  // namespace checks_test
}  // namespace redeliver::tester

#include "payments.h"

#include <redeliver/gtest.h>

// Two faults are left out, because they make Redis itself lose orders: losing the server drops
// unflushed writes, and a failover drops those that the replica lacks. The producer would have to
// publish such orders again, which is not this worker's job.
redeliver::Check payments() {
    return redeliver::check<Payments>()
        .every_single_fault()
        .without("lose_server")
        .without("fail_over_server");
}

TEST(Payments, AreChargedOnceWhateverFails) { EXPECT_REDELIVER(payments()); }

// Each test below turns on a bug, and expects redeliver to find it.
TEST(Payments, AreChargedTwiceWithoutAKey) {
    const redeliver::CheckResult result = payments().set("idempotency_key=none").run();
    EXPECT_FALSE(result.holds);
    EXPECT_NE(result.text.find("has a second Charged"), std::string::npos) << result.text;
    EXPECT_NE(result.text.find("idempotency_key=order"), std::string::npos) << result.text;
}

TEST(Payments, AreForgottenWhenAcknowledgedFirst) {
    const redeliver::CheckResult result = payments().set("acknowledge=first").run();
    EXPECT_FALSE(result.holds);
    EXPECT_NE(result.text.find("has no "), std::string::npos) << result.text;
    EXPECT_NE(result.text.find("acknowledge=last"), std::string::npos) << result.text;
}

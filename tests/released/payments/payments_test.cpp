#include "payments.h"

#include <redeliver/gtest.h>

// Redis keeps what was flushed, and a replica lags behind: orders that were lost so have to be
// published again, which is not the business of this worker.
redeliver::Check payments() {
    return redeliver::check<Payments>()
        .every_single_fault()
        .without("lose_server")
        .without("fail_over_server");
}

TEST(Payments, AreChargedOnceWhateverFails) { EXPECT_REDELIVER(payments()); }

// Each of these is wrong, and has to be found.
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

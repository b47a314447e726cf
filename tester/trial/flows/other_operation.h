#pragma once

#include <vector>

#include "tester/trial/flows/http_call.h"

namespace redeliver::tester {

/// The request of another operation, as the customer of this run would send it for the same row.
///
/// A flow that is stopped at `POST /orders/17/pay` never comes to its `POST /orders/5/cancel`. So
/// that one is taken from a recorded run, and gets the id 17 and the present token. It is a guess,
/// which a trial without faults must confirm. `live` ends with the request `own`.
HttpCall adapted_call(const FlowRequest& other, const FlowRequest& own, const FlowRun& live,
                      const std::vector<FlowRun>& recorded);

/// The last request of `live`, as its customer would send a second one for the same rows. What the
/// flow has made up for this request, such as its idempotency key, gets another value.
HttpCall with_new_keys(const FlowRun& live, const FlowRun& recorded);

}  // namespace redeliver::tester

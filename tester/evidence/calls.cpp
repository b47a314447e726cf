#include "tester/evidence/calls.h"

#include <algorithm>

namespace redeliver::tester {

Calls calls_in_order(std::size_t count) {
    Calls calls;
    for (std::uint32_t request = 0; request < count; ++request) calls.push_back({request});
    return calls;
}

Calls mirrored(Calls calls) {
    for (Call& call : calls) call.has_other_key = !call.has_other_key;
    return calls;
}

std::vector<Calls> serial_orders(const std::vector<SentCall>& calls) {
    using Role = SentCall::Role;
    std::vector<SentCall> sent = calls;
    std::erase_if(sent, [](const SentCall& each) { return each.role == Role::repeat; });
    if (sent.empty()) return {};
    if (std::ranges::count(sent, Role::early, &SentCall::role) > 0)
        return {calls_in_order(std::ranges::max(sent, {}, &SentCall::call).call.request + 1)};
    // Only the last call can have failed, or the last two if they overlap.
    const std::size_t open = sent.back().is_rival() ? 2 : 1;
    const SentCall& first = sent.at(sent.size() - open);
    const SentCall& last = sent.back();
    std::vector<Calls> orders;
    const auto add = [&](const Calls& end) {
        Calls order;
        for (std::size_t i = 0; i + open < sent.size(); ++i) order.push_back(sent[i].call);
        order.insert(order.end(), end.begin(), end.end());
        if (!order.empty() && std::ranges::count(orders, order) == 0) orders.push_back(order);
    };
    if (open == 1) {
        add({last.call});
    } else {
        add({first.call, last.call});
        if (last.role == Role::overlapping) add({last.call, first.call});
        if (last.meets_timer) add({first.call, {last.call.request, last.call.has_other_key, true}});
        if (!last.failure.empty()) add({first.call});
        if (!first.failure.empty()) add({last.call});
    }
    if (last.role != Role::serial && !first.failure.empty() && !last.failure.empty()) add({});
    return orders;
}

Calls succeeded_calls(const std::vector<SentCall>& calls) {
    Calls succeeded;
    for (const SentCall& each : calls)
        if (each.failure.empty() && each.role != SentCall::Role::repeat)
            succeeded.push_back(each.call);
    std::ranges::sort(succeeded);
    return succeeded;
}

}  // namespace redeliver::tester

#include "tester/evidence/promise.h"

#include <array>

namespace redeliver::tester {
namespace {

constexpr std::array promises = {
    PromiseInfo{Promise::none_lost, "LOST", "it is never processed"},
    PromiseInfo{Promise::none_twice, "TWICE", "it is processed again"},
    PromiseInfo{Promise::none_stuck, "STUCK", "it stays unfinished in the broker"},
    PromiseInfo{Promise::none_taken, "TAKEN",
                "it is claimed from a worker that is still processing it"},
    PromiseInfo{Promise::all_at_work, "ENDED", "the worker exits"},
    PromiseInfo{Promise::none_overtaken, "OVERTAKEN", "it takes effect after a later message"},
    PromiseInfo{Promise::none_deaf, "DEAF", "the worker stays alive and takes no more messages"},
    PromiseInfo{Promise::none_late, "LATE", "it takes effect too late"},
    PromiseInfo{Promise::none_half_done, "HALF DONE",
                "the request fails, and leaves a part of its changes behind"},
    PromiseInfo{Promise::none_different, "DIFFERENT", "the data differs from the baseline's"},
    PromiseInfo{Promise::checks_hold, "CHECK", "a --check fails"},
};

}  // namespace

std::span<const PromiseInfo> every_promise() { return promises; }

const PromiseInfo& info_of(Promise promise) {
    return promises.at(static_cast<std::size_t>(promise));
}

int rank_of(Promise promise) {
    return promise == Promise::none_lost ? 0 : promise == Promise::none_twice ? 1 : 2;
}

bool is_about_data(Promise promise) {
    return promise == Promise::none_lost || promise == Promise::none_twice ||
           promise == Promise::none_half_done || promise == Promise::none_different;
}

}  // namespace redeliver::tester

#include "tester/trial/decide/cpu_account.h"

#include <algorithm>

namespace redeliver::tester {
namespace {

constexpr std::uint32_t many_polls = 20;

}  // namespace

void CpuAccount::add_poll() {
    if (++polls_ > many_polls) owed_ += timing::poll_cost;
}

void CpuAccount::update(bool is_awake, Elapsed free_time) {
    if (!is_awake) polls_ = 0;
    is_paying_ |= owed_ >= free_time || polls_ > many_polls;
    if (!is_awake && due() == Milliseconds::zero()) is_paying_ = false;
}

void CpuAccount::pay(Elapsed time) { owed_ = std::max(owed_ - time, Elapsed::zero()); }

Milliseconds CpuAccount::due() const {
    return is_paying_ ? std::chrono::floor<Milliseconds>(owed_) : Milliseconds::zero();
}

}  // namespace redeliver::tester

#include "tester/plan/shards.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace redeliver::tester {
namespace {

bool can_share_a_trial(Fault fault) {
    return fault == Fault::killed_before || fault == Fault::killed_after;
}

/// FNV-1a, because std::hash may differ between machines. Its low bits mix badly by themselves.
std::uint64_t portable_hash(std::string_view text) {
    std::uint32_t hash = 2'166'136'261U;
    for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 16'777'619U;
    return hash ^ (hash >> 16U);
}

}  // namespace

ShardFilter::ShardFilter(Shard shard, std::vector<Fault> kinds, std::uint32_t messages,
                         bool is_exhaustive)
    : shard_(shard), kinds_(std::move(kinds)) {
    // Equivalent kills share a trial only within a shard. All kills of a message then cost about as
    // much as one other kind of fault at its steps, which must not exceed a shard's fair share.
    const auto other_kinds = std::ranges::count_if(kinds_, [](Fault fault) {
        const WorkerFault* const row = general_row(fault);
        return row != nullptr && row->site != WorkerFault::Site::none &&
               row->site != WorkerFault::Site::by_role && !can_share_a_trial(fault);
    });
    keeps_kills_together_ = !is_exhaustive && shard.count <= other_kinds * messages;
}

std::vector<PlannedFault> ShardFilter::select(std::vector<PlannedFault> faults,
                                              std::vector<PlannedFault>& whole_plan) const {
    whole_plan.insert(whole_plan.end(), faults.begin(), faults.end());
    std::erase_if(faults,
                  [this](const PlannedFault& each) { return owner_of(each) != shard_.index; });
    return faults;
}

/// Only names are hashed. Kinds, messages and repeats go round robin, which is more even.
std::uint32_t ShardFilter::owner_of(const PlannedFault& planned) const {
    const Step& step = planned.at;
    std::uint64_t number = step.message;
    // A retry is needed only if its cause makes the request fail, so the two stay together.
    const Fault kind = planned.injected();
    if (keeps_kills_together_ && can_share_a_trial(kind) && step.message > 0)
        number += portable_hash(step.service);
    else
        number += portable_hash(step.name()) + step.occurrence +
                  static_cast<std::uint64_t>(std::ranges::find(kinds_, kind) - kinds_.begin()) +
                  static_cast<std::uint64_t>(planned.rival) + step.request;
    return static_cast<std::uint32_t>(number % shard_.count) + 1;
}

}  // namespace redeliver::tester

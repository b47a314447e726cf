#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "explore/processes/record.h"

namespace redeliver::processes {

/// What is expected of workers under every fault.
enum class Promise : std::uint8_t {
    none_lost,
    none_twice,
    none_stuck,
    none_taken,
    all_at_work,
    none_overtaken,
    none_deaf
};

struct PromiseInfo {
    Promise promise;
    /// What its breach is called: `TWICE`.
    std::string_view breach;
    /// Of a message under a fault, to go on with: `and is done again`.
    std::string_view consequence;
};

std::span<const PromiseInfo> every_promise();
const PromiseInfo& info_of(Promise promise);

struct Breach {
    Promise promise = Promise::none_lost;
    /// 0 where it is about no message.
    std::uint32_t message = 0;
    bool is_about_poison = false;
    friend auto operator<=>(const Breach&, const Breach&) = default;
};

/// The place that shows a lost or repeated effect, if several are checked. Otherwise empty.
std::string place_of(const Breach& breach, const Record& record);

/// What is wrong with how a trial came out; nothing where it is undecided. `expected`
/// says how often each message is to take effect.
std::vector<Breach> judge(const Record& record, const Effects& expected);

}  // namespace redeliver::processes

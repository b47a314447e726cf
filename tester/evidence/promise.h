#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tester/evidence/course.h"

namespace redeliver::tester {

/// What is expected of workers under every fault. A new value needs a row in promise.cpp and in
/// tester/verdict/checks.cpp, and its word in the two worker schemas.
enum class Promise : std::uint8_t {
    none_lost,
    none_twice,
    none_stuck,
    none_taken,
    all_at_work,
    none_overtaken,
    none_deaf,
    none_late,
    none_half_done,
    none_different,
    checks_hold
};

struct PromiseInfo {
    Promise promise;
    /// What its violation is called: `TWICE`.
    std::string_view breach;
    /// What happens to the message or the worker: `it is processed again`.
    std::string_view consequence;
};

std::span<const PromiseInfo> every_promise();
const PromiseInfo& info_of(Promise promise);
/// Findings are listed by this number: lost work, then repeated work, then all others.
int rank_of(Promise promise);
/// Whether a comparison of the data can show its violation.
bool is_about_data(Promise promise);

/// What is wrong in one place after a trial.
struct Harm {
    /// What matters most comes first. A rank never excuses anything.
    enum class Rank : std::uint8_t { sent, read_again, only_written };
    Rank rank = Rank::sent;
    /// `none_lost` for anything that is missing, such as an update, whatever its violation is.
    Promise kind = Promise::none_lost;
    /// A table, a key, a call, `the_work`, or the service that has stopped.
    std::string place = {};
    /// Empty unless a row is there, and has a wrong cell.
    std::string column = {};

    /// `orders.status`
    std::string name() const { return column.empty() ? place : place + "." + column; }
    friend auto operator<=>(const Harm&, const Harm&) = default;
};
using Damage = std::set<Harm>;
/// For effects that a trial only counts.
inline constexpr std::string_view the_work = "the work";

struct Breach {
    Promise promise = Promise::none_lost;
    /// 0 where it is about no message.
    std::uint32_t message = 0;
    bool is_about_poison = false;
    /// See `PromiseInfo::service`.
    std::string service = {};
    /// Has rows only if the violation is in the data of an application.
    Ending ending = {};
    /// The work is missing because its job is stranded in a table.
    bool is_stranded = false;
    /// See `ApplicationResult::operation`.
    std::string operation = {};

    // A campaign fills in the rest, for a trial with faults.
    FaultSite site = {};
    Damage damage = {};
    /// The part of the damage that the user has not accepted.
    Damage new_damage = {};
    /// Places that get new rows only in this trial, such as that of a refund.
    std::set<std::string> companions = {};

    friend auto operator<=>(const Breach&, const Breach&) = default;
};

}  // namespace redeliver::tester

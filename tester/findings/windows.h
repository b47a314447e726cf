#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/shapes.h"
#include "tester/findings/tried.h"

/// Finds the stretches of a course in which a fault does harm.
namespace redeliver::tester {

/// It opens at the first position with damage, and goes on while that damage stays or shrinks. Only
/// a position that was tried can be a bound.
struct Window {
    /// How the faults of one window are alike.
    struct Lane {
        enum class Origin : std::uint8_t { single, start, several };
        /// The first three are tried at every effect, so they show exactly where harm begins.
        enum class Kind : std::uint8_t { kills, errors, overlaps, other };
        Origin origin = Origin::single;
        Kind kind = Kind::other;
        bool is_retried = false;
        /// Only for `Kind::other`.
        std::string fault = {};
        /// Only if a process ends or goes deaf: the server at which the fault came.
        std::string server = {};
        std::string operation = {};
        friend auto operator<=>(const Lane&, const Lane&) = default;
    };

    Lane lane = {};
    /// Null if its faults came at no step of one course.
    std::shared_ptr<const Course> course = {};
    /// See `FaultSite::position`.
    std::uint32_t first = 0;
    std::uint32_t last = 0;
    Damage damage = {};
    /// By position, each with only the violations that belong here.
    std::vector<Tried> trials = {};
    /// For overlaps: the index of the step from which on the other request can do harm.
    std::optional<std::uint32_t> read = {};

    std::string after() const;
    std::string before() const;
    std::set<Shape> shapes() const;
    /// That of the worst damage that has one.
    std::optional<Shape> shape() const;
    /// The indexes of the steps at which its faults came.
    std::set<std::uint32_t> steps() const;
    bool has(Promise promise) const;
};

/// The windows of the damage that is not accepted, in no particular order.
std::vector<Window> windows_in(const std::vector<Tried>& trials);

/// Lost, half done and wrong data in one place are degrees of one harm. A repeat is another.
bool is_same_harm(const Harm& one, const Harm& other);

}  // namespace redeliver::tester

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/verdict/usual_amounts.h"

namespace redeliver::tester {

/// Finds the work that a single worker has lost or repeated, besides the effects that its trial has
/// counted. The arguments of the constructor must outlive it.
class OtherWrites {
public:
    OtherWrites(const Evidence& evidence, const Setup& setup)
        : evidence_(evidence), setup_(setup), usual_(evidence, setup) {}

    /// Whether the ordinary baseline changes more than the count of its effects shows.
    bool needs_serial_trials() const;

    /// Adds the violations and the questions to the record.
    void check(const TrialPlan& plan, Record& record) const;
    /// The message that lacks a write so far, unless the user has allowed that.
    std::optional<std::uint32_t> lacking_message(const TrialPlan& plan, const Record& record,
                                                 const TrialWrites& writes) const;

    /// The places of the baseline, without those of the effects.
    struct Coverage {
        std::set<std::string> with_losses;
        std::set<std::string> with_repeats;
        /// A lost or a repeated write would go unnoticed there.
        std::set<std::string> unchecked;
        /// All messages add to these totals, by amounts that vary. So a lost update cannot be seen.
        std::set<std::string> varying_totals;
    };
    Coverage coverage() const;

private:
    enum class Direction : std::uint8_t { lost, repeated };
    struct Difference {
        Measure measure;
        Direction direction = Direction::lost;
        std::string seen;
        /// Nothing suggests that it is bookkeeping, or the record of an attempt.
        bool is_damage = false;
    };
    class TrialAmounts;

    bool is_effect(const std::string& place) const;
    bool is_cursor(const Measure& measure, const Record& record, const TrialWrites& writes) const;
    std::vector<Difference> differences_in(const TrialPlan& plan, const Record& record,
                                           const TrialWrites& trial) const;
    std::optional<Assumption> question_about(const Difference& difference) const;
    std::uint32_t message_of(const Difference& difference, const TrialPlan& plan,
                             const Record& record, const TrialWrites& writes) const;

    const Evidence& evidence_;
    const Setup& setup_;
    UsualAmounts usual_;
};

}  // namespace redeliver::tester

#pragma once

#include <set>
#include <string>
#include <vector>

#include "model/protocol.h"
#include "tester/evidence/record.h"

namespace redeliver::tester {

/// The effect of a worker that keeps only one state for all messages with the same `{k}`, as a
/// mirror does. Each message overwrites that place, so only its last value can be checked: it must
/// be that of the same message as in the baseline.
class LastValue {
public:
    using Messages = std::set<std::uint32_t>;

    void next_trial() { seen_ = shown_ = {}; }
    /// Notes the messages that the place shows now. A probe's value changes nothing.
    void note(const Effects& shown, const Messages& expected);
    /// Whether the place shows one message in this trial, and whether it has shown another before.
    bool shows_one() const { return shown_.size() == 1; }
    bool was_replaced() const { return seen_.size() > shown_.size(); }
    /// Call it after the baseline. A worker may also keep the first value that it gets.
    void learn(const Messages& expected);
    /// Takes the effect from the message whose value never came, or notes that it was overtaken.
    void check(const Messages& expected, Record& record) const;

private:
    Messages shown_;
    Messages seen_;
    bool keeps_first_ = false;
};

/// The values of the keys and hash fields that are named after this word, by their places.
std::map<std::string, std::vector<std::string>> values_named_after(
    const std::string& word, const std::vector<model::Place>& places);

}  // namespace redeliver::tester

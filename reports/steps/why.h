#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "explore/trial/trial_result.h"
#include "reports/steps/repeats.h"

/// Chooses the steps that explain a violation. Together they are called the chain.
/// The chain starts from the message that the verdict is about, and from what the promise counted
/// for it, such as two charges, or an acceptance and no reply. It adds the faults that the
/// violation needs. Another message is included if a step depends on it through a write, a batch, a
/// poll or a crash. For these messages, the chain has the writes, the reads that chose a branch,
/// the deliveries and the failures. Steps that went well and changed nothing are left out.
namespace redeliver::reports {

/// A chain longer than this loses its least important lines. It never loses a needed fault. For the
/// verdict's own message, it also keeps the counted effects, the last attempt at a missing effect,
/// and the writes that its reads depend on.
inline constexpr std::size_t preferred_chain_length = 24;

/// What further trials have shown about a violation.
struct Clues {
    /// The plan positions of the faults that the violation needs. Empty optional if not known.
    std::optional<std::vector<std::uint32_t>> faults = {};
    /// The messages that the violation needs, if they are known.
    std::set<sim::Subject> messages = {};
    /// The setting whose repair keeps the promise: `worker.claim`.
    std::string setting = {};
};

/// Returns the steps that explain the violation, in the order in which they took place. The result
/// is empty unless the verdict is a violation that names a step.
std::vector<ChainLink> why(const scenarios::Recording& recording,
                           const scenarios::PromiseVerdict& broken, const Clues& clues = {});

}  // namespace redeliver::reports

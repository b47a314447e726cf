#pragma once

#include <cstdint>
#include <string_view>

#include "scenarios/json/vocabulary.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios::json {

/// The names that a fault may use: the nodes of a system, and the runs of a workload.
class CastNames {
public:
    /// `last_message` is the largest number of a message.
    CastNames(const Scenario& scenario, std::uint64_t last_message);

    /// Lets faults name these nodes too, which the system does without.
    void add_absent(const std::vector<std::string>& nodes);

    /// The orders that a node, or the part that a selector chooses from, takes; or null.
    const model::OrderInfo* orders_of(std::string_view target) const;
    /// Nodes and selectors.
    const Vocabulary& targets() const { return targets_; }
    /// Nodes and `*`.
    const Vocabulary& far_ends() const { return far_ends_; }
    const Vocabulary& nodes() const { return nodes_; }
    /// Nodes that can fail over.
    const Vocabulary& servers() const { return servers_; }
    const Vocabulary& operations() const { return operations_; }
    const std::vector<HandlerStep>& handler_steps() const { return handler_steps_; }
    /// A node, or `run-6`, `run-6b` of a message that there is; of a system that is not chat, whose
    /// messages may be about anything, every text.
    bool is_subject(std::string_view text) const;
    std::uint64_t last_message() const { return last_message_; }

private:
    const SystemKind* kind_;
    std::vector<Member> members_;
    std::vector<std::string> selectors_;
    Vocabulary nodes_;
    Vocabulary targets_;
    Vocabulary far_ends_;
    Vocabulary servers_;
    Vocabulary operations_;
    std::vector<HandlerStep> handler_steps_;
    std::uint64_t last_message_;
};

}  // namespace redeliver::scenarios::json

#pragma once

#include <cstdint>
#include <string_view>

#include "scenarios/json/vocabulary.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios::json {

/// The names that are valid in a story's faults: the system's nodes and the workload's messages.
class FaultTargetNames {
public:
    /// `last_message` is the highest message number of the workload.
    FaultTargetNames(const Scenario& scenario, std::uint64_t last_message);

    /// Also accepts these nodes, which the system lacks. A fault may name one, and then does
    /// nothing.
    void add_absent(const std::vector<std::string>& nodes);

    /// Returns the admin commands that `target`, a node or a selector, accepts. Null if it has
    /// none.
    const model::OrderInfo* orders_of(std::string_view target) const;
    /// Valid targets of a fault: nodes, and selectors such as `leader` that pick a node later.
    const Vocabulary& targets() const { return targets_; }
    /// Valid far ends of a network partition: nodes, and `*` for all other nodes.
    const Vocabulary& far_ends() const { return far_ends_; }
    const Vocabulary& nodes() const { return nodes_; }
    /// The server nodes. The target of a failover must be one of them.
    const Vocabulary& servers() const { return servers_; }
    const Vocabulary& operations() const { return operations_; }
    const std::vector<HandlerStep>& handler_steps() const { return handler_steps_; }
    /// Whether `text` is a valid `subject` of a fault, which says what its step is about. In the
    /// chat system, that is a node, or a run id such as `run-6` or `run-6b` of an existing message.
    /// Other systems name their messages freely, so any text is accepted.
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

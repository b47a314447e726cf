#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/fault_info.h"
#include "model/step_info.h"
#include "model/table.h"

/// A broker or a store in simulated trials. Search and reports know it only through this file.
namespace redeliver::model {

/// The admin commands that a node takes in a sim::Order.
struct OrderInfo {
    bool (*understands)(std::string_view words) = nullptr;
    /// Whether the command stays in effect for a time.
    bool (*lasts)(std::string_view words) = nullptr;
    /// What it understands, for an error message.
    std::string_view allowed;
};

/// What all parts of one kind have in common. It must live as long as the program.
struct PartInfo {
    std::string_view name;
    std::span<const StepInfo> steps = {};
    std::span<const FaultInfo> faults = {};
    std::span<const ReplyInfo> replies = {};
    /// Operations such as heartbeats and replica fetches. Only a fault that names one hits it.
    std::span<const std::string_view> background = {};
    const OrderInfo* orders = nullptr;
    /// Whether its nodes implement sim::Service::on_failover.
    bool has_standby = false;
};

/// The work that a broker still holds.
struct Backlog {
    std::uint64_t unread = 0;
    std::uint64_t unacknowledged = 0;
    /// When it will do something about a message by itself, such as deliver a delayed one.
    std::optional<sim::Instant> next_deadline = {};

    bool is_empty() const { return unread + unacknowledged == 0 && !next_deadline; }
};

/// A broker or a store in one trial, on any number of nodes.
class Part {
public:
    virtual ~Part() = default;

    virtual const PartInfo& info() const = 0;
    /// Appends its state.
    virtual void tables(std::vector<Table>& all) const = 0;
    /// A count that grows whenever its tables may have changed.
    virtual std::uint64_t changes() const = 0;
    /// Nothing for a store, which cannot tell whether its data is work for somebody.
    virtual std::optional<Backlog> backlog() const = 0;

    /// The names by which faults can choose a node when they fire: `leader:orders-0`.
    virtual std::vector<std::string> selectors() const { return {}; }
    /// None if no node fits at this moment.
    virtual sim::NodeId select(std::string_view /*selector*/) const { return sim::NodeId::none; }
};

}  // namespace redeliver::model

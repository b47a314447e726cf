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

/// The interface of a part: a broker or a store in simulated trials. The fault search and the
/// reports use parts only through this file.
namespace redeliver::model {

/// Describes the admin commands (`sim::Order`) that a node accepts.
struct OrderInfo {
    bool (*understands)(std::string_view words) = nullptr;
    /// Whether the command stays in effect for a time.
    bool (*lasts)(std::string_view words) = nullptr;
    /// Lists the accepted commands, for an error message.
    std::string_view allowed;
};

/// Describes one kind of part, such as Kafka. The object must live as long as the program.
struct PartInfo {
    std::string_view name;
    std::span<const StepInfo> steps = {};
    std::span<const FaultInfo> faults = {};
    std::span<const ReplyInfo> replies = {};
    /// The names of background requests, such as heartbeats and replica fetches. Random fault plans
    /// and `explore` choose no injection points at these requests.
    std::span<const std::string_view> background = {};
    const OrderInfo* orders = nullptr;
    /// Whether the part's nodes implement `sim::Service::on_failover`.
    bool has_standby = false;
};

/// The work that a broker still holds.
struct Backlog {
    std::uint64_t unread = 0;
    std::uint64_t unacknowledged = 0;
    /// A time at which the broker will act on a message by itself, for example to deliver a delayed
    /// one. It is empty if no such timer is pending.
    std::optional<sim::Instant> next_deadline = {};

    bool is_empty() const { return unread + unacknowledged == 0 && !next_deadline; }
};

/// A broker or a store in one trial, on any number of nodes.
class Part {
public:
    virtual ~Part() = default;

    virtual const PartInfo& info() const = 0;
    /// Appends the part's current state to `all`, as tables for reports.
    virtual void tables(std::vector<Table>& all) const = 0;
    /// A counter that grows whenever the part's tables may have changed.
    virtual std::uint64_t changes() const = 0;
    /// Returns nullopt for a store, which cannot know whether its data is unfinished work.
    virtual std::optional<Backlog> backlog() const = 0;

    /// Names such as `leader:orders-0`, which a fault can have as its target. `select` resolves the
    /// name to a node when the fault fires.
    virtual std::vector<std::string> selectors() const { return {}; }
    /// Returns the node that the selector means at this moment, or `NodeId::none` if there is none.
    virtual sim::NodeId select(std::string_view /*selector*/) const { return sim::NodeId::none; }
};

}  // namespace redeliver::model

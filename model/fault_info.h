#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "model/role.h"
#include "sim/choices.h"
#include "sim/fault.h"

/// Types that describe the kinds of fault in simulated trials. The engine, each part (a broker or a
/// store) and each system add their own rows to the table of faults.
namespace redeliver::model {

/// Identifies a kind of fault. Random fault plans depend on the number, so never change it. Only
/// the engine's kinds are listed here. New brokers and stores (parts) take numbers from
/// `first_of_parts` to 255.
enum class FaultKind : std::uint16_t {
    crash_worker,
    crash_gateway,
    crash_broker,
    crash_database,
    lose_broker,
    fail_over_broker,
    pause_worker,
    slow_worker,
    lose_request,
    lose_reply,
    reset,
    partition,
    clock_step,
    fail_over_database,
    lose_database,
    pause_server,
    pause_near,
    half_open,
    cut_off,
    latency_burst,
    clock_drift,
    slow_server = 30,
    first_of_parts = 32
};

/// Identifies a variant: a fault with fixed parameters, such as a pause of a set length. `explore`
/// tries the variants at every step where they apply, in the order of these numbers. Only the
/// engine's variants are listed here. New brokers and stores (parts) take numbers from
/// `first_of_parts` to 255.
enum class FaultVariant : std::uint16_t {
    crash,
    lose_machine,
    under_request,
    short_pause,
    under_idle,
    long_pause,
    under_lease,
    over_lease,
    slow,
    reset = 11,
    half_open,
    lose_request,
    lose_reply,
    cut_requests,
    cut_replies,
    cut_off,
    latency,
    crash_server,
    lose_server,
    fail_over_server,
    pause_server,
    reset_server,
    slow_server,
    clock_forward,
    clock_back,
    clock_fast,
    clock_slow,
    first_of_parts = 40
};

/// All numbers of fault kinds and variants are below this limit. Brokers and stores that users
/// write may take any number up to 255, so further built-in kinds and variants start at 256.
inline constexpr std::size_t fault_numbers = 320;

/// When a fault fires: at a point of a request or of local work, such as `before_send`, or at a
/// given time if the optional is empty.
using Phase = std::optional<sim::Point>;

inline constexpr std::array<Phase, 8> everywhere = {
    sim::Point::before_send, sim::Point::before_apply,
    sim::Point::after_apply, sim::Point::after_reply,
    sim::Point::start,       sim::Point::middle,
    sim::Point::end,         std::nullopt};
inline constexpr std::array<Phase, 1> at_instants = {std::nullopt};
inline constexpr std::array<Phase, 3> at_servers = {sim::Point::before_apply,
                                                    sim::Point::after_apply, std::nullopt};

/// The timeouts of a system. Some faults, such as `pause_near`, last just under or just over one of
/// them.
struct Thresholds {
    sim::Duration worker_request{};  ///< The request timeout of the nodes that process messages.
    sim::Duration shortest_request{};
    sim::Duration longest_request{};
    sim::Duration idle{};
    std::optional<sim::Duration> lease = {};
    std::uint32_t deliveries = 0;  ///< Deliveries after which a message is poison. 0: no limit.
};

/// The timeouts and limits from which the durations of faults are computed.
struct FaultLimits {
    Thresholds thresholds;
    sim::Duration longest{};      ///< The story's `faults.longest`.
    sim::Duration replica_lag{};  ///< The story's `faults.replica_lag`.
};

/// The parameters of one fault. Each kind of fault ignores the fields that it does not need.
struct Measures {
    sim::Duration lasts{};     ///< The fault's duration, or the time until a restart.
    sim::Duration by{};        ///< The size of a clock jump, a drift or an added latency.
    sim::Duration lag{};       ///< How far the replica is behind at a failover.
    std::uint32_t amount = 0;  ///< A percentage or a count, depending on the kind of fault.
};

/// The source of random values for one message or one fault of a plan. Its values are independent
/// of those for all other messages and faults.
class Draws {
public:
    Draws(const sim::Choices& choices, std::uint64_t thing) : choices_(choices), thing_(thing) {}

    [[gnu::always_inline]] std::uint64_t below(sim::Label label, std::uint64_t limit) const {
        return sim::below(limit, choices_.bits(label, sim::SubjectKey{thing_}));
    }
    [[gnu::always_inline]] sim::Duration up_to(sim::Label label, sim::Duration longest) const {
        const auto limit = static_cast<std::uint64_t>(longest.count()) + 1;
        return sim::Duration{static_cast<std::int64_t>(below(label, limit))};
    }
    template <class T, std::size_t size>
    T one_of(sim::Label label, const std::array<T, size>& options) const {
        return options[below(label, size)];
    }

private:
    const sim::Choices& choices_;
    std::uint64_t thing_;
};

/// The stream, group, table and consumer that admin commands act on. `*` means all that the server
/// has.
struct AdminTargets {
    std::string_view stream = "*";
    std::string_view group = "*";
    std::string_view table = "*";
    std::string_view consumer = "*";  ///< Empty means the worker in `Others::worker`.
};

/// The nodes and names that a fault involves besides its target.
struct Others {
    std::string far_end = {};  ///< The node on the other side of a partition.
    std::string worker = {};   ///< The worker that performs the step, or else any worker.
    AdminTargets admin = {};
};

/// The nodes that a kind of fault targets. `anybody` is the sender or receiver of a request.
enum class Whom : std::uint8_t {
    worker,
    gateway,
    broker,
    database,
    server,
    user,
    anybody,
    service
};

/// How a random fault plan chooses the moment at which a fault fires.
enum class Placement : std::uint8_t {
    spread,         ///< Picks a `Phase` first, then a request or work, so no phase is rare.
    at_step,        ///< During a request or local work that the fault's target performs.
    while_serving,  ///< While the fault's target serves a request.
    on_the_wire,    ///< At any request on the network.
    at_instant,
    between_nodes,  ///< At a random time, between a worker and a server, in either direction.
    rolling,        ///< At each worker in turn, as in a rolling restart.
    never           ///< Not in random plans. Only `explore` or `faults.pinned` injects it.
};

/// What a `FaultVariant` affects. `explore` shows the variants of each victim in a separate table.
enum class Victim : std::uint8_t { performer, connections, server, operated, handler_step };

/// A moment at which a fault could be injected: one point of a request or of local work.
struct InjectionPoint {
    enum class What : std::uint8_t {
        request,  ///< A request that was sent.
        refusal,  ///< A request that was not sent, because no connection could be made.
        work,     ///< Local work of a process, without a request.
        /// The last two stand for a whole step of a pipeline's handler. Only variants with
        /// `Victim::handler_step` are tried at them.
        handler_request,
        handler_work
    };
    What what = What::request;
    sim::Point point{};
    Role performer = Role::nobody;
    Role server = Role::nobody;
    bool has_tries = false;  ///< The handler repeats the step if it fails.

    bool is_at_server() const {
        return what == What::request &&
               (point == sim::Point::before_apply || point == sim::Point::after_apply);
    }
};

struct VariantInfo {
    enum class Target : std::uint8_t {
        /// Targets the node that `FaultInfo::selector` chooses, if the kind has a selector.
        /// Otherwise, `victim` decides between the server and the node that performs the operation.
        by_victim,
        performer,  ///< Targets the node that performs the operation, by its name.
        server      ///< Targets the server. The performing node becomes `Others::far_end`.
    };

    FaultVariant variant{};
    Victim victim = Victim::server;
    std::string_view name;     ///< The name for `--only`: `crash_server`.
    std::string_view heading;  ///< A short column heading: `crash`.
    std::string_view says;     ///< Describes what happens to the victim.
    /// Sets the variant's fixed parameters. On entry, `lasts` is the story's `faults.longest`,
    /// except for the pauses that must outlast the system's longest timer.
    void (*measure)(Measures&, const FaultLimits&) = nullptr;
    /// If set, further limits the points at which the variant can be injected. With or without it,
    /// a fault on a server applies only just before and just after the server executes a request.
    bool (*applies)(const InjectionPoint&) = nullptr;
    Target target = Target::by_victim;
    /// True if the variant is an admin command. `explore` tries those only if the user names them,
    /// or if the system claims to survive admin commands.
    bool is_admin_command = false;
    bool needs_lease = false;
};

struct FaultInfo {
    FaultKind kind{};
    Whom whom = Whom::broker;
    std::string_view name;  ///< The name that stories use under `faults.random`.
    std::string_view sentence;
    /// Describes the fault's random parameters for the user, with units and bounds.
    std::string_view parameters = "none";
    /// The key under which case files store the fault's effect: `crash`.
    std::string_view written_as;
    std::string_view story = {};  ///< The name of a story that demonstrates the fault.
    std::span<const Phase> phases = at_servers;
    sim::What (*effect)(const Measures&, const Others&) = nullptr;
    /// Sets the fault's random parameters. On entry, `lasts` is a random time up to the story's
    /// `faults.longest`.
    void (*draw)(Measures&, const Draws&, const FaultLimits&) = nullptr;
    std::span<const VariantInfo> variants = {};
    Placement placement = Placement::spread;
    /// If set, the target node is chosen when the fault fires, by this entry of `Part::selectors`.
    /// `leader` also matches the selectors that start with `leader:`.
    std::string_view selector = {};
    /// The fault applies only to brokers and stores that have a standby to fail over to.
    bool needs_standby = false;
};

std::span<const FaultInfo> engine_faults();

}  // namespace redeliver::model

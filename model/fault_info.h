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

/// The rows of the fault table. The engine, each part and each system bring their own.
namespace redeliver::model {

/// Identifies a kind of fault in the program. Random plans depend on the number, so it never
/// changes. The engine's kinds are named here. New parts take numbers from `first_of_parts` to 255.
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

/// Identifies a fault with fixed lengths, which `explore` tries at every step in the order of these
/// numbers. The engine's are named here. New parts take numbers from `first_of_parts` to 255.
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

/// Users' parts may have any number up to 255, so further built-in kinds and variants start at 256.
inline constexpr std::size_t fault_numbers = 320;

/// Where in a trial a fault is placed: at a point of an operation, or (nothing) at an instant.
using Phase = std::optional<sim::Point>;

inline constexpr std::array<Phase, 8> everywhere = {
    sim::Point::before_send, sim::Point::before_apply,
    sim::Point::after_apply, sim::Point::after_reply,
    sim::Point::start,       sim::Point::middle,
    sim::Point::end,         std::nullopt};
inline constexpr std::array<Phase, 1> at_instants = {std::nullopt};
inline constexpr std::array<Phase, 3> at_servers = {sim::Point::before_apply,
                                                    sim::Point::after_apply, std::nullopt};

/// How long a system waits for what, so that pauses can be tried just under and just over it.
struct Thresholds {
    sim::Duration worker_request{};  ///< The request timeout of the nodes that process messages.
    sim::Duration shortest_request{};
    sim::Duration longest_request{};
    sim::Duration idle{};
    std::optional<sim::Duration> lease = {};
    std::uint32_t deliveries = 0;  ///< After so many, a message is poison; 0 if never.
};

/// What the lengths of faults are taken from.
struct FaultLimits {
    Thresholds thresholds;
    sim::Duration longest{};      ///< The story's `faults.longest`.
    sim::Duration replica_lag{};  ///< The story's `faults.replica_lag`.
};

/// How long and how much. A kind ignores what it has no use for.
struct Measures {
    sim::Duration lasts{};     ///< Also the time until a restart.
    sim::Duration by{};        ///< Of clocks and latencies.
    sim::Duration lag{};       ///< Of a replica.
    std::uint32_t amount = 0;  ///< A percentage or a count.
};

/// The random draws for one message or fault of a plan, independent of those for all others.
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

/// The names that admin commands work on. `*` stands for all that the server has.
struct AdminTargets {
    std::string_view stream = "*";
    std::string_view group = "*";
    std::string_view table = "*";
    std::string_view consumer = "*";  ///< Empty for the worker that the fault is about.
};

/// What a fault involves besides its target.
struct Others {
    std::string far_end = {};  ///< Of a partition.
    std::string worker = {};   ///< The one that performs the step, or else any.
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

/// How a random plan places a fault.
enum class Placement : std::uint8_t {
    spread,         ///< It draws a phase first and then an operation, so that no phase is rare.
    at_step,        ///< At any point of an operation of its target.
    while_serving,  ///< At a request to its target.
    on_the_wire,    ///< At any request.
    at_instant,
    between_nodes,  ///< At an instant, between a worker and a server, in either direction.
    rolling,        ///< At each worker, one after the other.
    never           ///< Only a search or a pinned fault injects it.
};

/// The table of `explore` in which a variant is shown.
enum class Victim : std::uint8_t { performer, connections, server, operated, handler_step };

/// An operation at which a fault could be injected.
struct InjectionPoint {
    enum class What : std::uint8_t {
        request,  ///< it was put on the wire
        refusal,  ///< no connection could be made: nothing was sent
        work,     ///< a process did it by itself
        /// A step of a handler as a whole. Only the variants for Victim::handler_step see these.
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
        by_victim,  ///< The selector of its kind if there is one; else the server or the performer.
        performer,  ///< The performer, by its name.
        server      ///< The server, with the performer as the far end.
    };

    FaultVariant variant{};
    Victim victim = Victim::server;
    std::string_view name;     ///< As `--only` takes it: `crash_server`.
    std::string_view heading;  ///< A word or two for a column: `crash`.
    std::string_view says;     ///< What happens to the victim.
    /// Changes the measures, in which `lasts` starts as the story's longest time.
    void (*measure)(Measures&, const FaultLimits&) = nullptr;
    /// Without one, a fault on a server applies just before and after it serves a request, and any
    /// other fault applies everywhere.
    bool (*applies)(const InjectionPoint&) = nullptr;
    Target target = Target::by_victim;
    /// An admin command. It is tried only when named, unless the system claims to survive those.
    bool is_admin_command = false;
    bool needs_lease = false;
};

struct FaultInfo {
    FaultKind kind{};
    Whom whom = Whom::broker;
    std::string_view name;  ///< As stories have it under `faults.random`.
    std::string_view sentence;
    /// What is random about it, with units and bounds.
    std::string_view parameters = "none";
    /// The key that case files use for its effect: `crash`.
    std::string_view written_as;
    std::string_view story = {};  ///< One that shows it.
    std::span<const Phase> phases = at_servers;
    sim::What (*effect)(const Measures&, const Others&) = nullptr;
    /// Changes the measures, in which `lasts` starts as a random time up to the story's longest.
    void (*draw)(Measures&, const Draws&, const FaultLimits&) = nullptr;
    std::span<const VariantInfo> variants = {};
    Placement placement = Placement::spread;
    /// Its target is chosen when it fires, by this selector of its part. `leader` also stands for
    /// those that start with `leader:`.
    std::string_view selector = {};
    /// It applies only to parts that have a standby.
    bool needs_standby = false;
};

std::span<const FaultInfo> engine_faults();

}  // namespace redeliver::model

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "sim/names.h"
#include "sim/operation.h"
#include "sim/step.h"

/// The kinds of step that the actors of any system record.
namespace redeliver::model {

using sim::Name;
using sim::StepKind;
using sim::Subject;

struct StepInfo;

inline constexpr StepKind first_kind = sim::first_free_kind;
/// New parts (brokers and stores) number their kinds of step from here to 255. Two parts of the
/// same system must use different numbers.
inline constexpr StepKind first_part_kind = 72;

/// Faults fire at operations: requests such as `XACK`, or local work. This number identifies the
/// operation `work`, in which a worker processes a message. It is the same in every simulation.
inline constexpr sim::OperationKind work_operation = 30;

/// What happens when a worker processes a message.
enum class Content : std::uint8_t {
    healthy,  ///< The work succeeds.
    poison,   ///< The work always fails.
    killer,   ///< The work crashes the worker.
    flaky     ///< The work fails a set number of times, and then succeeds.
};

/// A worker began to work on a message.
struct WorkStarted {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 20;
    Name consumer;
    std::uint32_t execution;  ///< Which attempt at this message this is, counted from 1.
};

enum class WorkResult : std::uint8_t { succeeded, failed };

struct WorkFinished {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 21;
    Name consumer;
    std::uint32_t execution;
    WorkResult result;
    std::array<std::uint8_t, 3> spare = {};
};

/// An event that a user's redeliver::System has recorded, stored as text.
struct Noted {
    using Timeless = void;
    static constexpr StepKind kind = 64;  // The kinds of scenarios::OwnStep are all below 64.
    Name what;
    Name how;
};

/// A small event that a user's redeliver::System has recorded, stored as raw bytes. The bytes are
/// formatted only when a report reads the event.
struct Stored {
    using Timeless = void;
    static constexpr StepKind kind = 65;
    Name type;  ///< The name that `add_event_type` was given.
    std::array<std::byte, sim::payload_size - sizeof(Name)> bytes;
};

/// Records that a setting decided what an actor of a redeliver::System did.
struct Chose {
    using Timeless = void;
    static constexpr StepKind kind = 66;
    Name setting;
    Name value;
    std::uint32_t is_default;
};

/// A message of a workload has arrived from outside.
struct MessageArrived {
    using Timeless = void;
    static constexpr StepKind kind = 67;
    std::uint32_t key;
    std::uint32_t content;  ///< A value of the enum `Content`.
};

struct EventType {
    std::string_view name;  ///< The C++ type name without its namespace: `Charged`.
    std::string (*fields)(const Stored& event) = nullptr;
    /// The sentence that explanations print for the event, with the placeholders `{who}` and
    /// `{message}`. If it is empty, a generic sentence is used.
    std::string_view sentence = {};
};

/// Registers an event type, so that reports can format its `Stored` events. `full_name` must live
/// as long as the program.
void add_event_type(std::string_view full_name, const EventType& type);

std::span<const StepInfo> actor_steps();

}  // namespace redeliver::model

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
/// New parts number their steps from here to 255. Two parts of one system must not overlap.
inline constexpr StepKind first_part_kind = 72;

/// The operation `work`, in every world.
inline constexpr sim::OperationKind work_operation = 30;

/// What working on a message does.
enum class Content : std::uint8_t {
    healthy,  ///< the work succeeds
    poison,   ///< it always fails
    killer,   ///< it crashes the worker
    flaky     ///< it fails so many times, then succeeds
};

/// A worker began to work on a message.
struct WorkStarted {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 20;
    Name consumer;
    std::uint32_t execution;  ///< How often the work on this message has been started, from 1.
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

/// An event of a redeliver::System, as text.
struct Noted {
    using Timeless = void;
    static constexpr StepKind kind = 64;  // The kinds of scenarios::OwnStep end below it.
    Name what;
    Name how;
};

/// A small event of a redeliver::System, as its bytes. It is formatted only when it is read.
struct Stored {
    using Timeless = void;
    static constexpr StepKind kind = 65;
    Name type;  ///< The name that `add_event_type` was given.
    std::array<std::byte, sim::payload_size - sizeof(Name)> bytes;
};

/// An actor of a redeliver::System acted on a setting.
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
    std::uint32_t content;  ///< A Content.
};

struct EventType {
    std::string_view name;  ///< Without its scope: `Charged`.
    std::string (*fields)(const Stored& event) = nullptr;
    /// How explanations say it, with `{who}` and `{message}`. It may be empty.
    std::string_view sentence = {};
};

/// Makes Stored events of this type readable. `full_name` must live as long as the program.
void add_event_type(std::string_view full_name, const EventType& type);

std::span<const StepInfo> actor_steps();

}  // namespace redeliver::model

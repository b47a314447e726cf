#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/recording.h"
#include "sim/kind_mask.h"
#include "sim/operation.h"

/// Describes how reports show the steps of a trial. The component that defines a kind of step
/// supplies a `StepInfo` for it, and that is all that reports know about the kind.
namespace redeliver::model {

/// The symbol at the edge of a timeline's line, which highlights an important step.
enum class Mark : std::uint8_t {
    none,
    crash,
    restart,
    pause,
    resume,
    lost,       ///< A message or a reply was lost, or a request or work failed.
    partition,  ///< A disruption, such as a partition, a reset, a failover or a clock jump.
    heal,
    claim,      ///< A pending message changed its owner.
    stored,     ///< A lasting effect was stored.
    absorbed,   ///< A duplicate changed nothing, because its effect existed already.
    forgot,     ///< A server lost data that it had acknowledged.
    set_aside,  ///< A message was dead-lettered.
    broken      ///< A promise was violated at this step.
};

/// When a timeline shows a kind of step by default.
enum class Interest : std::uint8_t {
    none,         ///< Hidden, like successful requests and replies.
    of_messages,  ///< Shown only if the step is about a particular message.
    always
};

/// What a step does to the message that is its subject. A step that covers several messages, such
/// as a cumulative commit, is recorded once for each.
enum class Meaning : std::uint8_t {
    none,
    accepted,  ///< The system has taken on the message. This may be before or after `published`.
    published,
    delivered,
    settled,  ///< The message was acknowledged, committed or moved out of its queue.
    dead_lettered,
    dropped  ///< The broker has discarded the message before it was settled.
};

/// A step as one line of a timeline. The texts are raw: unprintable characters are not escaped yet,
/// and arrows are written `->`.
struct Line {
    Mark mark = Mark::none;
    std::string who;     ///< The actor, such as `worker-1`. Empty if the step has none.
    std::string what;    ///< The command of the protocol, or a verb: `XACK`, `crash`.
    std::string about;   ///< The message, such as `run-6`. Empty if the step has none.
    std::string detail;  ///< Further details: `990-0 of worker-1, delivery 2`.
};

/// Builds a generic sentence such as `worker-1: XACK (run-6): 990-0`, for a step that has no
/// sentence of its own.
std::string plain_sentence(const Line& line);

/// The broker's view of a message that is delivered or settled.
struct Delivery {
    std::string id;
    std::string consumer;
    std::string from = {};  ///< The previous owner, if there was one.
    std::uint32_t count = 0;
    std::uint32_t idle_ms = 0;
};

/// The setting that decided what an actor did at a step.
struct Decision {
    std::string setting;  ///< The setting's key, such as `worker.claim`.
    bool is_default = true;
};

/// The argument of the callbacks in `StepInfo`: one step, and the recording that it belongs to.
struct StepContext {
    const Recording& recording;
    const sim::Step& step;
    /// If this is not empty, a long id may be shortened to this text followed by the id's end.
    std::string_view ellipsis = {};

    template <sim::Payload P>
    const P& payload() const {
        return *step.as<P>();
    }
    std::string text(sim::Name name) const { return std::string(recording.text(name)); }
    std::string text(sim::NodeId node) const { return std::string(recording.text(node)); }
    std::string text(sim::Subject subject) const { return recording.text(subject); }
    std::string who() const { return text(step.actor); }
    std::string subject() const { return text(step.subject); }
    /// Returns the operation's name, such as `XACK`.
    std::string operation(sim::OperationKind kind) const;
    /// Returns a suffix such as `, fault 1` if a planned fault caused the step, or else "".
    std::string by_fault() const;
    Line line() const;
    /// Describes the step in a sentence, without the final full stop.
    std::string sentence() const;
};

/// Describes one kind of step: what it means, and how reports show it.
struct StepInfo {
    sim::StepKind kind = 0;
    /// The kind's name in traces and JSON: `Delivered`.
    std::string_view name;
    /// Fills in `what` and `detail`, and the mark if it varies.
    void (*line)(const StepContext&, Line&) = nullptr;
    /// Describes the step in a sentence. If null, `plain_sentence` builds one from the line.
    std::string (*sentence)(const StepContext&) = nullptr;
    Mark mark = Mark::none;
    Interest interest = Interest::always;
    /// How important the step is for explaining a later violation, from 0 to 100. Explanations
    /// leave out most steps under 50. reports/steps/why.cpp has the exact rules.
    std::uint32_t weight = 50;
    Meaning meaning = Meaning::none;
    /// Returns the server on which the step happens. Set it if the step's actor is a client.
    sim::NodeId (*node)(const StepContext&) = nullptr;
    Delivery (*delivery)(const StepContext&) = nullptr;
    Decision (*decision)(const StepContext&) = nullptr;
    /// For a step that publishes, returns the stream, topic or queue, if there can be several.
    sim::Name (*place)(const sim::Step&) = nullptr;
};

/// Describes the replies to one kind of request, such as `XACK`, so that reports can show them.
/// Without it, they are the engine's generic step `Arrived`, which is hidden by default.
struct ReplyInfo {
    std::string_view operation;
    StepInfo info;
};

/// The `StepInfo` of each kind of step in one system. It always includes the kinds of the engine
/// and of actors.
class StepTable {
public:
    StepTable();

    /// The infos must outlive the table. Throws std::logic_error if a number is taken.
    void add(std::span<const StepInfo> infos, std::span<const ReplyInfo> replies = {});

    /// Null if no step has this kind.
    const StepInfo* find(sim::StepKind kind) const { return by_kind_[kind]; }
    Meaning meaning(sim::StepKind kind) const {
        return by_kind_[kind] == nullptr ? Meaning::none : by_kind_[kind]->meaning;
    }
    sim::KindMask kinds_with_meaning() const;
    /// Returns the description of the step. Throws sim::HarnessError if its kind is unknown.
    const StepInfo& info(const Recording& recording, const sim::Step& step) const;

private:
    std::array<const StepInfo*, sim::kind_limit> by_kind_{};
    std::vector<ReplyInfo> replies_;
};

/// Looks the step up in the recording's `StepTable`.
const StepInfo& info_of(const Recording& recording, const sim::Step& step);

std::span<const StepInfo> engine_steps();

}  // namespace redeliver::model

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

/// How steps read. The owner of a kind of step describes it, and reports know nothing else of it.
namespace redeliver::model {

/// What catches the eye at the edge of a line.
enum class Mark : std::uint8_t {
    none,
    crash,
    restart,
    pause,
    resume,
    lost,       ///< a message, or the knowledge of its answer
    partition,  ///< of the network; also a reset and a slow node
    heal,
    claim,      ///< a pending message changed its owner
    stored,     ///< an effect that lasts
    absorbed,   ///< an effect that was there already
    forgot,     ///< a server lost what it had acknowledged
    set_aside,  ///< a dead letter
    broken      ///< a promise broke here
};

/// When a timeline shows a kind of step by default.
enum class Interest : std::uint8_t {
    none,         ///< never: requests and replies that went well
    of_messages,  ///< only if it is about a message, and not about a poll
    always
};

/// What a step does to the message that is its subject. A step that covers several messages, such
/// as a cumulative commit, is recorded once for each.
enum class Meaning : std::uint8_t {
    none,
    accepted,  ///< The system has promised to process it, and has not published it yet.
    published,
    delivered,
    settled,  ///< It will not be delivered again: an acknowledgement or a commit.
    dead_lettered,
    dropped  ///< The broker has discarded it before it was settled.
};

/// A step as a line of a timeline. Nothing in it is made printable yet, and arrows are `->`.
struct Line {
    Mark mark = Mark::none;
    std::string who;     ///< `worker-1`; empty for the world.
    std::string what;    ///< The command of the protocol, or a verb: `XACK`, `crash`.
    std::string about;   ///< `run-6`; empty if it is only about its actor.
    std::string detail;  ///< `990-0 of worker-1, delivery 2`.
};

/// `worker-1: XACK (run-6): 990-0`, for a step that has no sentence of its own.
std::string plain_sentence(const Line& line);

/// The broker's view of a message that is delivered or settled.
struct Delivery {
    std::string id;
    std::string consumer;
    std::string from = {};  ///< The previous owner, if there was one.
    std::uint32_t count = 0;
    std::uint32_t idle_ms = 0;
};

/// A step at which a setting made an actor do what it did.
struct Decision {
    std::string setting;  ///< `worker.claim`
    bool is_default = true;
};

/// What the functions of a StepInfo look at.
struct StepContext {
    const Recording& recording;
    const sim::Step& step;
    /// If it is not empty, long ids may be cut to their end, and then start with this.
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
    /// `XACK`
    std::string operation(sim::OperationKind kind) const;
    /// `, fault 1` if a fault of the plan caused the step, and otherwise nothing.
    std::string by_fault() const;
    Line line() const;
    /// Without a full stop.
    std::string sentence() const;
};

/// One kind of step.
struct StepInfo {
    sim::StepKind kind = 0;
    /// As traces and JSON have it: `Delivered`.
    std::string_view name;
    /// Fills in `what` and `detail`, and the mark if it varies.
    void (*line)(const StepContext&, Line&) = nullptr;
    /// Without one, the sentence is made from the line.
    std::string (*sentence)(const StepContext&) = nullptr;
    Mark mark = Mark::none;
    Interest interest = Interest::always;
    /// How much it explains of a later violation, from 0 to 100. An explanation leaves out steps
    /// under 50, unless the promise has counted them.
    std::uint32_t weight = 50;
    Meaning meaning = Meaning::none;
    /// The server in which it happens, if its actor is a client of that server.
    sim::NodeId (*node)(const StepContext&) = nullptr;
    Delivery (*delivery)(const StepContext&) = nullptr;
    Decision (*decision)(const StepContext&) = nullptr;
    /// Of a published message: the stream, topic or queue, if there can be several.
    sim::Name (*place)(const sim::Step&) = nullptr;
};

/// A reply that a reader wants to see, although it is only the engine's step `Arrived`.
struct ReplyInfo {
    std::string_view operation;
    StepInfo info;
};

/// The kinds of step of one system. Those of the engine and of actors are always in it.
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
    /// Throws sim::HarnessError for an unknown kind.
    const StepInfo& info(const Recording& recording, const sim::Step& step) const;

private:
    std::array<const StepInfo*, sim::kind_limit> by_kind_{};
    std::vector<ReplyInfo> replies_;
};

/// From the table of the recording.
const StepInfo& info_of(const Recording& recording, const sim::Step& step);

std::span<const StepInfo> engine_steps();

}  // namespace redeliver::model

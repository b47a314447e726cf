#pragma once

#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "model/recording.h"
#include "properties/delivery/fold.h"
#include "sim/process.h"

namespace redeliver::own {

/// Follows which message each process of a recorded trial is handling, and notes that in
/// Recording::Remark::handles. A step's subject comes from its values, which need not name that
/// message, and may name another.
///
/// A process handles a message from its arrival or delivery until it settles the message or asks
/// for the next. After a batch, or without a broker, that is unknown until the process names a
/// message, in `work` or in a request. Such a guess lasts until its next poll.
class Attribution {
public:
    /// The arguments must outlive this object. `roles` has the role of each node.
    Attribution(model::Recording& recording, const properties::Inputs& inputs,
                const model::StepTable& kinds, std::vector<model::Role> roles)
        : recording_(recording), inputs_(inputs), kinds_(kinds), roles_(std::move(roles)) {}

    /// Call this when a process starts, because the engine reuses its object.
    void forget(const sim::Process& process) { processes_.erase(&process); }
    /// Call this for each step, before it is added to the recording.
    void observe(const sim::Step& step);

private:
    struct Handling {
        sim::NodeId node = sim::NodeId::none;
        sim::Subject message = sim::Subject::none;
        bool is_guess = true;
        /// The request that brought the message. Sending it again asks for the next.
        std::optional<sim::OperationKind> fetch = {};
        sim::StepNumber last_step = sim::no_step;
    };

    void observe_own(Handling& process, const sim::Step& step);
    /// Finds what the process has received since its last step, from the causes of its next one.
    void receive(Handling& process, const sim::Step& next);
    /// The message behind a step of a server or of the network.
    sim::Subject behind(const sim::Step& step) const;
    bool is_message(sim::Subject subject) const;
    void note(const sim::Step& step, sim::Subject message);

    model::Recording& recording_;
    const properties::Inputs& inputs_;
    const model::StepTable& kinds_;
    std::vector<model::Role> roles_;
    // The addresses are only looked up, so their order decides nothing.
    std::map<const sim::Process*, Handling> processes_;
    /// The message behind each request, by the request's address.
    std::map<std::tuple<sim::OperationKind, sim::Subject, std::uint32_t>, sim::Subject> requests_;
};

}  // namespace redeliver::own

#pragma once

#include <cstdint>
#include <vector>

#include "explore/trial/trial.h"
#include "sim/operation.h"

namespace redeliver::explore {

/// One operation that a trial performed: where faults can be placed.
struct Site {
    using What = model::InjectionPoint::What;

    What what = What::request;
    sim::Address address;
    sim::NodeId performer{};
    Role role = Role::nobody;               ///< Of the performer.
    sim::NodeId server{};                   ///< None for work.
    Role asked = Role::nobody;              ///< Of the server.
    const model::PartInfo* part = nullptr;  ///< Of the server.
    /// That it was sent, refused or begun; applied (of a request); answered, or finished.
    sim::StepNumber begun = sim::no_step;
    sim::StepNumber applied = sim::no_step;
    sim::StepNumber ended = sim::no_step;
    /// Of a request that was lost on its way to the server.
    sim::StepNumber dropped = sim::no_step;
    /// Operations that this one stands for, itself included: a stretch of idle polls by one actor,
    /// equal to the first in all but time, between the first and last of which nothing happened
    /// anywhere but idle polls.
    std::uint32_t stands_for = 1;
    /// If it is a step of a handler as a whole, its place in Recording::executions.
    std::uint32_t execution = 0;
    bool has_tries = false;

    bool is_handler_step() const {
        return what == What::handler_request || what == What::handler_work;
    }
};

/// Whether the part of this server calls the operation background traffic, which has no sites.
bool is_background(const Recording& texts, sim::NodeId server, sim::OperationKind operation);

/// Every operation of a recorded trial, in order; of a stretch of identical idle polls the first.
/// The steps of handlers follow them.
std::vector<Site> sites_of(const Recording& recording);

/// The operations without any left out: each stands for itself.
std::vector<Site> all_sites_of(const Recording& recording);

}  // namespace redeliver::explore

#pragma once

#include <string>
#include <string_view>

#include "tester/campaign/result/run_result.h"
#include "tester/campaign/time_estimate.h"
#include "tester/setup/topology.h"

/// The one entry to the tester.
namespace redeliver::tester {

/// The case that replays a finding.
Case case_of(const Finding& finding, const Result& result);

/// A listener throws this to end the run with the results so far.
struct Interrupted : RunControl {};

/// The `Summary::stopped` of a checkpoint.
inline constexpr std::string_view not_ended =
    "the run is still going on or was killed, so this report is incomplete";

/// Hears what happens while a run goes on.
class Listener {
public:
    virtual ~Listener() = default;

    /// Called all the time.
    virtual void attend(std::string_view /*waiting_for*/) {}
    /// The sandbox has just refused a connection or a write, or a start has failed.
    virtual void on_notice(std::string_view /*label*/, const std::string& /*text*/) {}
    /// With flows: when their operations are known, and whenever one gets its turn.
    virtual void on_survey(const FlowSurvey& /*survey*/) {}
    virtual void on_operation(const FlowOperation& /*operation*/) {}
    /// After the first trial. The result has its setup, its broker and the source of effects.
    virtual void on_first_trial(const Record& /*first*/, const Result& /*so_far*/) {}
    virtual void on_planned(const CampaignResult& /*campaign*/) {}
    /// Once, before the first fault of the run. It covers the single faults.
    virtual void on_estimate(const Estimate& /*estimate*/) {}
    /// The trials are those of one operation, and the time is that of the whole run.
    virtual void on_trial(std::size_t /*done*/, std::size_t /*of*/, Seconds /*left*/) {}
    /// A finding is confirmed long before the campaign ends.
    virtual void on_confirmed(const Finding& /*finding*/, double /*seconds*/) {}
    /// Just before that, if the finding has a new cause: the result so far, which is incomplete. It
    /// has only confirmed findings, and those of the last call are among them.
    virtual void on_checkpoint(const Result& /*so_far*/) {}
};

/// Tests the services of the topology, or replays the case of the options. No worker outlives it.
Result run(const Options& options, const Topology& topology, Listener& listener);

}  // namespace redeliver::tester

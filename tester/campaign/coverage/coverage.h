#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tester/campaign/confirming/campaign.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/setup/setup.h"
#include "tester/trial/effects/effects.h"

namespace redeliver::tester {

/// Something that a campaign saw, or was asked for, and did not test.
struct Gap {
    enum class Kind : std::uint8_t {
        requests,
        faults,
        effects,
        option,
        settlement,
        database,
        baseline,
        inputs,
        servers
    };
    Kind kind = Kind::requests;
    std::string text;
    /// A pass would be untrue, so the result is inconclusive.
    bool prevents_pass = false;
    /// The result holds for only a part of the work, so its line names this gap.
    bool limits_result = false;
    /// The text ends with a list of these. They depend on the trials, so shards differ in them.
    std::set<std::string> names = {};
    /// Nearly every program has this gap, although its kind or its weight would not say so.
    bool is_general = false;

    /// Whether it is about this program's own data or requests, so that the terminal lists it.
    bool is_specific() const;
};

/// What the workers did over all trials, besides their steps.
struct Usage {
    std::map<std::string, RequestHistory::Skipped> skipped = {};
    /// The servers that any worker connected to: `Redis`, `HTTP`, `PostgreSQL`.
    std::set<std::string> servers = {};
    /// The addresses of servers that they reach directly.
    std::set<std::string> other_servers = {};
    /// Streams, topics and queues that they read, and that no message has reached. Each says
    /// whether it is in the tested broker.
    std::map<std::string, bool> untested_inputs = {};
    /// Places where only the name said that a message may stay.
    std::set<std::string> taken_for_dead_letters = {};
    bool was_restarted = false;
    /// Places that may show effects and are not checked, each with the reason.
    std::vector<std::string> unchecked_effects = {};
    /// Offsets are committed some time after the work, and not as part of it.
    bool commits_by_timer = false;
    bool has_worker_clock = true;

    /// Those that the evaluator knows.
    std::vector<Gap> own_gaps = {};
    /// The background requests that use a table or function of a database.
    std::set<std::string> background_statements = {};
    /// For workers: the places that are named like failures and get every message of the baseline.
    std::set<std::string> places_of_failures = {};
};

/// The first few, with commas between them.
std::string listed(const std::set<std::string>& names);
Gap sample_gap(std::size_t trials);
bool has_step(const Record& points,
              const std::function<bool(const Step&, const StepTraits&)>& test);

/// `left_out` says which usual kinds of fault are not in the plan, and why. It may be empty.
std::vector<Gap> gaps_of(const CampaignResult& result, const CampaignPlan& plan, const Setup& setup,
                         const Usage& usage, const std::string& left_out);

/// Whether every planned fault fired and broke nothing, and no gap prevents a pass.
bool passes(const CampaignResult& result, const std::vector<Gap>& gaps);
/// A whole test that has injected no fault has not passed. A shard or an operation is only a part.
void require_a_fault(const CampaignResult& result, std::vector<Gap>& gaps);

/// How the gap begins that lists the unused lines of the accept file.
inline constexpr std::string_view unused_lines_text =
    "these lines of --accept matched no violation";

}  // namespace redeliver::tester

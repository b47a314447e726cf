#include "tester/campaign/coverage/coverage.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/campaign/coverage/no_injection_point.h"
#include "tester/evidence/messages/message_template.h"
#include "tester/plan/plans.h"

namespace redeliver::tester {
namespace {

using Names = std::set<std::string>;
using Skipped = RequestHistory::Skipped;

void list_requests(const CampaignResult& result, const CampaignPlan& plan, const Usage& usage,
                   std::vector<Gap>& gaps) {
    Names steps;
    // Every program polls, starts and recovers.
    const auto add = [&](Names names, std::string_view which, bool limits_result = false,
                         bool is_general = true) {
        std::erase_if(names, [&](const std::string& name) { return steps.contains(name); });
        if (!names.empty())
            gaps.push_back({.kind = Gap::Kind::requests,
                            .text = fmt::format("{}: {}", which, listed(names)),
                            .limits_result = limits_result,
                            .names = names,
                            .is_general = is_general && !limits_result});
        steps.merge(names);
    };
    std::map<Skipped, Names> skipped;
    for (const auto& [name, reason] : usage.skipped) skipped[reason].insert(name);
    if (const Names& repeats = skipped[Skipped::repeated]; !repeats.empty())
        gaps.push_back({.kind = Gap::Kind::requests,
                        .text = "later repeats of steps that come many times for one message: " +
                                listed(repeats),
                        .names = repeats});
    add(result.baseline.irregular, "steps that only some trials have",
        result.calm.application.has_value());
    for (const Step& step : result.baseline.points.steps) steps.insert({step.command, step.name()});
    if (plan.has_pairs || plan.random > 0)
        steps.insert(result.recovery_steps.begin(), result.recovery_steps.end());
    for (const Tried& pair : result.pairs.tried) steps.insert(pair.then.front().at.name());
    add(result.recovery_steps, "steps that come only after a fault (use --faults 2)");
    if (!result.calm.application)
        add(skipped[Skipped::no_message], "requests that belong to no message", false, false);
    for (const std::string& name : skipped[Skipped::background])
        if (result.calm.application ||
            !skipped[Skipped::poll].contains(name.substr(0, name.find(' '))))
            skipped[Skipped::poll].insert(name);
    // If a queue is in a database, these may be what fetches and finishes a job.
    const auto writes = [](const Step&, const StepTraits& traits) { return traits.changes_broker; };
    const bool has_statements =
        std::ranges::any_of(skipped[Skipped::poll], [&](const std::string& name) {
            return usage.background_statements.contains(name) && !steps.contains(name);
        });
    add(skipped[Skipped::poll], "polls and background requests",
        result.calm.application && (has_statements || !has_step(result.baseline.points, writes)));
    if (!plan.has_starts && !result.calm.application)
        add(skipped[Skipped::start_up], "requests at start-up (use --at-start)");
}

void list_faults(const CampaignResult& result, const CampaignPlan& plan,
                 const std::string& left_out, std::vector<Gap>& gaps) {
    const auto add = [&](std::string text) {
        gaps.push_back({Gap::Kind::faults, std::move(text)});
    };
    Names missing;
    for (const Fault fault : plan.faults)
        // The plan of an application has the faults of every broker, also of those that it does not
        // use.
        if ((!result.calm.application ||
             (!first_row(fault).is_default && general_row(fault) != nullptr)) &&
            base_of(fault) == fault &&
            plan_singles(result.baseline.points, {fault}, plan.expected).empty())
            missing.insert(fmt::format("'{}'", fault.name));
    if (!missing.empty())
        add("kinds of fault that this program has no step for: " + listed(missing));
    // One trial that has achieved its purpose is enough.
    Names missed;
    for (const Tried& each : result.tried) {
        const auto has_achieved_it = [&](const Tried& other) {
            return other.fault.fault == each.fault.fault && other.server == each.server &&
                   other.has_verdict() && other.why.empty();
        };
        if (each.has_verdict() && !each.why.empty() &&
            std::ranges::none_of(result.tried, has_achieved_it) && missed.insert(each.why).second)
            gaps.push_back({.kind = Gap::Kind::faults, .text = each.why, .limits_result = true});
    }
    Names late;
    has_step(result.baseline.points, [&](const Step& step, const StepTraits& traits) {
        if (traits.is_late && !traits.can_undo) late.insert(step.name());
        return false;
    });
    if (!late.empty())
        add("faults just before these steps, because only their replies show that they have found "
            "work: " +
            listed(late));
    if (result.skips_long_outages)
        add("long outages at steps, because each takes a real minute (use --with long-outage)");
    if (!left_out.empty())
        gaps.push_back({.kind = Gap::Kind::faults, .text = left_out, .limits_result = true});
    Names optional;
    if (std::ranges::count(plan.optional_faults, Fault::swapped) > 0)
        gaps.push_back(
            {.kind = Gap::Kind::faults,
             .text =
                 "the requests in another order (use --webhooks if their sender promises no order)",
             .limits_result = true,
             .is_general = true});
    for (const Fault fault : plan.optional_faults)
        if (fault != Fault::swapped &&
            std::ranges::count(result.whole_plan, fault, &PlannedFault::fault) == 0 &&
            !plan_singles(result.baseline.points, {fault}, plan.expected).empty())
            optional.insert(replaced(std::string(fault.name), " ", "-"));
    if (!optional.empty())
        gaps.push_back(
            {.kind = Gap::Kind::faults,
             .text = "faults that need more than the default settings (use --with KIND): " +
                     listed(optional),
             .names = optional,
             .is_general = true});
}

void list_options(const CampaignResult& result, const CampaignPlan& plan, const Setup& setup,
                  const Usage& usage, std::vector<Gap>& gaps) {
    const auto add = [&](bool is_idle, std::string_view option, std::string_view why) {
        if (is_idle)
            gaps.push_back({Gap::Kind::option, fmt::format("{} had no effect: {}", option, why)});
    };
    const bool is_complete = result.tried.size() == result.planned;
    add(setup.answer && !usage.servers.contains("HTTP"), "--answer",
        "no worker called the HTTP stub");
    // Every draft from a compose file restarts its services, so that is no news.
    add(setup.is_supervised && !usage.was_restarted && !setup.is_application(), "--restart",
        "no worker exited by itself");
    add(setup.is_kafka() && setup.stream, "--stream", "the broker is Kafka, so use --topic");
    add(!setup.is_redis() && !setup.is_kafka() && setup.stream, "--stream",
        "the broker has queues, so use --queue");
    add(setup.publish && setup.stream, "--stream", "--publish decides where messages go");
    add(setup.publish && MessageTemplate(setup.message).fields(1).size() > 1,
        "all of --message but the key", "--publish decides what a message holds");
    add(is_complete && plan.has_starts && result.starts.planned == 0, "--at-start",
        "none of the kinds of fault can be injected at start-up");
    add(is_complete && plan.has_pairs && result.pairs.planned == 0, "--faults 2",
        "no second fault could show anything new");
    add(is_complete && plan.random > 0 && result.random.planned == 0, "--random",
        "no further fault could show anything new");
}

/// A name may choose a default, but the output must show it.
void list_choices_by_name(const Usage& usage, std::vector<Gap>& gaps) {
    for (const std::string& place : usage.taken_for_dead_letters)
        gaps.push_back({Gap::Kind::effects,
                        fmt::format("what becomes of messages in '{}', which is taken for a "
                                    "dead-letter queue because of its name",
                                    place)});
}

void list_accepted(const CampaignResult& result, const KnownBreaches& known,
                   std::vector<Gap>& gaps) {
    for (const Promise promise : known.given_up())
        gaps.push_back(
            {.kind = Gap::Kind::faults,
             .text = fmt::format("{} in any trial, because --accept allows it without a fault",
                                 info_of(promise).breach),
             .limits_result = true});
    if (result.tried.size() < result.planned) return;
    Names lines;
    for (const std::string& line : known.unmatched(every_breach(result)))
        lines.insert(fmt::format("'{}'", line));
    if (!lines.empty())
        gaps.push_back(
            {.kind = Gap::Kind::option,
             .text = fmt::format("{}{}: {}", unused_lines_text,
                                 result.not_sampled > 0 ? " in this sample" : "", listed(lines)),
             .names = lines});
}

}  // namespace

bool Gap::is_specific() const {
    if (prevents_pass) return true;
    return !is_general && kind != Kind::option &&
           (kind != Kind::faults || limits_result || !names.empty());
}

Gap sample_gap(std::size_t trials) {
    return {.kind = Gap::Kind::faults,
            .text = fmt::format("{} trial{} outside this sample (use --all-steps)", trials,
                                trials > 1 ? "s" : ""),
            .limits_result = true,
            .is_general = true};
}

std::string listed(const Names& names) {
    constexpr std::size_t most = 12;
    std::string text;
    std::size_t count = 0;
    for (const std::string& name : names)
        if (++count <= most) text += (text.empty() ? "" : ", ") + name;
    return count > most ? fmt::format("{} and {} more", text, count - most) : text;
}

bool has_step(const Record& points,
              const std::function<bool(const Step&, const StepTraits&)>& test) {
    return std::ranges::any_of(points.steps, [&](const Step& step) {
        const auto traits = points.traits.find(step);
        return test(step, traits == points.traits.end() ? StepTraits() : traits->second);
    });
}

std::vector<Gap> gaps_of(const CampaignResult& result, const CampaignPlan& plan, const Setup& setup,
                         const Usage& usage, const std::string& left_out) {
    std::vector<Gap> gaps;
    if (!result.is_planned) {
        gaps.push_back({Gap::Kind::faults, "no fault was injected", true});
        return gaps;
    }
    if (!result.baseline.problem.empty())
        gaps.push_back({Gap::Kind::baseline,
                        "a trial without faults was undecided: " + result.baseline.problem, true});
    if (result.not_sampled > 0) gaps.push_back(sample_gap(result.not_sampled));
    gaps.insert(gaps.end(), usage.own_gaps.begin(), usage.own_gaps.end());
    if (usage.commits_by_timer &&
        plan_singles(result.baseline.points, {Fault{"killed late"}}, plan.expected).empty())
        gaps.push_back(
            {Gap::Kind::settlement,
             "the loss of a message by auto-commit cannot be tested, because offsets are committed "
             "by a timer and the work has no request that redeliver could hold: let it call "
             "the HTTP stub, or use --postgres",
             true});
    if (setup.within && !usage.has_worker_clock)
        gaps.push_back({Gap::Kind::faults,
                        "--within cannot be checked, because the workers run in real time", true});
    if (setup.within && setup.is_scheduled)
        gaps.push_back(
            {Gap::Kind::faults, "--within cannot be checked, because all work is scheduled", true});
    if (setup.within && setup.is_kafka())
        gaps.push_back(
            {.kind = Gap::Kind::faults,
             .text = "the part of a delay that is session.timeout.ms, because the session of a "
                     "killed or paused worker ends at once",
             .limits_result = true});
    for (const std::string& place : usage.unchecked_effects)
        gaps.push_back({Gap::Kind::effects, place});
    if (const Names& calls = result.unjudged_repeats; !calls.empty())
        gaps.push_back(
            {.kind = Gap::Kind::effects,
             .text = "what the receiver does when these calls are sent again: " + listed(calls),
             .names = calls});
    list_choices_by_name(usage, gaps);
    if (!usage.other_servers.empty())
        gaps.push_back(
            {Gap::Kind::servers,
             fmt::format("{}: {}",
                         !setup.has_sandbox()
                             ? "failures of servers that the workers reach without redeliver"
                         : setup.is_application()
                             ? "servers that the services try to reach outside the test"
                             : "servers that the workers try to reach outside the test",
                         listed(usage.other_servers))});
    list_requests(result, plan, usage, gaps);
    list_faults(result, plan, left_out, gaps);
    list_options(result, plan, setup, usage, gaps);
    list_accepted(result, plan.known, gaps);
    return gaps;
}

void require_a_fault(const CampaignResult& result, std::vector<Gap>& gaps) {
    if (result.is_finished && result.planned == 0 && every_trial(result).empty() &&
        std::ranges::none_of(gaps, &Gap::prevents_pass))
        gaps.push_back({Gap::Kind::faults, std::string(no_injection_point), true});
}

bool passes(const CampaignResult& result, const std::vector<Gap>& gaps) {
    const std::vector<Tried> all = every_trial(result);
    const auto held = [](const Tried& tried) {
        return tried.outcome == Tried::Outcome::as_promised ||
               tried.outcome == Tried::Outcome::known;
    };
    return result.is_finished && result.findings.empty() && std::ranges::all_of(all, held) &&
           all.size() == result.planned + result.starts.planned + result.pairs.planned +
                             result.random.planned &&
           std::ranges::none_of(gaps, &Gap::prevents_pass);
}

}  // namespace redeliver::tester

#include "tester/campaign/coverage.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "tester/campaign/plans.h"
#include "tester/messages/message_template.h"

namespace redeliver::tester {
namespace {

using Names = std::set<std::string>;
using Skipped = RequestHistory::Skipped;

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

/// The window between the work and its acknowledgement is what redeliver exists to test.
void check_settlement(const Baseline& baseline, std::vector<Gap>& gaps) {
    const auto add = [&](std::string text) {
        gaps.push_back({Gap::Kind::settlement, std::move(text), true});
    };
    const Record& points = baseline.points;
    if (points.steps.empty())
        return add("no request of the workers is a step of a message, so no fault was injected");
    const auto writes = [](const Step&, const StepTraits& traits) { return traits.changes_broker; };
    if (baseline.settling.empty() && !has_step(points, writes))
        return add(
            "no step settles a message in the broker, so no fault was injected between the work "
            "and its acknowledgement");
    for (const std::string& name : baseline.settling) {
        const bool is_point = has_step(points, [&](const Step& step, const StepTraits& traits) {
            return step.command == name && (!traits.is_late || traits.can_undo || traits.is_fetch);
        });
        if (!is_point)
            add(fmt::format(
                "the request that settles a message ({}) is not a step, so no fault was "
                "injected between the work and its acknowledgement",
                name));
    }
}

void check_database(const Record& points, const Usage& usage, std::vector<Gap>& gaps) {
    const auto is_statement = [](const Step&, const StepTraits& traits) {
        return traits.server == "PostgreSQL";
    };
    if (has_step(points, is_statement)) return;
    gaps.push_back({Gap::Kind::database,
                    usage.servers.contains("PostgreSQL")
                        ? "--postgres is given, but no statement is a step of a message"
                        : "--postgres is given, but no worker connected through redeliver: the "
                          "address is in DATABASE_URL, in PGHOST and PGPORT, and in {database}",
                    true});
}

void check_application(const Record& points, const Setup& setup, const Usage& usage,
                       std::vector<Gap>& gaps) {
    if (points.steps.empty())
        gaps.push_back({Gap::Kind::settlement,
                        "no service sends a request that redeliver sees, so no fault was injected",
                        true});
    for (const auto& [is_given, server] : {std::pair(setup.postgres.has_value(), "PostgreSQL"),
                                           std::pair(setup.mysql.has_value(), "MySQL"),
                                           std::pair(setup.mongodb.has_value(), "MongoDB")})
        if (is_given && !usage.servers.contains(server))
            gaps.push_back(
                {Gap::Kind::database, fmt::format("no service connected to {}", server), true});
    const auto add = [&](Gap::Kind kind, const Names& names, std::string_view which) {
        if (names.empty()) return;
        gaps.push_back({.kind = kind,
                        .text = fmt::format("{}: {}", which, listed(names)),
                        .limits_result = kind == Gap::Kind::inputs});
    };
    add(Gap::Kind::inputs, usage.idle_services, "services that take no step and get no call");
    add(Gap::Kind::effects, usage.background_data, "data that changes without any request");
    add(Gap::Kind::effects, usage.unstable_data,
        "values that differ between trials without faults");
    if (setup.sqlite)
        gaps.push_back(
            {Gap::Kind::database, "faults at the statements of SQLite, which is no server"});
    if (usage.polls_database)
        gaps.push_back(
            {Gap::Kind::database,
             "work that waits for a time on the database's clock, which is not skipped"});
    if (!usage.is_probed)
        gaps.push_back({Gap::Kind::faults,
                        "whether services go deaf, because their data cannot be restored while "
                        "they run, or they then answer differently"});
}

void list_requests(const CampaignResult& result, const CampaignPlan& plan, const Usage& usage,
                   std::vector<Gap>& gaps) {
    Names steps;
    for (const Step& step : result.baseline.points.steps) steps.insert({step.command, step.name()});
    const auto add = [&](Names names, std::string_view which, bool limits_result = false) {
        std::erase_if(names, [&](const std::string& name) { return steps.contains(name); });
        if (!names.empty())
            gaps.push_back({.kind = Gap::Kind::requests,
                            .text = fmt::format("{}: {}", which, listed(names)),
                            .limits_result = limits_result});
        steps.merge(names);
    };
    std::map<Skipped, Names> skipped;
    for (const auto& [name, reason] : usage.skipped) skipped[reason].insert(name);
    if (!skipped[Skipped::repeated].empty())
        gaps.push_back(
            {Gap::Kind::requests, "later repeats of steps that come many times for one message: " +
                                      listed(skipped[Skipped::repeated])});
    add(result.baseline.irregular, "steps that only some trials have");
    if (plan.has_pairs || plan.random > 0)
        steps.insert(result.recovery_steps.begin(), result.recovery_steps.end());
    add(result.recovery_steps, "steps that come only after a fault (use --faults 2)");
    if (!result.calm.application)
        add(skipped[Skipped::no_message], "requests that belong to no message");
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
        if (plan_singles(result.baseline.points, {fault}, plan.expected).empty())
            missing.emplace(fault.name);
    // The plan of an application has the faults of every broker, also of those that it does not
    // use.
    if (!missing.empty() && !result.calm.application)
        add("kinds of fault with no injection point: " + listed(missing));
    Names late;
    has_step(result.baseline.points, [&](const Step& step, const StepTraits& traits) {
        if (traits.is_late && !traits.can_undo) late.insert(step.name());
        return false;
    });
    if (!late.empty())
        add("faults just before steps that are known only by their result: " + listed(late));
    if (result.skips_long_outages)
        add("long outages at steps, because each takes a real minute (use --with long-outage)");
    if (!left_out.empty()) add(left_out);
    std::vector<std::string> optional;
    for (const Fault fault : plan.optional_faults)
        if (!plan_singles(result.baseline.points, {fault}, plan.expected).empty())
            optional.push_back(replaced(std::string(fault.name), " ", "-"));
    if (!optional.empty())
        add(fmt::format("faults that need more than the usual settings (use --with KIND): {}",
                        fmt::join(optional, ", ")));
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
    add(setup.is_supervised && !usage.was_restarted, "--restart", "no worker exited by itself");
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

void list_inputs(const Setup& setup, const Usage& usage, std::vector<Gap>& gaps) {
    if (usage.untested_inputs.empty()) return;
    Names names;
    std::string hint;
    const char* const option = setup.is_kafka() ? "topic" : setup.is_redis() ? "stream" : "queue";
    for (const auto& [name, is_in_broker] : usage.untested_inputs) {
        names.insert(fmt::format("'{}'", name));
        if (hint.empty() && is_in_broker && !setup.publish)
            hint = fmt::format(" (use --{} '{}', or add it with --input)", option, name);
    }
    gaps.push_back(
        {.kind = Gap::Kind::inputs,
         .text = fmt::format("the workers also read {}, where redeliver put no message{}",
                             listed(names), hint),
         .limits_result = true});
}

/// A name may choose a default, but the output must show it.
void list_choices_by_name(const Usage& usage, std::vector<Gap>& gaps) {
    for (const EffectPlace& place : usage.disputed_effects)
        gaps.push_back(
            {Gap::Kind::effects,
             fmt::format("a message is repeated or missing in {}, which only its name "
                         "sets apart from the effects: say what counts with --effects-in",
                         text(place)),
             true});
    for (const std::string& place : usage.taken_for_dead_letters)
        gaps.push_back({Gap::Kind::effects,
                        fmt::format("what becomes of messages in '{}', which is taken for a "
                                    "dead-letter queue because of its name",
                                    place)});
}

void list_accepted(const CampaignResult& result, const KnownBreaches& known,
                   std::vector<Gap>& gaps) {
    for (const Promise promise : known.given_up())
        gaps.push_back({Gap::Kind::faults,
                        fmt::format("{} in any trial, because --accept allows it without a fault",
                                    info_of(promise).breach)});
    if (result.tried.size() < result.planned) return;
    Names lines;
    for (const std::string& line : known.unmatched(every_breach(result)))
        lines.insert(fmt::format("'{}'", line));
    if (!lines.empty())
        gaps.push_back(
            {Gap::Kind::option, "these lines of --accept matched no violation: " + listed(lines)});
}

}  // namespace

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
    if (setup.is_application())
        check_application(result.baseline.points, setup, usage, gaps);
    else
        check_settlement(result.baseline, gaps);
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
    if (setup.postgres && !setup.is_application())
        check_database(result.baseline.points, usage, gaps);
    for (const std::string& place : usage.unchecked_effects)
        gaps.push_back({Gap::Kind::effects, place});
    list_choices_by_name(usage, gaps);
    if (!setup.is_application()) list_inputs(setup, usage, gaps);
    if (!usage.other_servers.empty())
        gaps.push_back(
            {Gap::Kind::servers,
             setup.has_sandbox()
                 ? "servers that the services try to reach outside the test: " +
                       listed(usage.other_servers)
                 : fmt::format("{}: {} (use --host NAME:PORT or --relay PORT)",
                               setup.wants_private_network() && setup.is_isolated == true
                                   ? "servers that the services try to reach outside the test"
                                   : "failures of servers that the workers reach without redeliver",
                               listed(usage.other_servers))});
    list_requests(result, plan, usage, gaps);
    list_faults(result, plan, left_out, gaps);
    list_options(result, plan, setup, usage, gaps);
    list_accepted(result, plan.known, gaps);
    return gaps;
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

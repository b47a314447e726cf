// What an EndingEvaluator has not tested.

#include <algorithm>

#include <fmt/format.h>

#include "tester/campaign/ending_evaluator.h"
#include "tester/endings/blind_spots.h"

namespace redeliver::tester {

std::vector<Gap> EndingEvaluator::gaps(const Baseline& baseline, const Usage& usage) const {
    using Kind = Gap::Kind;
    enum class Weight : std::uint8_t { listed, limits_result, prevents_pass };
    std::vector<Gap> gaps;
    const auto add = [&](Kind kind, Weight weight, std::string text) {
        gaps.push_back({kind, std::move(text), weight == Weight::prevents_pass,
                        weight == Weight::limits_result});
    };
    const auto list = [&](Kind kind, Weight weight, std::set<std::string> names,
                          std::string_view which) {
        if (kind == Kind::effects)
            std::erase_if(
                names, [&](const std::string& name) { return is_ignored(setup_.ignored, name); });
        if (names.erase("") > 0) names.insert("the worker");
        if (!names.empty()) add(kind, weight, fmt::format("{}: {}", which, listed(names)));
    };

    if (baseline.points.steps.empty())
        add(Kind::settlement, Weight::prevents_pass,
            "no service sends a request that redeliver sees, so no fault was injected");
    for (const auto& [is_given, server] : {std::pair(setup_.postgres.has_value(), "PostgreSQL"),
                                           std::pair(setup_.mysql.has_value(), "MySQL"),
                                           std::pair(setup_.mongodb.has_value(), "MongoDB")})
        if (is_given && !usage.servers.contains(server))
            add(Kind::database, Weight::prevents_pass,
                fmt::format("no service connected to {}", server));

    std::set<std::string> idle;
    for (const Service& service : context_.topology.services)
        if (!service.is_request && !pool_.called_services().contains(service.name) &&
            std::ranges::count(facts_.steps, service.name, &Step::service) == 0)
            idle.insert(service.name);
    list(Kind::inputs, Weight::limits_result, idle, "services that take no step and get no call");
    list(Kind::faults, Weight::limits_result, facts_.scheduled,
         "faults in any scheduled work of services with long timers (raise --horizon)");
    std::set<std::string> single;
    for (const Step& step : facts_.steps) {
        const auto service =
            std::ranges::find(context_.topology.services, step.service, &Service::name);
        if (service->replicas == 1 && !facts_.scalable.contains(step.service))
            single.insert(step.service);
    }
    list(Kind::faults, Weight::listed, single,
         setup_.has_sandbox() ? "a second replica of services that run on a schedule, or for which "
                                "you have asked for one"
                              : "a second replica, which needs the sandbox");
    std::set<std::string> alone;
    for (const auto& [service, is_met] : shared_->overlapped)
        if (!is_met) alone.insert(service);
    list(Kind::faults, Weight::listed, alone,
         "races in services that the second request never reached while the first was held");
    if (!shared_->overlapped.empty() && baseline.points.application.value().keyed_requests.empty())
        add(Kind::faults, Weight::listed,
            setup_.compares_data()
                ? "retries, and overlaps with different keys (put {key} into --request)"
                : "overlaps with different keys, because an option names the effects");
    if (setup_.requests.size() == 1)
        add(Kind::faults, Weight::listed,
            "the order of events, because only one request is sent (repeat --request)");
    if (setup_.sqlite)
        add(Kind::database, Weight::limits_result, "faults at and between the commits of SQLite");

    if (const ReferencePointer known = reference()) {
        const BlindSpots blind = blind_spots_of(*known);
        list(Kind::effects, Weight::prevents_pass, blind.serious,
             "a lost or repeated insert or increment would not be noticed in these (name them with "
             "--ignore to accept that)");
        list(Kind::effects, Weight::limits_result, blind.others,
             "the loss or repeat of some writes to");
        list(Kind::effects, Weight::limits_result, known->background().places(),
             "scheduled writes, which get no faults and are not compared");
        list(Kind::effects, Weight::limits_result, known->doubtful(),
             "whether the baseline's equal rows are intended");
        list(Kind::effects, Weight::limits_result, facts_.temporary_data,
             "data that expires or is temporary");
        list(Kind::effects, Weight::limits_result, facts_.other_files,
             "changed files (use --compare-file)");
        list(Kind::effects, Weight::listed, known->unstable(),
             "the words and numbers that vary between trials without faults");
        for (const std::string& pattern : setup_.compared_files)
            if (std::ranges::count(known->evidence().baselines.back().writes, "file " + pattern,
                                   &Write::place) == 0)
                add(Kind::effects, Weight::limits_result,
                    fmt::format("--compare-file {}, which the baseline does not change", pattern));
        list(Kind::servers, Weight::limits_result, {setup_.relays.begin(), setup_.relays.end()},
             "the data of the servers at the ports");
    }
    if (context_.seen.polls_database)
        add(Kind::database, Weight::listed,
            "work that waits for a time on the database's clock, which is not skipped");
    if (facts_.needs_fresh_processes || shared_->has_skipped_probe)
        add(Kind::faults, Weight::listed,
            "whether services go deaf, because their data cannot be restored while they run, or "
            "they then answer differently");
    return gaps;
}

}  // namespace redeliver::tester

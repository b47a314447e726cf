#include "tester/campaign/running/application_gaps.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/campaign/coverage/evidence_gaps.h"
#include "tester/evidence/messages/message_template.h"

namespace redeliver::tester {

std::vector<Gap> application_gaps(const ApplicationJob& job, const ServiceRoles& roles,
                                  const Baseline& baseline, const Usage& usage) {
    const Setup& setup = job.setup;
    const ApplicationFacts& facts = job.evidence->facts();
    using Kind = Gap::Kind;
    using Weight = GapList::Weight;
    GapList gaps;
    if (baseline.points.steps.empty())
        gaps.add(Kind::settlement, Weight::prevents_pass,
                 setup.sqlite ? "the statements of SQLite get no faults, and the services take no "
                                "other step: run them on PostgreSQL or MySQL to test those"
                              : "no service sends a request that redeliver sees, so no fault was "
                                "injected");
    for (const auto& [is_given, server] : {std::pair(setup.postgres.has_value(), "PostgreSQL"),
                                           std::pair(setup.mysql.has_value(), "MySQL"),
                                           std::pair(setup.mongodb.has_value(), "MongoDB")})
        if (is_given && !usage.servers.contains(server))
            gaps.add(Kind::database, Weight::prevents_pass,
                     fmt::format("no service connected to {}", server));

    std::set<std::string> idle;
    for (const Service& service : job.context.topology.services)
        if (!service.is_request && !setup.has_flows() &&
            !job.pool.called_services().contains(service.name) &&
            std::ranges::count(facts.steps, service.name, &Step::service) == 0)
            idle.insert(service.name);
    gaps.list(Kind::inputs, Weight::limits_result, idle,
              "services that take no step and get no call in the baseline");
    const auto& result = baseline.points.application;
    const bool has_schedule = result && (setup.is_scheduled || !result->recurring.empty());
    if (!has_schedule)
        gaps.list(
            Kind::faults, Weight::limits_result, roles.with_long_timers,
            "faults at the long timers that these services keep while idle, which may start a "
            "sweeper or only clean up a pool (use --scheduled)");
    if (const auto& watch = facts.short_idle_watch)
        gaps.add(Kind::baseline, Weight::listed,
                 fmt::format("jobs that run less often than every {}, because --horizon has "
                             "shortened the idle watch",
                             time_text(*watch)));
    std::set<std::string> single;
    for (const Step& step : facts.steps) {
        const auto service =
            std::ranges::find(job.context.topology.services, step.service, &Service::name);
        if (service->replicas == 1 && !setup.is_scheduled && !roles.scalable.contains(step.service))
            single.insert(step.service);
    }
    gaps.list(Kind::faults, Weight::listed, single,
              setup.has_sandbox() ? "a second replica of services that run on a schedule or are "
                                    "limited to one (use --replicas NAME=2)"
                                  : "a second replica, which needs the sandbox");
    std::set<std::string> schedulers;
    for (const Service& service : job.context.topology.services)
        if (!service.is_request && !roles.may_run_twice(job.context).contains(service.name))
            schedulers.insert(service.name);
    if (has_schedule)
        gaps.list(Kind::faults, Weight::limits_result, schedulers,
                  "a second replica of a scheduler (use --replicas NAME=2)");
    if (!setup.has_own_work() && setup.compares_data() &&
        MessageTemplate(setup.message).is_ordered())
        gaps.add(Kind::inputs, Weight::prevents_pass,
                 "the order that {k} asks for, because an application gets only one --message "
                 "(publish an older and a newer one with two --request commands)");
    if (setup.sqlite)
        gaps.add(Kind::database, Weight::limits_result,
                 "faults at and between the commits of SQLite");

    for (const std::string& text : job.evidence->untested())
        gaps.add(Kind::database, Weight::limits_result, text);
    if (job.context.seen.polls_database)
        gaps.add(Kind::database, Weight::listed,
                 "work that waits for a time on the database's clock, which is not skipped");
    return gaps.all;
}

}  // namespace redeliver::tester

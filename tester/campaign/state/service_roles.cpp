#include "tester/campaign/state/service_roles.h"

#include <algorithm>

#include "tester/evidence/values/job_libraries.h"

namespace redeliver::tester {
namespace {

bool may_get_replica(const std::string& service, const Setup& setup) {
    // A user who asks for one replica by name means it.
    const bool is_pinned =
        service.empty() || std::ranges::any_of(setup.replicas, [&](const std::string& each) {
            return each.starts_with(service + "=");
        });
    return !is_pinned && setup.has_sandbox();
}

}  // namespace

void ServiceRoles::learn_serving(const Record& idle, WorkerPool& pool) {
    for (const auto& [service, port] : pool.network().ports()) serving_.insert(service);
    for (const Worker& worker : pool.workers())
        if (worker.child && worker.has_read) serving_.insert(worker.service);
    const auto& writes = idle.application.value().writes;
    if (!writes) return;
    ColumnRoles roles;
    recognise_libraries({writes.get()}, {}, roles);
    for (const Write& write : writes->writes) {
        const JobLibrary* const library = library_of(roles, write.place);
        const auto worker = std::ranges::find(pool.workers(), write.process, &Worker::name);
        if (!library || !write.before || !is_ignored(library->jobs, write.place) ||
            worker == pool.workers().end())
            continue;
        serving_.insert(worker->service);
        job_runners_.insert(worker->service);
    }
}

std::set<std::string> ServiceRoles::scalable_in(const Record& baseline, const Setup& setup) const {
    std::set<std::string> names;
    std::set<std::string> active;
    std::chrono::microseconds last_work{0};
    for (const Event& event : baseline.events) {
        if (event.message == 0) continue;
        const bool reacts =
            event.at - std::exchange(last_work, event.at) <= timing::prompt_reaction ||
            event.kind == Event::Kind::delivered;
        if (event.connection == 0 ||
            (!active.insert(event.service).second && event.kind != Event::Kind::delivered))
            continue;
        // It would have reacted at once to a job that was due.
        const bool polls_quickly = std::ranges::any_of(baseline.traits, [&](const auto& each) {
            return each.second.is_quick_poll && each.first.service == event.service;
        });
        const bool serves = setup.is_scheduled
                                ? serving_.contains(event.service)
                                : reacts || polls_quickly || job_runners_.contains(event.service);
        if (serves && may_get_replica(event.service, setup)) names.insert(event.service);
    }
    return names;
}

std::set<std::string> ServiceRoles::may_run_twice(const TrialContext& context) const {
    std::set<std::string> names;
    for (const Service& each : context.topology.services) {
        const bool serves = serving_.contains(each.name) || scalable.contains(each.name);
        if (each.replicas > 1 ||
            (serves && context.may_add_replicas && may_get_replica(each.name, context.setup)))
            names.insert(each.name);
    }
    return names;
}

}  // namespace redeliver::tester

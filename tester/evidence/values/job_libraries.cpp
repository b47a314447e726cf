#include "tester/evidence/values/job_libraries.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/evidence/values/values.h"

namespace redeliver::tester {

const std::vector<JobLibrary>& every_job_library() {
    static const std::vector<JobLibrary> table = {
        {.name = "arq",
         .signs = {"Redis arq:job:*", "Redis arq:queue*", "Redis arq:in-progress:*",
                   "Redis arq:retry:*", "Redis arq:result:*"},
         .storage = {"Redis arq:*"},
         .jobs = {"Redis arq:queue"}},
        {.name = "asynq",
         .signs = {"Redis asynq:{*}:*", "Redis asynq:{*}:t:*", "Redis asynq:queues",
                   "Redis asynq:servers*", "Redis asynq:workers*"},
         .storage = {"Redis asynq:*"},
         .jobs = {"*}:pending", "*}:active", "*}:scheduled", "*}:retry", "*}:g:*"}},
        {.name = "Bee-Queue",
         .signs = {"Redis bq:*:jobs", "Redis bq:*:id", "Redis bq:*:waiting", "Redis bq:*:active",
                   "Redis bq:*:stall*"},
         .storage = {"Redis bq:*"},
         .jobs = {"*:waiting", "*:active", "*:delayed"}},
        {.name = "BullMQ",
         .signs = {"Redis bull:*:id", "Redis bull:*:events", "Redis bull:*:meta",
                   "Redis bull:*:marker", "Redis bull:*:wait"},
         .storage = {"Redis bull:*:*"},
         .jobs = {"*:wait", "*:active", "*:delayed", "*:prioritized", "*:paused",
                  "*:waiting-children"},
         .signs_needed = 3},
        {.name = "BullMQ",
         .signs = {"bullmq.*", "bullmq.job", "bullmq.event", "bullmq.meta"},
         .storage = {"bullmq.*"},
         .jobs = {"bullmq.job"},
         .state = "state",
         .final_states = {"completed", "failed"}},
        // BullMQ has these keys too, so it comes first.
        {.name = "Bull",
         .signs = {"Redis bull:*:id", "Redis bull:*:stalled-check", "Redis bull:*:wait",
                   "Redis bull:*:active", "Redis bull:*:delayed", "Redis bull:*:lock"},
         .storage = {"Redis bull:*:*"},
         .jobs = {"*:wait", "*:active", "*:delayed", "*:paused"}},
        {.name = "Celery",
         .signs = {"Redis unacked", "Redis unacked_index", "Redis unacked_mutex", "Redis _kombu.*",
                   "Redis _kombu.binding*", "Redis celery-task*-meta-*", "Redis celery-task*",
                   "django_celery_results_*", "django_celery_results_taskresult"},
         .storage = {"Redis unacked", "Redis unacked_index", "Redis unacked_mutex",
                     "Redis _kombu.binding*", "Redis celery-task-meta-*",
                     "Redis celery-taskset-meta-*", "django_celery_results_*"},
         .jobs = {"Redis unacked_index"},
         .recovers_by_polls = true},
        {.name = "DBOS",
         .signs = {"dbos.*", "dbos.workflow_status"},
         .storage = {"dbos.*"},
         .jobs = {"dbos.workflow_status"},
         .state = "status",
         .final_states = {"SUCCESS", "ERROR", "CANCELLED", "MAX_RECOVERY_ATTEMPTS_EXCEEDED"}},
        // SQLite has no schemas.
        {.name = "DBOS",
         .signs = {"workflow_status", "operation_outputs"},
         .storage = {"workflow_status", "workflow_input", "workflow_output", "workflow_events*",
                     "workflow_schedules", "operation_outputs", "application_versions"},
         .jobs = {"workflow_status"},
         .state = "status",
         .final_states = {"SUCCESS", "ERROR", "CANCELLED", "MAX_RECOVERY_ATTEMPTS_EXCEEDED"}},
        {.name = "Dramatiq",
         .signs = {"Redis dramatiq:*", "Redis dramatiq:*.msgs", "Redis dramatiq:__heartbeats__",
                   "Redis dramatiq:__acks__.*"},
         .storage = {"Redis dramatiq:*", "Redis dramatiq-results:*"},
         // The dead letters are in NAME.XQ.msgs.
         .jobs = {"*[!Q].msgs", "*[!X]Q.msgs", "*[!.]XQ.msgs"},
         .recovers_by_polls = true},
        {.name = "graphile-worker",
         .signs = {"graphile_worker.*", "graphile_worker._private_*", "graphile_worker.job*"},
         .storage = {"graphile_worker.*"},
         .jobs = {"*._private_jobs", "*.jobs"}},
        {.name = "Huey",
         .signs = {"Redis huey.*", "Redis huey.redis.*", "Redis huey.schedule.*",
                   "Redis huey.results.*"},
         .storage = {"Redis huey.*"},
         .jobs = {"Redis huey.redis.*", "Redis huey.schedule.*", "Redis huey.leases.*"}},
        {.name = "Huey",
         .signs = {"huey_*", "huey_task", "huey_schedule", "huey_kv"},
         .storage = {"huey_task", "huey_schedule", "huey_kv", "huey_counter"},
         .jobs = {"huey_task", "huey_schedule"}},
        // In SQLite its tables have common names, so each is known by its columns.
        {.name = "Huey",
         .signs = {"kv(key,queue,value)"},
         .storage = {"kv"},
         .jobs = {},
         .signs_needed = 1},
        {.name = "Huey",
         .signs = {"counter(key,queue,value)"},
         .storage = {"counter"},
         .jobs = {},
         .signs_needed = 1},
        {.name = "Huey",
         .signs = {"task(data,id,priority,queue)"},
         .storage = {"task"},
         .jobs = {"task"},
         .signs_needed = 1},
        {.name = "Huey",
         .signs = {"schedule(data,id,queue,timestamp)"},
         .storage = {"schedule"},
         .jobs = {"schedule"},
         .signs_needed = 1},
        {.name = "pg-boss",
         .signs = {"pgboss.*", "pgboss.j*", "pgboss.version", "pgboss.queue"},
         .storage = {"pgboss.*"},
         .jobs = {"pgboss.job", "pgboss.job_common", "pgboss.j[0-9a-f]*"},
         .state = "state",
         .final_states = {"completed", "cancelled", "failed", "expired"}},
        {.name = "Procrastinate",
         .signs = {"procrastinate_*", "procrastinate_jobs", "procrastinate_workers"},
         .storage = {"procrastinate_*"},
         .jobs = {"procrastinate_jobs"},
         .state = "status",
         .final_states = {"succeeded", "cancelled", "failed", "aborted"}},
        {.name = "River",
         .signs = {"river_job", "river_leader", "river_queue", "river_migration"},
         .storage = {"river_job", "river_leader", "river_queue", "river_client",
                     "river_client_queue", "river_notification"},
         .jobs = {"river_job"},
         .state = "state",
         .final_states = {"completed", "cancelled", "discarded"}},
        // The same in a schema of its own.
        {.name = "River",
         .signs = {"*.river_job", "*.river_leader", "*.river_queue", "*.river_migration"},
         .storage = {"*.river_job", "*.river_leader", "*.river_queue", "*.river_client",
                     "*.river_client_queue", "*.river_notification"},
         .jobs = {"*.river_job"},
         .state = "state",
         .final_states = {"completed", "cancelled", "discarded"}},
        {.name = "RQ",
         .signs = {"Redis rq:job:*", "Redis rq:queue*", "Redis rq:wip:*", "Redis rq:worker*",
                   "Redis rq:finished:*", "Redis rq:results:*"},
         .storage = {"Redis rq:*"},
         .jobs = {"Redis rq:queue:*", "Redis rq:wip:*", "Redis rq:scheduled:*",
                  "Redis rq:deferred:*", "Redis rq:ready:*", "Redis rq:rl:*:rate_limited"}},
        {.name = "SAQ",
         .signs = {"Redis saq:job:*", "Redis saq:*:incomplete", "Redis saq:*:queued",
                   "Redis saq:*:active", "Redis saq:*:stats*"},
         .storage = {"Redis saq:*"},
         .jobs = {"*:incomplete"}},
        {.name = "SAQ",
         .signs = {"saq_*", "saq_jobs", "saq_stats"},
         .storage = {"saq_jobs", "saq_stats", "saq_versions"},
         .jobs = {"saq_jobs"},
         .state = "status",
         .final_states = {"complete", "failed", "aborted"}},
        {.name = "Sidekiq",
         .signs = {"Redis stat:processed*", "Redis stat:failed*", "Redis processes",
                   "Redis process_cleanup", "Redis queues", "Redis [jh]|*"},
         .storage = {"Redis stat:processed*", "Redis stat:failed*", "Redis processes",
                     "Redis process_cleanup", "Redis queues", "Redis retry", "Redis schedule",
                     "Redis dead", "Redis [jh]|*"},
         .jobs = {"Redis retry", "Redis schedule"},
         .signs_needed = 3},
        {.name = "Steady Queue",
         .signs = {"steady_queue_*", "steady_queue_job", "steady_queue_process"},
         .storage = {"steady_queue_*"},
         .jobs = {"*_readyexecution", "*_claimedexecution", "*_scheduledexecution",
                  "*_blockedexecution"}},
        {.name = "Taskiq",
         .signs = {"Redis taskiq*", "Redis *:taskiq*", "Redis autoclaim:taskiq*", "Redis taskiq"},
         .storage = {"Redis autoclaim:taskiq*", "Redis taskiq"},
         .jobs = {"Redis taskiq"}},
    };
    return table;
}

bool JobLibrary::is_unfinished_job(const Change& change) const {
    if (change.operation != Operation::insert || !is_ignored(jobs, change.place)) return false;
    const auto cell = change.cells.find(state);
    return cell == change.cells.end() || std::ranges::count(final_states, cell->second.value) == 0;
}

bool JobLibrary::ends_older_job(const Change& change, const TrialWrites& trial) const {
    const auto is_open = [&](const std::optional<Row>& row) {
        return row &&
               (!row->contains(state) || std::ranges::count(final_states, row->at(state)) == 0);
    };
    return is_ignored(jobs, change.place) && is_open(trial.writes[change.writes.front()].before) &&
           !is_open(trial.writes[change.writes.back()].after);
}

std::set<std::string> keep_unfinished_jobs(const TrialWrites& trial, const ColumnRoles& roles,
                                           std::vector<Change>& changes) {
    std::multiset<std::string> ended;
    for (const Change& change : changes)
        if (const JobLibrary* const library = library_of(roles, change.place);
            library != nullptr && library->ends_older_job(change, trial))
            ended.insert(change.place);
    std::set<std::string> rescheduled;
    const auto names_request = [](const auto& cell) { return has_key_mark(cell.second.value); };
    std::erase_if(changes, [&](const Change& change) {
        const JobLibrary* const library = library_of(roles, change.place);
        if (library == nullptr) return false;
        if (!library->is_unfinished_job(change)) return true;
        if (std::ranges::any_of(change.cells, names_request) || !ended.extract(change.place))
            return false;
        rescheduled.insert(change.place);
        return true;
    });
    return rescheduled;
}

void recognise_libraries(const std::set<std::string>& places, ColumnRoles& roles) {
    const auto is_seen = [&](const std::string& sign) {
        const IgnoreList pattern = {sign};
        return std::ranges::any_of(places,
                                   [&](const auto& place) { return is_ignored(pattern, place); });
    };
    for (const JobLibrary& library : every_job_library())
        if (std::ranges::count_if(library.signs, is_seen) >= library.signs_needed &&
            std::ranges::count(roles.libraries, library.storage, &JobLibrary::storage) == 0)
            roles.libraries.insert(&library);
}

void recognise_libraries(const std::vector<const TrialWrites*>& trials,
                         const std::vector<std::string>& commands, ColumnRoles& roles) {
    std::set<std::string> places;
    for (const TrialWrites* const trial : trials) {
        places.insert(trial->temporary_places.begin(), trial->temporary_places.end());
        for (const Write& write : trial->writes)
            if (places.insert(write.place).second && write.after)
                places.insert(fmt::format("{}({})", write.place,
                                          fmt::join(*write.after | std::views::keys, ",")));
    }
    for (const std::string& command : commands)
        places.insert("Redis " + command.substr(command.find(' ') + 1));
    recognise_libraries(places, roles);
}

bool has_job_that_polls_recover(const TrialWrites& trial) {
    ColumnRoles roles;
    recognise_libraries({&trial}, {}, roles);
    std::erase_if(roles.libraries, [](const JobLibrary* each) { return !each->recovers_by_polls; });
    return !roles.libraries.empty() &&
           std::ranges::any_of(net_changes(trial, std::vector(trial.writes.size(), true), roles),
                               [&](const Change& each) { return library_of(roles, each.place); });
}

const JobLibrary* library_of(const ColumnRoles& roles, const std::string& place) {
    for (const JobLibrary* const library : roles.libraries)
        if (is_ignored(library->storage, place)) return library;
    return nullptr;
}

}  // namespace redeliver::tester

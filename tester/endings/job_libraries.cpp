#include "tester/endings/job_libraries.h"

#include <algorithm>
#include <set>

namespace redeliver::tester {
namespace {

void recognise_sign(const std::string& place, ColumnRoles& roles) {
    for (const JobLibrary& library : every_job_library())
        if (is_ignored(library.signs, place)) roles.libraries.insert(&library);
}

}  // namespace

const std::vector<JobLibrary>& every_job_library() {
    static const std::vector<JobLibrary> table = {
        {.name = "arq",
         .signs = {"Redis arq:job:*", "Redis arq:queue*"},
         .storage = {"Redis arq:*"},
         .jobs = {"Redis arq:queue"}},
        {.name = "Bee-Queue",
         .signs = {"Redis bq:*:jobs"},
         .storage = {"Redis bq:*"},
         .jobs = {"*:waiting", "*:active", "*:delayed"}},
        {.name = "BullMQ",
         .signs = {"Redis bull:*:id", "Redis bull:*:stalled-check"},
         .storage = {"Redis bull:*:*"},
         .jobs = {"*:wait", "*:active", "*:delayed", "*:prioritized", "*:paused",
                  "*:waiting-children"}},
        {.name = "Celery",
         .signs = {"Redis unacked_index", "Redis _kombu.binding.*", "django_celery_results_*"},
         .storage = {"Redis unacked", "Redis unacked_index", "Redis unacked_mutex",
                     "Redis _kombu.binding.*", "Redis celery-task-meta-*",
                     "Redis celery-taskset-meta-*", "django_celery_results_*"},
         .jobs = {"Redis unacked_index"},
         .recovers_by_polls = true},
        {.name = "DBOS",
         .signs = {"dbos.workflow_status"},
         .storage = {"dbos.*"},
         .jobs = {"dbos.workflow_status"},
         .state = "status",
         .final_states = {"SUCCESS", "ERROR", "CANCELLED", "MAX_RECOVERY_ATTEMPTS_EXCEEDED"}},
        {.name = "Dramatiq",
         .signs = {"Redis dramatiq:*.msgs"},
         .storage = {"Redis dramatiq:*"},
         // The dead letters are in NAME.XQ.msgs.
         .jobs = {"*[!Q].msgs", "*.DQ.msgs"},
         .recovers_by_polls = true},
        {.name = "graphile-worker",
         .signs = {"graphile_worker.*"},
         .storage = {"graphile_worker.*"},
         .jobs = {"*._private_jobs", "*.jobs"}},
        {.name = "Huey",
         .signs = {"Redis huey.*"},
         .storage = {"Redis huey.*"},
         .jobs = {"Redis huey.redis.*", "Redis huey.schedule.*"}},
        {.name = "pg-boss",
         .signs = {"pgboss.*"},
         .storage = {"pgboss.*"},
         .jobs = {"pgboss.j*"},
         .state = "state",
         .final_states = {"completed", "cancelled", "failed", "expired"}},
        {.name = "Procrastinate",
         .signs = {"procrastinate_jobs"},
         .storage = {"procrastinate_*"},
         .jobs = {"procrastinate_jobs"},
         .state = "status",
         .final_states = {"succeeded", "cancelled", "failed", "aborted"}},
        {.name = "RQ",
         .signs = {"Redis rq:job:*"},
         .storage = {"Redis rq:*"},
         .jobs = {"Redis rq:queue:*", "Redis rq:wip:*", "Redis rq:scheduled:*",
                  "Redis rq:deferred:*"}},
        {.name = "SAQ",
         .signs = {"Redis saq:job:*"},
         .storage = {"Redis saq:*"},
         .jobs = {"*:incomplete"}},
        {.name = "Sidekiq",
         .signs = {"Redis stat:processed"},
         .storage = {"Redis stat:processed*", "Redis stat:failed*", "Redis processes",
                     "Redis queues", "Redis retry", "Redis schedule", "Redis dead", "Redis [jh]|*"},
         .jobs = {"Redis retry", "Redis schedule"}},
        {.name = "Steady Queue",
         .signs = {"steady_queue_job", "steady_queue_process"},
         .storage = {"steady_queue_*"},
         .jobs = {"*_readyexecution", "*_claimedexecution", "*_scheduledexecution",
                  "*_blockedexecution"}},
        {.name = "Taskiq",
         .signs = {"Redis autoclaim:taskiq*", "Redis taskiq"},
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

void recognise_libraries(const std::vector<TrialWrites>& trials, ColumnRoles& roles) {
    std::set<std::string> places;
    for (const TrialWrites& trial : trials) {
        places.insert(trial.temporary_places.begin(), trial.temporary_places.end());
        for (const Write& write : trial.writes) places.insert(write.place);
    }
    for (const std::string& place : places) recognise_sign(place, roles);
}

void recognise_libraries(const std::vector<std::string>& commands, ColumnRoles& roles) {
    for (const std::string& command : commands)
        recognise_sign("Redis " + command.substr(command.find(' ') + 1), roles);
}

const JobLibrary* library_of(const ColumnRoles& roles, const std::string& place) {
    for (const JobLibrary* const library : roles.libraries)
        if (is_ignored(library->storage, place)) return library;
    return nullptr;
}

}  // namespace redeliver::tester

#include "tester/trial/watches/child_watch.h"

#include <algorithm>

#include "tester/world/process/process_tree.h"

namespace redeliver::tester {
namespace {

std::size_t live_processes(const Worker& worker) {
    return static_cast<std::size_t>(std::ranges::count_if(
        worker.child->processes(), [](pid_t each) { return !has_ended(each) && !is_shell(each); }));
}

}  // namespace

void ChildWatch::count() {
    for (const Worker& worker : trial_.pool.workers())
        if (worker.child && !worker.is_request)
            if (const std::size_t count = live_processes(worker); count > 1)
                counts_[worker.client] = std::max(counts_[worker.client], count);
}

void ChildWatch::find_missing() {
    for (const Worker& worker : trial_.pool.workers()) {
        const auto before = counts_.find(worker.client);
        if (!worker.child || before == counts_.end() || live_processes(worker) >= before->second)
            continue;
        trial_.record.lack_child.push_back({worker.name, worker.log, worker.service});
        // Its absence must not be blamed on the next fault. An application restarts that service.
        trial_.has_marked_workers |= !trial_.record.application;
    }
}

}  // namespace redeliver::tester

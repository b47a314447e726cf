#include "explore/sweep/side_by_side.h"

#include <vector>

#include "explore/trial/thread_pool.h"

namespace redeliver::explore {

bool run_side_by_side(std::size_t count, const SweepThreads& workforce,
                      const std::function<void(TrialRunner& runner, std::size_t number)>& piece) {
    std::vector<TrialRunner> runners(workforce.jobs);
    for (TrialRunner& runner : runners) runner.attend(workforce.attend);
    try {
        ThreadPool(workforce.jobs).run(count, [&](std::size_t thread, std::size_t number) {
            piece(runners[thread], number);
        });
    } catch (const Interrupted&) {
        return false;
    }
    return true;
}

}  // namespace redeliver::explore

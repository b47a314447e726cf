#pragma once

#include <memory>
#include <set>

#include "scenarios/script/trial/task.h"

namespace redeliver::script {

class Worker;

/// Carries out `publish`, `ack`, `nack` and `extend` for one process.
class QueueCalls {
public:
    explicit QueueCalls(Worker& worker) : worker_(worker) {}

    Reply publish(Task& task);
    /// Call this when the script calls `ack`, `nack` or `extend`, and `answer` to carry that out.
    /// `holder` is the run that has the message, or null if its consumer has gone on.
    void note_answer(const Call& call, Run* holder);
    Reply answer(Task& task);
    /// Whether such a call for the run's message is under way.
    bool is_answering(const Run& run) const { return answering_.contains(run.number); }

private:
    void check_options(const Call& call, const pipeline::Queue& queue) const;

    Worker& worker_;
    std::unique_ptr<pipeline::Publisher> publisher_;
    /// The tickets of these calls, and the numbers of their runs.
    std::set<std::uint32_t> tickets_;
    std::multiset<std::uint64_t> answering_;
    own::OneAtATime turns_;
};

}  // namespace redeliver::script

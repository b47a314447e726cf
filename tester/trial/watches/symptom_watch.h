#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "tester/trial/decide/decide.h"
#include "tester/trial/state/worker_pool.h"

namespace redeliver::tester {

/// Collects the symptoms of an idle application for `JumpCheck`: the exits of the processes that
/// it had at the beginning, and the lines that it prints.
class SymptomWatch {
public:
    explicit SymptomWatch(WorkerPool& pool);
    ~SymptomWatch() { pool_.watch_lines({}); }
    SymptomWatch(const SymptomWatch&) = delete;
    SymptomWatch& operator=(const SymptomWatch&) = delete;

    void note_jump(const Jump& jump);
    const Symptoms& look();

private:
    void add_line(const Worker& worker, std::string_view line);

    WorkerPool& pool_;
    /// With the names of their services.
    std::map<pid_t, std::string> processes_;
    Symptoms symptoms_;
    /// The keys of lines that have come while no timer was late.
    std::set<std::string> innocent_;
    bool was_late_ = false;
    /// The same since a jump last went to a scheduled timer, whose job may print.
    bool is_late_ = false;
};

}  // namespace redeliver::tester

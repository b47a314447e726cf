#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "scenarios/pipeline/pipeline.h"
#include "scenarios/pipeline/statements.h"

namespace redeliver::pipeline {

/// The state that the threads of one handler process share. A crash destroys it.
struct SharedMemory {
    std::unique_ptr<Publisher> publisher;
    /// The rate limit allows the next message at this time.
    Duration next_start{};
    bool is_stopping = false;
    std::uint32_t busy_threads = 0;
    std::uint32_t stopped_threads = 0;
};

/// Runs the steps of a handler, for one message at a time. Each thread has its own Interpreter.
class Interpreter {
public:
    /// Where the message came from: a queue, a user's request or a polled table.
    class Source {
    public:
        virtual ~Source() = default;
        /// Carries out `ack`, `nack` or `reply`.
        virtual void answer(const Step& /*step*/) {}
        virtual void pause(Duration time) { System::sleep_for(time); }
        /// The number of this delivery attempt, from 1. 0 if it is unknown.
        virtual std::uint32_t attempt() { return 0; }
    };

    enum class Result : std::uint8_t {
        done,
        failed,
        no_answer,
        /// No connection was made, so nothing was sent.
        refused,
        /// The message itself is at fault: its `work` failed, or a publish rejected it as poison.
        bad_message
    };

    Interpreter(Pipeline& system, const Handler& handler, std::shared_ptr<SharedMemory> shared);

    /// Runs the handler's steps for one message, and returns the first failure or `done`. No
    /// transaction is open afterwards.
    Result handle(Item item, Source& source);
    /// Like `handle`, for a polled row. If the poll locks rows and another poller holds this one,
    /// no step runs and the result is `failed`.
    Result handle_row(Item item, std::int64_t due, Source& source);
    DatabaseClient& database();

private:
    /// The result of a step, and the branch (`if_exists` or `if_missing`) that it selected, if any.
    struct Outcome {
        Result result = Result::done;
        const std::optional<Steps>* branch = nullptr;
    };

    /// Resets the per-message state, and waits until the rate limit allows the next message.
    void start(Item item, Source& source);

    /// Runs a list of steps. In an error branch (`is_error_branch`), a further failure does not run
    /// the handler's error branches again.
    Result run(const Steps& steps, bool is_error_branch);
    /// The branch to run after this failure. Null if neither the step nor the handler has one.
    /// Inside an error branch, only the step's own branches count.
    const Steps* branch_after(Result failure, const Step& step, bool is_error_branch);
    /// Runs one try of the step, and fires the faults that are pinned before and after it.
    Outcome execute(const Step& step);
    Outcome execute_with_tries(const Step& step);
    Outcome perform_for_children(const Step& step);
    /// Makes the step fail as an injected sim::Fail fault demands: with an error, or with no
    /// answer.
    Result inject_failure(const Step& step, sim::Fail::With failure);
    /// `child` is 0 if the step is about the whole message.
    Outcome perform(const Step& step, std::uint32_t child);
    void remark_on_failure(const Step& step, const Steps* branch);
    void note_duplicate(const Step& step);
    /// If the trial is recorded, notes what the step found, such as `finds no row`. See
    /// Recording::Remark.
    void note_finding(std::string_view finding, sim::StepNumber depends_on = sim::no_step);
    /// If the trial is recorded, notes a result such as `sets the mark`. Unlike `note_finding`,
    /// this does not make timelines show the step.
    void note_result(const Step& step, std::string_view result);
    void remark_on_branch(const Step& step, const std::optional<Steps>& branch);
    /// The commit that last changed the message's row in a keyed table.
    sim::StepNumber last_update(const Step& step) const;
    /// The commit that wrote the values in `row`, which a read of the message's keyed row returned.
    sim::StepNumber update_behind(const Step& step, const KeyedRow& row) const;
    /// These two functions record which line of the handler is running (Recording::positions), if
    /// the trial is recorded.
    void note_line(std::size_t line);
    void note_end();
    Outcome run_statement(const Step& step, std::uint32_t child);
    Parameters parameters_of(const Step& step, std::uint32_t child);
    Outcome after_keyed(const Step& step, const SqlAnswer& answer);
    Outcome after_join(const Step& step, const SqlAnswer& answer);
    Outcome run_mark(const Step& step, std::uint32_t child);
    void note_new_mark(const Step& step, const std::string& key);
    Result call(const Step& step, std::uint32_t child);
    Result publish(const Step& step, std::uint32_t child);
    Result send(std::string_view sql);
    void roll_back();

    Pipeline& system_;
    const Handler& handler_;
    std::shared_ptr<SharedMemory> shared_;
    // Each connection is opened on first use.
    std::optional<DatabaseClient> database_;
    std::optional<RedisClient> redis_;
    std::vector<std::optional<sim::ConnectionId>> services_;

    MessageId message_ = MessageId::none;
    std::uint32_t child_ = 0;
    std::size_t line_ = 0;
    /// The keyed rows that the handler has read for the current message, by table index.
    std::map<std::size_t, KeyedRow> seen_;
    std::int64_t polled_due_ = 0;
    std::size_t works_done_ = 0;
    Source* source_ = nullptr;
    bool is_in_transaction_ = false;
    bool has_answered_ = false;
};

}  // namespace redeliver::pipeline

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

/// What the threads of one process share. A crash destroys it.
struct SharedMemory {
    std::unique_ptr<Publisher> publisher;
    /// The rate limit allows the next message at this time.
    Duration next_start{};
    bool is_stopping = false;
    std::uint32_t busy_threads = 0;
    std::uint32_t stopped_threads = 0;
};

/// Runs the steps of a handler for one message after the other. Each thread has its own.
class Interpreter {
public:
    /// Where the message came from.
    class Source {
    public:
        virtual ~Source() = default;
        /// Carries out `ack`, `nack` or `reply`.
        virtual void answer(const Step& /*step*/) {}
        virtual void pause(Duration time) { System::sleep_for(time); }
        /// See Consumer::attempt.
        virtual std::uint32_t attempt() { return 0; }
    };

    enum class Result : std::uint8_t {
        done,
        failed,
        no_answer,
        /// No connection was made, so nothing was sent.
        refused,
        /// The work itself has failed.
        bad_message
    };

    Interpreter(Pipeline& system, const Handler& handler, std::shared_ptr<SharedMemory> shared);

    /// Returns the first failure, if there was one. No transaction is open afterwards.
    Result handle(Item item, Source& source);
    /// The same for a polled row. If rows are locked, it does nothing while another poller has it.
    Result handle_row(Item item, std::int64_t due, Source& source);
    DatabaseClient& database();

private:
    /// What a step found, for `if_exists` and `if_missing`.
    struct Outcome {
        Result result = Result::done;
        const std::optional<Steps>* branch = nullptr;
    };

    /// Waits for the rate limit, and forgets the last message.
    void start(Item item, Source& source);

    /// `is_error_branch` says that a further failure only ends the steps.
    Result run(const Steps& steps, bool is_error_branch);
    /// Null if neither the step nor the handler says what follows this failure.
    const Steps* branch_after(Result failure, const Step& step, bool is_error_branch);
    /// Fires the faults that are pinned before and after it.
    Outcome execute(const Step& step);
    Outcome execute_with_tries(const Step& step);
    Outcome perform_for_children(const Step& step);
    /// Carries out a sim::Fail.
    Result inject_failure(const Step& step, sim::Fail::With failure);
    /// `child` is 0 if the step is about the whole message.
    Outcome perform(const Step& step, std::uint32_t child);
    void remark_on_failure(const Step& step, const Steps* branch);
    void note_duplicate(const Step& step);
    /// Notes what the step has found, if the trial is recorded. See Recording::Remark.
    void note_finding(std::string_view finding, sim::StepNumber depends_on = sim::no_step);
    /// The same for a result that only explanations show: `sets the mark for message-1`.
    void note_result(const Step& step, std::string_view result);
    void remark_on_branch(const Step& step, const std::optional<Steps>& branch);
    /// The commit that last changed the message's row in a keyed table.
    sim::StepNumber last_update(const Step& step) const;
    /// The commit that gave that row the values which a read has returned.
    sim::StepNumber update_behind(const Step& step, const KeyedRow& row) const;
    /// These two keep Recording::positions, if the trial is recorded.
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
    // Each is opened at its first use.
    std::optional<DatabaseClient> database_;
    std::optional<RedisClient> redis_;
    std::vector<std::optional<sim::ConnectionId>> services_;

    MessageId message_ = MessageId::none;
    std::uint32_t child_ = 0;
    std::size_t line_ = 0;
    /// What it has read for this message, by keyed table.
    std::map<std::size_t, KeyedRow> seen_;
    std::int64_t polled_due_ = 0;
    std::size_t works_done_ = 0;
    Source* source_ = nullptr;
    bool is_in_transaction_ = false;
    bool has_answered_ = false;
};

}  // namespace redeliver::pipeline

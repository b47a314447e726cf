#include "scenarios/pipeline/interpreter.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;
using Result = Interpreter::Result;

struct Found {
    static constexpr std::string_view sentence = "{who} finds {message} already";
};
struct Missing {
    static constexpr std::string_view sentence = "{who} finds no matching row for {message}";
};
struct StatementFailed {
    static constexpr std::string_view sentence = "a statement of {who} for {message} gets an error";
};
struct StatementRefused {
    static constexpr std::string_view sentence =
        "the database is overloaded, and refuses {message} from {who}";
};
struct StatementTimedOut {
    static constexpr std::string_view sentence =
        "the database is so slow that a statement of {who} for {message} times out";
};
struct HandlerPaused {
    static constexpr std::string_view sentence = "{who} pauses at {message}";
};

Result result_of(const sim::Outcome<SqlAnswer>& answer) {
    if (!answer.arrived()) return Result::no_answer;
    return answer->ok() ? Result::done : Result::failed;
}

sim::Outcome<SqlAnswer> send_statement(DatabaseClient& client, const Step& step,
                                       const std::string& message, std::int64_t polled_due) {
    if (step.verb == Verb::insert)
        return client.query(step.sql,
                            {message, (System::now() - sim::wall_start + step.after).count()});
    return step.is_for_polled_row ? client.query(step.sql, {message, polled_due})
                                  : client.query(step.sql, {message});
}

/// Null if neither the step nor the handler says what follows this failure.
const Steps* branch_after(Result failure, const Step& step, const Handler& handler) {
    for (const ErrorBranches* const branches : {&step.errors, &handler.errors}) {
        if (failure == Result::no_answer && branches->on_no_answer) return &*branches->on_no_answer;
        if (branches->on_error) return &*branches->on_error;
    }
    return nullptr;
}

}  // namespace

Interpreter::Interpreter(Pipeline& system, const Handler& handler,
                         std::shared_ptr<SharedMemory> shared)
    : system_(system),
      handler_(handler),
      shared_(std::move(shared)),
      services_(system.services.size()) {}

DatabaseClient& Interpreter::database() {
    if (!database_) database_.emplace(system_.database->client(system_.design.database_timeout));
    return *database_;
}

void Interpreter::wait_for_rate_limit() {
    if (handler_.between_messages == 0s) return;
    const Duration start = std::max(shared_->next_start, system_.elapsed());
    shared_->next_start = start + handler_.between_messages;
    System::sleep_for(start - system_.elapsed());
}

Result Interpreter::handle(MessageId message, Source& source) {
    wait_for_rate_limit();
    message_ = message;
    source_ = &source;
    has_answered_ = false;
    works_done_ = 0;
    // For a consumer without a `work` step, all its steps together are the work.
    const bool is_work = handler_.trigger == Trigger::queue &&
                         std::ranges::count(handler_.steps, Verb::work, &Step::verb) == 0;
    if (is_work) system_.note_work(handler_, works_done_++, message);
    const Result result = run(handler_.steps, false);
    if (is_work && result != Result::done) system_.note_failed_work(handler_, 0, message);
    roll_back();
    return result;
}

Result Interpreter::handle_row(MessageId message, std::int64_t due, Source& source) {
    polled_due_ = due;
    if (system_.backstage().annotated() != nullptr && handler_.poll.lock.empty() &&
        !system_.polled_rows.emplace(&handler_, message, due).second)
        system_.remark(
            message,
            [&] {
                return "; then " + std::string(sim::Process::current()->name()) +
                       " takes the same row of " + handler_.poll.table + " again";
            },
            true);
    if (handler_.poll.lock.empty()) return handle(message, source);
    works_done_ = 0;
    wait_for_rate_limit();
    message_ = message;
    source_ = &source;
    is_in_transaction_ = true;
    Result result = send("BEGIN");
    if (result == Result::done) {
        const auto row = database().query(handler_.poll.lock, {system_.name_of(message), due});
        result = result_of(row);
        // The poll must not spin on a row that another thread holds.
        if (result == Result::done)
            result = row->rows.empty() ? Result::failed : run(handler_.steps, false);
    }
    if (result == Result::done && std::exchange(is_in_transaction_, false)) result = send("COMMIT");
    roll_back();
    return result;
}

Result Interpreter::run(const Steps& steps, bool is_error_branch) {
    for (const Step& step : steps) {
        Outcome outcome = execute(step);
        Duration backoff = step.backoff;
        for (std::uint32_t tries = 1; outcome.result != Result::done && tries < step.tries;
             ++tries) {
            remark_on_failure(step, nullptr);
            System::sleep_for(backoff);
            backoff = std::min(2 * backoff, longest_backoff(step));
            outcome = execute(step);
        }
        if (outcome.result != Result::done) {
            system_.failed_steps.add();
            const bool has_own = step.errors.on_error ||
                                 (step.errors.on_no_answer && outcome.result == Result::no_answer);
            const Steps* const branch = branch_after(outcome.result, step, handler_);
            const bool branches = branch != nullptr && (has_own || !is_error_branch);
            remark_on_failure(step, branches ? branch : nullptr);
            roll_back();
            if (branches) run(*branch, true);
            // The message must not stay with this handler because its own clean-up has failed.
            if (is_error_branch && !has_own && handler_.trigger == Trigger::queue)
                execute({.verb = Verb::nack});
            return outcome.result;
        }
        if (outcome.branch != nullptr && *outcome.branch)
            return run(**outcome.branch, is_error_branch);
    }
    return Result::done;
}

void Interpreter::remark_on_failure(const Step& step, const Steps* branch) {
    const auto text = [&] {
        std::string words = "; '" + words_of(step) + "' fails in " + handler_.name;
        for (std::size_t at = 0; branch != nullptr && at < branch->size(); ++at)
            words += (at == 0 ? ", and on_error runs: " : ", ") + words_of((*branch)[at]);
        return words;
    };
    system_.remark(message_, text, true);
}

void Interpreter::note_duplicate(const Step& step) {
    system_.duplicate_absorbed.add();
    system_.record(message_, Found{});
    system_.remark(message_,
                   [&] { return (step.sql.empty() ? " marked as " : " in ") + step.name; });
}

Interpreter::Outcome Interpreter::execute(const Step& step) {
    const std::optional<sim::Address> pinned = system_.pinned_steps.before(step, message_);
    const Outcome outcome = perform(step);
    if (pinned) PinnedSteps::after(*pinned);
    return outcome;
}

Interpreter::Outcome Interpreter::perform(const Step& step) {
    using enum Verb;
    switch (step.verb) {
    case work:
        system_.note_work(handler_, works_done_, message_);
        if (!system_.work_or_fail(message_, step.time)) {
            system_.note_failed_work(handler_, works_done_, message_);
            return {Result::bad_message};
        }
        ++works_done_;
        break;
    case begin: is_in_transaction_ = true; return {send("BEGIN")};
    case commit: is_in_transaction_ = false; return {send("COMMIT")};
    case rollback: roll_back(); break;
    case read:
    case insert:
    case update:
    case remove: return run_statement(step);
    case mark:
    case unmark: return run_mark(step);
    case Verb::call: return {this->call(step)};
    case publish:
        if (!shared_->publisher) shared_->publisher = system_.transport->publisher();
        return {shared_->publisher->publish(
                    step, message_,
                    step.key == Key::message ? sim::number_of(message_) : system_.key_of(message_))
                    ? Result::done
                    : Result::no_answer};
    case ack:
    case nack:
    case reply:
        // A handler's `on_error` also follows steps that come after the answer.
        if (!std::exchange(has_answered_, true)) source_->answer(step);
        break;
    case pause:
        system_.record(message_, HandlerPaused{});
        source_->pause(step.after);
        break;
    }
    return {};
}

Interpreter::Outcome Interpreter::run_statement(const Step& step) {
    const auto served = system_.database_load.admit();
    if (!served) {
        system_.overload_refusals.add();
        system_.record(message_, StatementRefused{});
        return {Result::failed};
    }
    const Duration timeout = system_.design.database_timeout;
    if (served->takes > 0s) System::sleep_for(std::min(served->takes, timeout));
    if (served->takes > timeout) {
        system_.record(message_, StatementTimedOut{});
        // PostgreSQL finishes a statement whose client has gone, and commits it if it stands alone.
        if (!served->fails && !is_in_transaction_ && step.verb != Verb::read)
            System::spawn([&system = system_, &step, message = message_, due = polled_due_,
                           rest = served->takes - timeout] {
                System::sleep_for(rest);
                DatabaseClient abandoned = system.database->client(system.design.database_timeout);
                send_statement(abandoned, step, system.name_of(message), due);
            });
        return {Result::no_answer};
    }
    if (served->fails) {
        system_.record(message_, StatementFailed{});
        return {Result::failed};
    }
    const auto answer = send_statement(database(), step, system_.name_of(message_), polled_due_);
    if (const Result result = result_of(answer); result != Result::done) return {result};
    const bool has_row = answer->affected > 0;
    if (step.verb == Verb::insert ? !has_row : has_row && step.if_exists) {
        note_duplicate(step);
        return {.branch = &step.if_exists};
    }
    // A cancellation that comes too early changes no row, so no other step would show it.
    if (!has_row && !step.if_missing && step.verb != Verb::read && handler_.poll.table != step.name)
        system_.remark(
            message_, [&] { return "; '" + words_of(step) + "' finds no row"; }, true);
    if (has_row || !step.if_missing) return {};
    system_.record(message_, Missing{});
    system_.remark(message_, [&] { return " in " + step.name; });
    return {.branch = &step.if_missing};
}

Interpreter::Outcome Interpreter::run_mark(const Step& step) {
    if (!redis_) redis_.emplace(system_.redis->client());
    const std::string key = step.name + ':' + system_.name_of(message_);
    if (step.verb == Verb::unmark) system_.held_marks.erase(key);
    const auto answer =
        step.verb == Verb::mark ? redis_->set_if_absent(key, "1", step.after) : redis_->del(key);
    if (!answer.arrived()) return {Result::no_answer};
    if (step.verb == Verb::mark && answer.value() && system_.backstage().annotated() != nullptr &&
        !system_.held_marks.insert(key).second)
        system_.remark(
            message_,
            [&] { return "; the earlier mark " + step.name + " has expired or was lost"; }, true);
    if (step.verb == Verb::unmark || answer.value()) return {};
    note_duplicate(step);
    return {.branch = &step.if_exists};
}

Result Interpreter::call(const Step& step) {
    Pipeline::RunningService& service = system_.services[step.target];
    std::optional<sim::ConnectionId>& connection = services_[step.target];
    if (!connection) connection = service.endpoint->connect();
    const std::uint64_t key = step.key == Key::fresh     ? system_.fresh_key()
                              : step.key == Key::message ? 1
                                                         : 0;
    const auto answer =
        service.endpoint->call(*connection, service.operation, {message_, key}, step.timeout);
    if (!answer) return Result::no_answer;
    return answer == Answer::ok ? Result::done : Result::failed;
}

Result Interpreter::send(std::string_view sql) { return result_of(database().query(sql)); }

void Interpreter::roll_back() {
    if (std::exchange(is_in_transaction_, false)) send("ROLLBACK");
}

}  // namespace redeliver::pipeline

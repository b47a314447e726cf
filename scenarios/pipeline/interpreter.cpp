#include "scenarios/pipeline/interpreter.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include <fmt/format.h>

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;
using Result = Interpreter::Result;

struct Found {
    static constexpr std::string_view timeline_words = "finds";
    static constexpr std::string_view sentence = "{who} finds {message} already";
};
struct Missing {
    static constexpr std::string_view timeline_words = "finds no row";
    static constexpr std::string_view sentence = "{who} finds no matching row for {message}";
};
struct StatementFailed {
    static constexpr std::string_view timeline_words = "gets an error";
    static constexpr std::string_view sentence = "a statement of {who} for {message} gets an error";
};
struct StatementRefused {
    static constexpr std::string_view timeline_words = "gets a refusal";
    static constexpr std::string_view sentence =
        "the database is overloaded, and refuses {message} from {who}";
};
struct StatementTimedOut {
    static constexpr std::string_view timeline_words = "times out";
    static constexpr std::string_view sentence =
        "the database is so slow that a statement of {who} for {message} times out";
};
struct HandlerPaused {
    static constexpr std::string_view timeline_words = "pauses";
    static constexpr std::string_view sentence = "{who} pauses at {message}";
};
struct RowRead {
    static constexpr std::string_view timeline_words = "reads the row";
    static constexpr std::string_view sentence = "{who} reads, for {message},";
};
struct ConditionFailed {
    static constexpr std::string_view timeline_words = "changes nothing";
    static constexpr std::string_view sentence = "{who} changes nothing for {message}";
};
struct ChildrenCounted {
    static constexpr std::string_view timeline_words = "counts children";
    static constexpr std::string_view sentence = "{who} counts the children of {message}";
};
struct PublishRejected {
    static constexpr std::string_view timeline_words = "fails to publish";
    static constexpr std::string_view sentence =
        "{who} cannot publish {message}, which is rejected";
};
struct ErrorInjected {
    static constexpr std::string_view timeline_words = "gets an error";
    static constexpr std::string_view sentence = "{who} gets an error for {message}";
};
struct AnswerWithheld {
    static constexpr std::string_view timeline_words = "gets no answer";
    static constexpr std::string_view sentence = "{who} gets no answer for {message}";
};

Result result_of(const sim::Outcome<SqlAnswer>& answer) {
    if (!answer.arrived()) return answer.refused() ? Result::refused : Result::no_answer;
    return answer->ok() ? Result::done : Result::failed;
}

std::string wanted_status(const Step& step) {
    return step.where.empty() || step.name == inbox_table ? "" : " with status " + step.where;
}

std::string missing_row_text(const Step& step) {
    return fmt::format("finds no row{}{}", wanted_status(step),
                       step.verb == Verb::remove   ? " to delete"
                       : step.verb == Verb::update ? " to update"
                                                   : "");
}

/// Describes a branch for an explanation, such as `on_error runs: rollback, ack`.
std::string branch_text(const std::string& key, const Steps& branch) {
    if (branch.empty()) return key + " skips all later steps";
    std::string text = key + " runs: ";
    for (const Step& step : branch) text += (&step == &branch.front() ? "" : ", ") + words_of(step);
    return text;
}

/// The branch that handles this failure, or null if there is none.
const Steps* branch_in(const ErrorBranches& branches, Result failure) {
    if (failure == Result::no_answer && branches.on_no_answer) return &*branches.on_no_answer;
    return branches.on_error ? &*branches.on_error : nullptr;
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

void Interpreter::start(Item item, Source& source) {
    message_ = item.message;
    child_ = item.child;
    source_ = &source;
    has_answered_ = false;
    works_done_ = 0;
    seen_.clear();
    note_line(handler_.line);
    if (handler_.between_messages == 0s) return;
    const Duration start = std::max(shared_->next_start, system_.elapsed());
    shared_->next_start = start + handler_.between_messages;
    System::sleep_for(start - system_.elapsed());
}

Result Interpreter::handle(Item item, Source& source) {
    start(item, source);
    // If a consumer has no `work` step, its steps together count as one piece of work when repeated
    // work is counted.
    const bool is_work = handler_.trigger == Trigger::queue &&
                         std::ranges::count(handler_.steps, Verb::work, &Step::verb) == 0;
    if (is_work) system_.note_work(handler_, works_done_++, item);
    const Result result = run(handler_.steps, false);
    if (is_work && result != Result::done) system_.note_failed_work(handler_, 0, item);
    roll_back();
    note_end();
    return result;
}

Result Interpreter::handle_row(Item item, std::int64_t due, Source& source) {
    polled_due_ = due;
    if (!handler_.poll.locks) return handle(item, source);
    start(item, source);
    is_in_transaction_ = true;
    Result result = send("BEGIN");
    if (result == Result::done) {
        const auto row = database().query(handler_.poll.lock,
                                          {system_.name_of(message_), due, std::int64_t{child_}});
        result = result_of(row);
        if (model::Recording::Remark* const remark = system_.last_remark(message_))
            remark->sentence.clear();
        // No row means that another thread has locked or already handled it. Return a failure, so
        // that the poller sleeps and does not spin on the row.
        if (result == Result::done)
            result = row->rows.empty() ? Result::failed : run(handler_.steps, false);
    }
    if (result == Result::done && std::exchange(is_in_transaction_, false)) result = send("COMMIT");
    roll_back();
    note_end();
    return result;
}

Result Interpreter::run(const Steps& steps, bool is_error_branch) {
    const own::SystemContext::WorkInHand in_hand(system_.system_context());
    system_.cover(steps.point);
    for (const Step& step : steps) {
        system_.cover(step.point);
        for (const Operation& operation : system_.design.operations)
            if (operation.at <= system_.elapsed()) system_.cover(operation.point);
        const Outcome outcome = execute_with_tries(step);
        if (outcome.result != Result::done) {
            system_.failed_steps.add();
            const bool has_own = branch_in(step.errors, outcome.result) != nullptr;
            const Steps* const branch = branch_after(outcome.result, step, is_error_branch);
            remark_on_failure(step, branch);
            roll_back();
            if (branch != nullptr) run(*branch, true);
            // If a step of an error branch fails and has no error branch of its own, nack the
            // message, so that it does not stay unacknowledged with this handler.
            if (is_error_branch && !has_own && handler_.trigger == Trigger::queue)
                execute({.verb = Verb::nack});
            return outcome.result;
        }
        if (outcome.branch == nullptr) continue;
        remark_on_branch(step, *outcome.branch);
        if (*outcome.branch) return run(**outcome.branch, is_error_branch);
    }
    return Result::done;
}

const Steps* Interpreter::branch_after(Result failure, const Step& step, bool is_error_branch) {
    if (const Steps* const own = branch_in(step.errors, failure)) return own;
    if (is_error_branch) return nullptr;
    if (handler_.on_give_up && !has_answered_ && source_->attempt() >= handler_.gives_up_after)
        return &*handler_.on_give_up;
    return branch_in(handler_.errors, failure);
}

void Interpreter::remark_on_failure(const Step& step, const Steps* branch) {
    const auto is = [&](const std::optional<Steps>& steps) { return steps && branch == &*steps; };
    const auto text = [&] {
        const std::string key = is(handler_.on_give_up) ? "on_give_up"
                                : is(step.errors.on_no_answer) || is(handler_.errors.on_no_answer)
                                    ? "on_no_answer"
                                    : "on_error";
        return "; '" + words_of(step) + "' fails in " + handler_.name +
               (branch == nullptr ? ""
                : branch->point   ? ", and " + branch_text(key, *branch)
                                  : ", and the default " + branch_text(key, *branch));
    };
    system_.remark(message_, text);
}

void Interpreter::remark_on_branch(const Step& step, const std::optional<Steps>& branch) {
    system_.remark(message_, [&] {
        std::string text = "; it goes on with its next step";
        for_each_branch(system_.design, step, [&](const std::string& key, const Steps& steps) {
            if (branch && &steps == &*branch) text = "; so " + branch_text(key, steps);
        });
        return text;
    });
}

void Interpreter::note_line(std::size_t line) {
    model::Recording* const recording = system_.system_context().annotated();
    if (recording == nullptr) return;
    line_ = line;
    recording->handler_lines = system_.design.lines;
    recording->positions[message_].push_back({system_.world().recorder().last() + 1,
                                              sim::Process::current()->node(),
                                              &system_.design.lines[line]});
}

void Interpreter::note_end() {
    note_line(line_);
    if (model::Recording* const recording = system_.system_context().annotated())
        recording->positions[message_].back().is_finished = true;
}

void Interpreter::note_finding(std::string_view finding, sim::StepNumber depends_on) {
    model::Recording::Remark* const remark = system_.last_remark(message_);
    if (remark == nullptr) return;
    remark->finding = finding;
    remark->depends_on = depends_on;
}

void Interpreter::note_result(const Step& step, std::string_view result) {
    if (model::Recording::Remark* const remark = system_.last_remark(message_))
        remark->sentence =
            fmt::format("{} runs '{}' for {}{}, and {}", sim::Process::current()->name(),
                        words_of(step), system_.name_of(message_),
                        child_ == 0 ? "" : fmt::format(" (child={})", child_), result);
}

sim::StepNumber Interpreter::last_update(const Step& step) const {
    const auto& all = system_.history.updates(step.name);
    const auto found = all.find(system_.key_of(message_));
    return found == all.end() || found->second.empty() ? sim::no_step
                                                       : found->second.back().when.step;
}

sim::StepNumber Interpreter::update_behind(const Step& step, const KeyedRow& row) const {
    const auto& all = system_.history.updates(step.name);
    if (const auto found = all.find(system_.key_of(message_)); found != all.end())
        for (const History::Update& update : found->second | std::views::reverse)
            if (update.after == row) return update.when.step;
    return sim::no_step;
}

void Interpreter::note_duplicate(const Step& step) {
    system_.duplicate_absorbed.add();
    system_.record(message_, Found{});
    note_finding(step.sql.empty() ? "finds that the mark is set already"
                                  : "finds that the row exists already");
    system_.remark(message_,
                   [&] { return (step.sql.empty() ? " marked as " : " in ") + step.name; });
}

Interpreter::Outcome Interpreter::execute_with_tries(const Step& step) {
    Outcome outcome = execute(step);
    Duration backoff = step.backoff;
    for (std::uint32_t tries = 1; outcome.result != Result::done && tries < step.tries; ++tries) {
        remark_on_failure(step, nullptr);
        system_.remark(message_, [] { return ", which will try it again"; });
        System::sleep_for(backoff);
        backoff = std::min(2 * backoff, longest_backoff(step));
        const bool may_have_effect = outcome.result == Result::no_answer;
        outcome = execute(step);
        // An earlier try got no answer, so it may have taken effect. A refused retry does not
        // change that: the server may have crashed during the earlier try.
        if (may_have_effect && outcome.result == Result::refused)
            outcome.result = Result::no_answer;
    }
    return outcome;
}

Interpreter::Outcome Interpreter::execute(const Step& step) {
    if (system_.pinned_steps.is_idle()) return perform_for_children(step);
    if (step.line) note_line(*step.line);
    PinnedSteps::Execution execution{handler_, step, {message_, child_}};
    if (const auto failure = system_.pinned_steps.before(execution)) {
        // As with a poison message, the work takes its time before it fails.
        if (step.verb == Verb::work)
            System::work(message_, system_.time_for(message_, step.time),
                         model::WorkResult::failed);
        return {inject_failure(step, *failure)};
    }
    const Outcome outcome = perform_for_children(step);
    if (const auto failure = system_.pinned_steps.after(execution))
        return {inject_failure(step, *failure)};
    return outcome;
}

Result Interpreter::inject_failure(const Step& step, sim::Fail::With failure) {
    if (failure == sim::Fail::With::no_answer) {
        system_.record(message_, AnswerWithheld{});
        return Result::no_answer;
    }
    system_.record(message_, ErrorInjected{});
    return step.verb == Verb::work ? Result::bad_message : Result::failed;
}

Interpreter::Outcome Interpreter::perform_for_children(const Step& step) {
    Outcome outcome = perform(step, step.children > 0 ? 1 : step.is_for_child ? child_ : 0);
    for (std::uint32_t child = 2; child <= step.children; ++child) {
        if (outcome.result != Result::done || (outcome.branch != nullptr && *outcome.branch)) break;
        outcome = perform(step, child);
    }
    return outcome;
}

Interpreter::Outcome Interpreter::perform(const Step& step, std::uint32_t child) {
    using enum Verb;
    switch (step.verb) {
    case work:
        system_.note_work(handler_, works_done_, {message_, child});
        if (!system_.work_or_fail(message_, step.time)) {
            system_.note_failed_work(handler_, works_done_, {message_, child});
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
    case remove:
    case write:
    case join: return run_statement(step, child);
    case mark:
    case unmark: return run_mark(step, child);
    case Verb::call: return {this->call(step, child)};
    case Verb::publish: return {this->publish(step, child)};
    case ack:
    case nack:
    case reply:
        // Answer only once. A step after the `ack` can fail and run the handler's `on_error`, which
        // would answer again.
        if (!std::exchange(has_answered_, true)) source_->answer(step);
        break;
    case pause:
        system_.record(message_, HandlerPaused{});
        source_->pause(step.after);
        break;
    }
    return {};
}

Parameters Interpreter::parameters_of(const Step& step, std::uint32_t child) {
    Parameters parameters{.message = system_.name_of(message_), .due = polled_due_, .child = child};
    if (step.verb == Verb::remove) system_.history.will_delete(step, message_);
    if (!system_.design.tables[step.target].is_keyed) return parameters;
    parameters.key = system_.key_of(message_);
    parameters.version = system_.version_of(message_);
    parameters.seen = seen_[step.target];
    if (is_write(step))
        system_.history.will_update(step.name, message_,
                                    step.verb == Verb::write ? &parameters.seen : nullptr);
    return parameters;
}

Interpreter::Outcome Interpreter::run_statement(const Step& step, std::uint32_t child) {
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
        // PostgreSQL finishes a statement even after its client has timed out, and commits it
        // unless it is part of an explicit transaction.
        if (!served->fails && !is_in_transaction_ && is_write(step))
            System::spawn([&system = system_, &step, parameters = parameters_of(step, child),
                           rest = served->takes - timeout] {
                System::sleep_for(rest);
                DatabaseClient abandoned = system.database->client(system.design.database_timeout);
                send_statement(abandoned, step, parameters);
            });
        return {Result::no_answer};
    }
    if (served->fails) {
        system_.record(message_, StatementFailed{});
        return {Result::failed};
    }
    const auto answer = send_statement(database(), step, parameters_of(step, child));
    if (const Result result = result_of(answer); result != Result::done) return {result};
    if (system_.system_context().annotated() != nullptr) {
        // Remove the SQL from the explanation, because the story's author wrote steps and not SQL.
        system_.last_remark(message_)->sentence.clear();
        if (is_write(step) && is_in_transaction_ && answer->affected > 0)
            note_result(step, "does not commit yet");
    }
    if (step.verb == Verb::join) return after_join(step, answer.value());
    if (system_.design.tables[step.target].is_keyed) return after_keyed(step, answer.value());
    const bool has_row = answer->affected > 0;
    if (step.verb == Verb::insert ? !has_row : has_row && step.if_exists) {
        note_duplicate(step);
        return {.branch = &step.if_exists};
    }
    if (has_row && step.verb == Verb::read) note_result(step, "finds the row");
    if (has_row) return {};
    if (step.if_missing) {
        system_.record(message_, Missing{});
        system_.remark(message_, [&] { return " in " + step.name + wanted_status(step); });
    }
    // Note the miss even without an `if_missing` branch. For example, a cancellation that comes too
    // early changes no row, so the trace would not show it otherwise.
    if (system_.system_context().annotated() != nullptr)
        note_finding(missing_row_text(step),
                     system_.history.write_behind_miss(step, {message_, child}));
    return {.branch = &step.if_missing};
}

Interpreter::Outcome Interpreter::after_keyed(const Step& step, const SqlAnswer& answer) {
    if (step.verb != Verb::read) {
        if (answer.affected > 0) return {};
        system_.record(message_, ConditionFailed{});
        note_finding("changes nothing, because the condition is not met", last_update(step));
        system_.remark(message_, [&] {
            return ", because the condition of '" + words_of(step) + "' is not met";
        });
        return {.branch = &step.if_missing};
    }
    const std::vector<SqlValue>& fields = answer.rows.at(0);
    const KeyedRow& row = seen_[step.target] = {std::string(fields[0].text()), fields[1].integer(),
                                                fields[2].integer()};
    const bool is_met = meets_conditions(step, row, system_.version_of(message_));
    system_.record(message_, RowRead{});
    if (system_.system_context().annotated() != nullptr) {
        const std::string values = fmt::format(
            "{}version={} counter={}", row.status == "new" ? "" : "status=" + row.status + " ",
            row.version, row.counter);
        note_finding("finds " + values, update_behind(step, row));
        note_result(step, fmt::format("finds the row (key={} {}){}", system_.key_of(message_),
                                      values, is_met ? "" : ", which does not meet the condition"));
    }
    if (!is_met) note_finding("finds that the condition is not met", update_behind(step, row));
    return {.branch = is_met ? nullptr : &step.if_missing};
}

Interpreter::Outcome Interpreter::after_join(const Step& step, const SqlAnswer& answer) {
    const std::size_t wanted =
        step.joins_rows ? answer.rows.size() : system_.design.tables[step.target].children;
    const auto found =
        static_cast<std::size_t>(std::ranges::count_if(answer.rows, [&](const auto& row) {
            return step.where.empty() || row[0].text() == step.where;
        }));
    system_.record(message_, ChildrenCounted{});
    if (model::Recording::Remark* const remark = system_.last_remark(message_)) {
        note_finding(fmt::format("finds {} of {}{}", found, wanted,
                                 step.where.empty() ? "" : " with status " + step.where));
        note_result(step, remark->finding);
        if (is_in_transaction_) remark->text = "; it cannot see what others have not committed yet";
    }
    return {.branch = found >= wanted ? nullptr : &step.if_missing};
}

Result Interpreter::call(const Step& step, std::uint32_t child) {
    Pipeline::RunningService& service = system_.services[step.target];
    std::optional<sim::ConnectionId>& connection = services_[step.target];
    if (!connection) connection = service.endpoint->connect();
    const std::uint64_t key = step.key == Key::fresh     ? system_.fresh_key()
                              : step.key == Key::message ? 1
                                                         : 0;
    const auto answer = service.endpoint->call(*connection, service.operation,
                                               {message_, key, child}, step.timeout);
    if (!answer) return Result::no_answer;
    if (answer == Answer::refused) return Result::refused;
    return answer == Answer::ok ? Result::done : Result::failed;
}

Result Interpreter::publish(const Step& step, std::uint32_t child) {
    own::ArrivalFeed::Special* const special =
        step.can_reject ? system_.system_context().arrivals().special(message_) : nullptr;
    const bool is_poison = special != nullptr && special->content == model::Content::poison;
    if (is_poison || (special != nullptr && special->content == model::Content::flaky &&
                      special->failures_left > 0)) {
        if (!is_poison) --special->failures_left;
        system_.record(message_, PublishRejected{});
        return is_poison ? Result::bad_message : Result::failed;
    }
    if (system_.design.queues[step.target].is_final)
        system_.transport->dead_letter_owners.emplace(message_, owner_name(handler_));
    if (!shared_->publisher) shared_->publisher = system_.transport->publisher();
    const std::uint32_t key =
        step.key == Key::message ? sim::number_of(message_) + child : system_.key_of(message_);
    const sim::Fate fate = system_.failed_sends.publish(
        *shared_->publisher, {step.target, message_, body_of({message_, child}),
                              std::to_string(key), key, step.after, step.waits});
    if (fate == sim::Fate::arrived) return Result::done;
    return fate == sim::Fate::refused ? Result::refused : Result::no_answer;
}

Result Interpreter::send(std::string_view sql) { return result_of(database().query(sql)); }

void Interpreter::roll_back() {
    if (std::exchange(is_in_transaction_, false)) send("ROLLBACK");
}

}  // namespace redeliver::pipeline

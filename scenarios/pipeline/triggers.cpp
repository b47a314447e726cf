// The loops that bring messages to a handler: from users, from a queue, or from a table.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "scenarios/pipeline/interpreter.h"
#include "sim/words.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;
using Result = Interpreter::Result;

struct Skipped {
    static constexpr std::string_view timeline_words = "skips";
    static constexpr std::string_view sentence =
        "{who} skips {message}, because the operator has moved its queue to the end";
};

struct BatchFailed {
    static constexpr std::string_view timeline_words = "withholds the ack";
    static constexpr std::string_view sentence = "{who} does not acknowledge {message}";
};

class RequestSource final : public Interpreter::Source {
public:
    RequestSource(Endpoint& api, const Endpoint::Inbox::Received& request)
        : api_(api), request_(request) {}

    void answer(const Step&) override { finish(Answer::ok); }
    void finish(Answer result) {
        if (!std::exchange(has_answered_, true)) api_.answer(request_, result);
    }

private:
    Endpoint& api_;
    const Endpoint::Inbox::Received& request_;
    bool has_answered_ = false;
};

/// One thread that consumes a queue.
class QueueLoop final : private Interpreter::Source {
public:
    QueueLoop(Pipeline& system, const Handler& handler, const std::shared_ptr<SharedMemory>& shared,
              const std::string& name)
        : system_(system),
          handler_(handler),
          shared_(*shared),
          interpreter_(system, handler, shared),
          consumer_(system.transport->consumer(handler, name)) {}

    /// `self` keeps this object alive for the background thread that extends message timeouts.
    void run(const std::shared_ptr<QueueLoop>& self) {
        if (handler_.extends_every > 0s) System::spawn([self] { self->extend_for_ever(); });
        while (!shared_.is_stopping) {
            batch_.clear();
            consumer_->fetch(batch_);
            // Sleep to avoid a busy loop, because a fetch from a broker that is down fails at once.
            if (batch_.empty()) System::sleep_for(10ms);
            if (batch_.empty() || shared_.is_stopping) continue;
            ++shared_.busy_threads;
            handle_batch();
            --shared_.busy_threads;
        }
        consumer_->close();
    }

private:
    void handle_batch() {
        is_held_.assign(batch_.size(), true);
        model::Recording* const recording = system_.system_context().annotated();
        std::vector<sim::StepNumber> deliveries;
        for (std::size_t each = 0; recording != nullptr && each < batch_.size(); ++each)
            deliveries.push_back(
                system_.world().recorder().last_about(batch_[each].message).number);
        const Duration deadline = system_.elapsed() + system_.design.queues[handler_.queue].timeout;
        ++batches_;
        has_batch_.wake_one();
        for (position_ = 0; position_ < batch_.size(); ++position_) {
            const bool goes_on = is_skipped(batch_[position_].message) ||
                                 interpreter_.handle(batch_[position_], *this) == Result::done ||
                                 !handler_.gives_rest_back;
            if (recording != nullptr && position_ > 0 && system_.elapsed() > deadline)
                recording->remarks[deliveries[position_]].text =
                    fmt::format("; it is number {} in a batch of {}", position_ + 1, batch_.size());
            const bool is_deferred = !deferred_.empty() && deferred_.back() == position_;
            if (handler_.fails_whole_batch && !is_deferred) return fail_batch();
            if (handler_.fails_whole_batch) continue;
            if (!is_deferred) is_held_[position_] = false;
            if (goes_on && !shared_.is_stopping) continue;
            std::fill(is_held_.begin() + static_cast<std::ptrdiff_t>(position_) + 1, is_held_.end(),
                      false);
            consumer_->give_back(position_ + 1);
            break;
        }
        if (!deferred_.empty()) consumer_->ack(deferred_);
        deferred_.clear();
        is_held_.clear();
    }

    void fail_batch() {
        if (position_ > 0) system_.cover(handler_.whole_batch_point);
        const MessageId culprit = batch_[position_].message;
        const sim::StepNumber failure = system_.world().recorder().last_about(culprit).number;
        for (const Item& item : batch_) {
            if (item.message == culprit) continue;
            system_.record(item.message, BatchFailed{});
            if (model::Recording::Remark* const remark = system_.last_remark(item.message)) {
                remark->text =
                    ", because " + system_.name_of(culprit) + " has failed in the same batch";
                remark->depends_on = failure;
            }
        }
        deferred_.clear();
        is_held_.clear();
        consumer_->fail_batch(position_, batch_.size());
    }

    bool is_skipped(MessageId message) {
        const auto skips = [&](const Operation& each) {
            return each.kind == Operation::Kind::skip && each.target == handler_.queue &&
                   system_.arrival_of(message) <= each.at && each.at <= system_.elapsed();
        };
        if (std::ranges::none_of(system_.design.operations, skips)) return false;
        system_.skipped.add();
        system_.record(message, Skipped{});
        deferred_.push_back(position_);
        return true;
    }

    void answer(const Step& step) override {
        if (handler_.fails_whole_batch && step.verb == Verb::nack) return;
        if (step.covers_batch || handler_.fails_whole_batch) return deferred_.push_back(position_);
        is_held_[position_] = false;
        if (step.verb == Verb::nack) return consumer_->nack(position_);
        // Ack the deferred messages together with this one. On Kafka, committing their earlier
        // offsets later would undo this commit.
        deferred_.push_back(position_);
        for (const std::size_t each : deferred_) is_held_[each] = false;
        consumer_->ack(deferred_);
        deferred_.clear();
    }

    void pause(Duration time) override { consumer_->pause(time); }
    std::uint32_t attempt() override { return consumer_->attempt(position_); }

    [[noreturn]] void extend_for_ever() {
        while (true) {
            while (is_held_.empty()) has_batch_.wait();
            const std::uint64_t batch = batches_;
            // A new batch wakes this thread and restarts the wait, so a batch is first extended one
            // full period after it was fetched.
            if (has_batch_.wait_until(sim::at(system_.elapsed() + handler_.extends_every)))
                continue;
            for (std::size_t each = 0; batch == batches_ && each < is_held_.size(); ++each)
                if (is_held_[each]) consumer_->extend(each);
        }
    }

    Pipeline& system_;
    const Handler& handler_;
    SharedMemory& shared_;
    Interpreter interpreter_;
    std::unique_ptr<Consumer> consumer_;
    std::vector<Item> batch_;
    std::size_t position_ = 0;
    /// The positions whose ack waits for the end of the batch.
    std::vector<std::size_t> deferred_;
    std::vector<bool> is_held_;
    std::uint64_t batches_ = 0;
    own::WaitingLine has_batch_;
};

/// Describes the poll that has just returned, for explanations. Uses the story's terms and not SQL.
void remark_on_poll(Pipeline& system, const Poll& poll, const SqlAnswer& answer) {
    std::vector<std::string> found;
    for (const std::vector<SqlValue>& fields : answer.rows) {
        found.emplace_back(fields[0].text());
        if (fields.size() > 2) found.back() += fmt::format(" (child={})", fields[2].integer());
    }
    system.system_context().annotated()->remarks[system.world().cause()].sentence = fmt::format(
        "{} polls {}{}{}, and finds {}", sim::Process::current()->name(), poll.table,
        poll.where.empty() ? "" : " for status " + poll.where,
        poll.older_than == 0s ? ""
                              : " (inserted over " + sim::length(poll.older_than) +
                                    " ago, whatever their last update)",
        found.empty() ? "no row"
                      : fmt::to_string(fmt::join(found, found.size() == 2 ? " and " : ", ")));
}

void poll_table(Pipeline& system, const Handler& handler,
                const std::shared_ptr<SharedMemory>& shared) {
    const Poll& poll = handler.poll;
    Interpreter interpreter(system, handler, shared);
    Interpreter::Source source;
    // Poll again without sleeping only if the steps delete or update the polled rows. Otherwise the
    // next poll would find the same rows.
    const bool removes_rows = std::ranges::any_of(handler.steps, [&](const Step& step) {
        return step.name == poll.table && (step.verb == Verb::remove || step.verb == Verb::update);
    });
    while (!shared->is_stopping) {
        const Duration latest = System::now() - sim::wall_start - poll.older_than;
        const auto found = interpreter.database().query(poll.select, {latest.count()});
        const std::size_t rows = found.arrived() && found->ok() ? found->rows.size() : 0;
        if (system.system_context().annotated() != nullptr && found.arrived() && found->ok())
            remark_on_poll(system, poll, found.value());
        bool has_more = removes_rows && rows == handler.batch;
        ++shared->busy_threads;
        for (std::size_t row = 0; row < rows && !shared->is_stopping; ++row) {
            const std::vector<SqlValue>& fields = found->rows[row];
            const MessageId message = system.message_named(fields[0].text()).value();
            const auto child =
                static_cast<std::uint32_t>(fields.size() > 2 ? fields[2].integer() : 0);
            system.system_context().retry_loops().count_delivery(message, system.world().now());
            const Result result =
                interpreter.handle_row({message, child}, fields[1].integer(), source);
            has_more &= result == Result::done;
            if (result != Result::done && handler.gives_rest_back) break;
        }
        --shared->busy_threads;
        if (!has_more) System::sleep_for(poll.every);
    }
}

/// When one handler process starts and stops, given the story's `scale` and `deploy` operations.
struct ProcessSchedule {
    /// Unset if the process never runs again.
    std::optional<Duration> start;
    std::optional<Duration> stop = {};
    Duration down = 1ms;
};

ProcessSchedule shift_of(const Design& design, std::size_t handler, std::uint32_t number,
                         Duration now) {
    ProcessSchedule shift{design.handlers[handler].count >= number ? std::optional(now)
                                                                   : std::nullopt};
    for (const Operation& each : design.operations) {
        if (each.kind != Operation::Kind::scale || each.target != handler) continue;
        const bool runs = each.to >= number;
        if (each.at <= now)
            shift.start = runs ? std::optional(now) : std::nullopt;
        else if (runs && !shift.start)
            shift.start = each.at;
        else if (!runs && shift.start && !shift.stop)
            shift.stop = each.at;
    }
    for (const Operation& each : design.operations) {
        if (each.kind != Operation::Kind::deploy || each.target != handler || !shift.start)
            continue;
        const Duration turn = each.at + (number - 1) * each.every;
        if (turn > *shift.start && turn < shift.stop.value_or(Duration::max()))
            shift = {shift.start, turn, each.down};
    }
    return shift;
}

}  // namespace

std::unique_ptr<Endpoint> make_api(Pipeline& system, const Handler& handler, std::uint32_t number) {
    // The endpoint's callbacks are created before the endpoint, so they get it through this
    // pointer.
    const auto api = std::make_shared<Endpoint*>();
    const auto start = [&system, &handler, api] -> std::function<Endpoint::Serve()> {
        return [&system, &handler, api, shared = std::make_shared<SharedMemory>()] {
            return [api, interpreter = std::make_shared<Interpreter>(system, handler, shared)](
                       const Endpoint::Inbox::Received& request) {
                RequestSource source(**api, request);
                const Result result = interpreter->handle({request.request.message}, source);
                source.finish(result == Result::bad_message ? Answer::rejected : Answer::failed);
            };
        };
    };
    auto endpoint = std::make_unique<Endpoint>(system, handler.name + "-" + std::to_string(number),
                                               scenarios::Role::actor, handler.concurrency, start);
    *api = endpoint.get();
    return endpoint;
}

void run_handler(Pipeline& system, std::size_t index, std::uint32_t number) {
    const Handler& handler = system.design.handlers[index];
    const ProcessSchedule shift = shift_of(system.design, index, number, system.elapsed());
    if (!shift.start) return;
    if (*shift.start > system.elapsed()) System::sleep_for(*shift.start - system.elapsed());
    const auto shared = std::make_shared<SharedMemory>();
    for (std::uint32_t thread = 1; thread <= handler.concurrency; ++thread) {
        std::string name = handler.name + "-" + std::to_string(number);
        if (handler.concurrency > 1) name += fmt::format(".{}", thread);
        System::spawn([&system, &handler, shared, name] {
            if (handler.trigger == Trigger::rows) {
                poll_table(system, handler, shared);
            } else {
                const auto loop = std::make_shared<QueueLoop>(system, handler, shared, name);
                loop->run(loop);
            }
            ++shared->stopped_threads;
        });
    }
    if (!shift.stop) return;
    System::sleep_for(*shift.stop - system.elapsed());
    shared->is_stopping = true;
    // Only a Kafka consumer must leave its group explicitly. Other brokers redeliver its messages
    // when the connection closes or their timeout ends.
    const bool must_leave =
        handler.trigger == Trigger::queue && system.design.broker.kind == BrokerKind::kafka;
    const Duration deadline = system.elapsed() + grace_period;
    while (system.elapsed() < deadline &&
           (must_leave ? shared->stopped_threads < handler.concurrency : shared->busy_threads > 0))
        System::sleep_for(10ms);
    if (model::Recording* const recording = system.system_context().annotated())
        recording->remarks[system.world().recorder().last() + 1].sentence =
            fmt::format("the operator stops {}{}", sim::Process::current()->name(),
                        shared->busy_threads > 0
                            ? ", which has not finished within " + sim::length(grace_period)
                            : "");
    sim::Process::current()->die({.restart_after = shift.down});
}

}  // namespace redeliver::pipeline

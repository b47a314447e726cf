// Sets up the servers, the users and the promises of a pipeline for one trial.

#include "scenarios/pipeline/pipeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "scenarios/own/database_server.h"
#include "scenarios/pipeline/effects.h"
#include "scenarios/pipeline/promises.h"
#include "scenarios/pipeline/statements.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;

struct CallFailed {
    static constexpr std::string_view timeline_words = "fails the call";
    static constexpr std::string_view sentence =
        "{who} answers the call for {message} with an error";
};
struct CallRefused {
    static constexpr std::string_view timeline_words = "refuses";
    static constexpr std::string_view sentence = "{who} is overloaded, and refuses {message}";
};
struct KeyKnown {
    static constexpr std::string_view timeline_words = "knows the key";
    static constexpr std::string_view sentence =
        "{who} knows the idempotency key of {message}, and does nothing";
};

/// How many lock expiries a trial waits for. Each failed attempt can leave a lock behind, and an
/// injected failure lasts for several attempts.
constexpr int most_abandoned_locks = 6;

std::uint64_t bit_of(std::size_t piece) { return std::uint64_t{1} << (piece % 64); }

/// The longest publish delay on Redis, or zero on other brokers. A delayed message waits in a
/// sorted set, so it does not show up in any stream's backlog.
Duration longest_redis_delay(const Design& design) {
    Duration longest{};
    for (const Queue& queue : design.queues)
        if (design.broker.kind == BrokerKind::redis && !queue.delays.empty())
            longest = std::max(longest, *queue.delays.rbegin());
    return longest;
}

bool tries_again(const Step& step) { return step.verb == Verb::nack || step.verb == Verb::publish; }

bool has_consumer(const Design& design) {
    return std::ranges::count(design.handlers, Trigger::queue, &Handler::trigger) > 0;
}

bool has_final_queue(const Design& design) {
    return std::ranges::any_of(design.queues, &Queue::is_final);
}

/// Whether the handler is on the normal path of messages. False if only a branch or dead-lettering
/// feeds its queue.
bool gets_all_messages(const Design& design, const Handler& handler) {
    return handler.trigger != Trigger::queue ||
           std::ranges::any_of(design.handlers, [&](const Handler& sender) {
               return std::ranges::any_of(sender.steps, [&](const Step& step) {
                   return step.verb == Verb::publish && step.target == handler.queue;
               });
           });
}

}  // namespace

Pipeline::Pipeline(const Design& of) : design(of) {
    add_stores();
    for (const Service& service : design.services) add_service(service);
    for (std::size_t index = 0; index < design.handlers.size(); ++index) add_handler(index);
    workload("message-", [this](const Arrival& arrival) { send(arrival); });
    if (std::ranges::count(design.operations, Operation::Kind::partitions, &Operation::kind) > 0)
        actor("operator", [this] {
            for (const Operation& each : design.operations) {
                if (each.kind != Operation::Kind::partitions) continue;
                if (each.at > elapsed()) sleep_for(each.at - elapsed());
                transport->add_partitions(design.queues[each.target], each.to);
            }
        });
    add_promises();
    declare_times();
    if (system_context().is_declaring()) declare_capacity();
    pinned_steps.find();
    users_.find_give_ups();
    system_context().covered().resize(design.coverage_points.size());
    system_context().count_repeated_work_with([this] { return worked_twice_.size(); });
    system_context().hide_fields({"message", "due", "status=new"});
}

std::uint64_t& Pipeline::pieces_of(const Handler& handler, Item item) {
    return work_[{owner_name(handler), item.child}][item.message].pieces;
}

void Pipeline::note_work(const Handler& handler, std::size_t piece, Item item) {
    // Ignore killer messages, which crash their worker. Their work fails too, but never gets to
    // call note_failed_work, so it would count as repeated work.
    const auto* const special = system_context().arrivals().special(item.message);
    if (special != nullptr && special->content == model::Content::killer) return;
    std::uint64_t& pieces = pieces_of(handler, item);
    if ((pieces & bit_of(piece)) != 0) worked_twice_.insert(item.message);
    pieces |= bit_of(piece);
}

void Pipeline::note_failed_work(const Handler& handler, std::size_t piece, Item item) {
    pieces_of(handler, item) &= ~bit_of(piece);
}

void Pipeline::add_stores() {
    const bool has_queues = !design.queues.empty();
    if (design.has_marks || (has_queues && design.broker.kind == BrokerKind::redis))
        redis = std::make_unique<Redis>(*this, design.has_marks || longest_redis_delay(design) > 0s
                                                   ? Redis::Commands::all
                                                   : Redis::Commands::streams);
    if (has_queues) transport = make_transport(*this, design, redis.get());
    bool has_transactions = false;
    for (const Handler& handler : design.handlers)
        for_each_step(handler,
                      [&](const Step& step) { has_transactions |= step.verb == Verb::begin; });
    // The connection limit is high enough never to be reached. A story limits the database with
    // `capacity` instead.
    constexpr int connections = 100'000;
    if (design.tables.empty() && !has_transactions) return;
    database = std::make_unique<Database>(
        *this, schema_of(design), DatabaseOptions{connections, design.replicates_synchronously});
    database->server().watch(
        [this](std::size_t table, own::RowChange change, model::database::RowView row,
               const own::Moment& moment) { history.on_row(table, change, row, moment); });
    if (std::ranges::any_of(design.tables, &Table::is_keyed)) load_keyed_rows();
}

void Pipeline::load_keyed_rows() {
    versions_.emplace();
    for (const scenarios::Message& message : system_context().plan().messages)
        versions_->emplace(message.session, 0);
    own::DatabaseServer& server = database->server();
    for (const Table& table : design.tables) {
        if (!table.is_keyed) continue;
        const std::string sql = initial_row(table);
        for (const auto& [session, version] : *versions_) {
            const SqlValue key(std::to_string(session));
            server.load(server.sql().query(sql, {&key, 1}).statement);
        }
    }
}

Answer Pipeline::carry_out(const Service& service, RunningService& running,
                           const Request& request) {
    const MessageId message = request.message;
    const auto served = running.load.admit(sim::Process::current()->node());
    if (!served) {
        overload_refusals.add();
        record(message, CallRefused{});
        return Answer::failed;
    }
    sleep_for(served->takes);
    if (served->fails) {
        record(message, CallFailed{});
        return Answer::failed;
    }
    bool has_forgotten = false;
    if (service.honours_keys && request.key != 0) {
        const auto [seen, is_new] =
            running.keys.try_emplace({{message, request.child}, request.key}, elapsed());
        has_forgotten =
            service.key_lifetime > 0s && elapsed() >= seen->second + service.key_lifetime;
        if (!is_new && !has_forgotten) {
            duplicate_absorbed.add();
            record(message, KeyKnown{});
            return Answer::ok;
        }
        seen->second = elapsed();
    }
    system_context().store(running.effect, message, {}, nullptr);
    if (system_context().annotated() != nullptr) remark_on_call(service, request, has_forgotten);
    history.on_call(service, request.child, {world().recorder().last(), world().now(), message});
    return Answer::ok;
}

void Pipeline::remark_on_call(const Service& service, const Request& request,
                              bool has_key_expired) {
    std::string& text = last_remark(request.message)->text;
    if (request.child > 0) text += fmt::format(" (child={})", request.child);
    if (!service.undoes.empty())
        text += std::ranges::contains(system_context().annotated()->effects[request.message],
                                      service.undoes, &model::Recording::Effect::place)
                    ? ", which takes back a call to " + service.undoes
                    : ", although there is no call to " + service.undoes + " to take back";
    if (calls_.emplace(&service, Item{request.message, request.child}).second) return;
    text += " again, because ";
    if (has_key_expired)
        text += "its idempotency key has expired";
    else if (!service.honours_keys)
        text += "it does not support idempotency keys";
    else
        text += request.key == 0 ? "the call has no idempotency key"
                                 : "it has not seen this idempotency key before";
}

void Pipeline::add_service(const Service& service) {
    RunningService& running =
        services.emplace_back(RunningService{.load = {world(), service.performance, service.name},
                                             .operation = world().operation("call " + service.name),
                                             .effect = effect_of(service.name)});
    const Endpoint::Serve serve = [this, &service,
                                   &running](const Endpoint::Inbox::Received& call) {
        running.endpoint->answer(call, carry_out(service, running, call.request));
    };
    running.endpoint =
        std::make_unique<Endpoint>(*this, service.name, scenarios::Role::service, most_calls,
                                   [&running, serve] -> std::function<Endpoint::Serve()> {
                                       running.load.clear();
                                       return [serve] { return Endpoint::Serve(serve); };
                                   });
}

void Pipeline::add_handler(std::size_t index) {
    const Handler& handler = design.handlers[index];
    if (handler.trigger != Trigger::request)
        return actors(handler.name, static_cast<int>(most_processes(design, index)),
                      [this, index](int number) {
                          run_handler(*this, index, static_cast<std::uint32_t>(number));
                      });
    for (std::uint32_t number = 1; number <= handler.count; ++number)
        users_.add_api(make_api(*this, handler, number));
}

void Pipeline::add_promises() {
    for (const Table& table : design.tables)
        system_context().count_rows(table.name, effect_of(table.name), nullptr);
    if (transport) dead_letters_.emplace(design, transport->dead_letter_owners, system_context());
    const Evidence evidence{design, system_context(), history,
                            [this](MessageId message) { return version_of(message); }};
    for (const Promise& promise : design.promises) {
        add_promise(promise, evidence, [this, &promise](MessageId message) {
            return dead_letters_ && dead_letters_->excuse(message, promise.effect.name);
        });
        if (promise.kind == Promise::Kind::in_order) users_.keep_order();
    }
    // A dead letter satisfies the other promises, so also check that no healthy message was
    // dead-lettered.
    if (has_consumer(design) || has_final_queue(design))
        system_context().add_promise({.wants = own::PromiseTerms::Wants::deserved_dead_letters,
                                      .is_excused = [this](MessageId message) {
                                          return dead_letters_->is_given_up(message);
                                      }});
}

void Pipeline::declare_times() {
    // A message that exceeds the attempt limit counts as retried forever. The limit starts at 30,
    // and grows with the design's own limits, its `work` steps and its fan-outs.
    std::uint32_t attempts = 30;
    std::uint32_t children = 1;
    Duration wait = transport ? transport->longest_wait() : 0s;
    for (const Queue& queue : design.queues) {
        attempts += queue.attempts;

        wait = std::max(wait, queue.retry_delay.value_or(0s));
        if (system_context().is_declaring())
            setting("timeout of " + queue.name, queue.timeout, {.timer = About::Timer::threshold});
    }
    const auto fails_at_times = [](const Performance& server) {
        return server.failures_per_million > 0 || server.capacity > 0;
    };
    bool is_unreliable = fails_at_times(design.database);
    std::uint32_t executions = 0;
    Duration delay{};
    Duration poll{};
    for (const Handler& handler : design.handlers) {
        attempts += handler.gives_up_after;
        Duration longest = handler.between_messages;
        std::uint32_t works = 0;
        for_each_step(handler, [&](const Step& step) {
            if (step.verb == Verb::work) works += step.tries;
            children = std::max(children, step.children);
            if (step.verb == Verb::call)
                is_unreliable |= fails_at_times(design.services[step.target].performance);
            if (step.verb == Verb::insert || step.verb == Verb::publish)
                delay = std::max(delay, step.after);
            longest +=
                step.time.longest() + step.timeout + (step.verb == Verb::pause ? step.after : 0s);
            if (step.tries > 1) longest += longest_backoff(step);
            // Allow time for abandoned locks to expire. A message that waits for the lock of a
            // crashed process must not count as retried forever.
            if (is_session_lock(handler, step) ||
                (step.is_for_session && step.if_exists &&
                 std::ranges::any_of(*step.if_exists, tries_again)))
                longest += most_abandoned_locks * step.after;
        });
        executions += std::max(works, 1U);
        wait = std::max(wait, longest);
        if (handler.trigger == Trigger::rows)
            poll = std::max(poll, handler.poll.every + handler.poll.older_than);
    }
    // A row that is due later is not in any broker's backlog. Declare the poll as a timer, so that
    // the trial waits for such a row.
    if (poll > 0s && system_context().is_declaring()) setting("poll", poll + delay);
    if (const Duration longest = longest_redis_delay(design);
        longest > 0s && system_context().is_declaring())
        setting("delay", longest);
    for (const Operation& each : design.operations)
        system_context().declare_operation(end_of(design, each));
    wait_for(wait + design.user_timeout);
    delays_work_by(delay);
    constexpr std::uint32_t patience_with_errors = 10;
    limits_attempts_to(
        static_cast<int>(attempts * executions * (is_unreliable ? patience_with_errors : 1) +
                         attempts * (children - 1)));
}

void Pipeline::declare_capacity() {
    // An operator's actions, such as scaling, can change the capacity during a trial, so no single
    // value applies.
    if (!design.operations.empty()) return;
    std::optional<scenarios::Capacity> least;
    const auto consider = [&](std::uint64_t at_a_time, Duration time, std::string raise) {
        if (at_a_time > 0 &&
            (!least || time / at_a_time > least->mean_work_time / least->at_a_time))
            least = {at_a_time, time, std::move(raise)};
    };
    for (const Handler& handler : design.handlers) {
        const auto shares = [&](const Handler& other) {
            return handler.trigger == Trigger::queue && other.group == handler.group;
        };
        if (std::ranges::count_if(design.handlers, shares) > 1 ||
            !gets_all_messages(design, handler))
            continue;
        Duration time{};
        for (const Step& step : handler.steps) {
            time += step.time.mean() + (step.sql.empty() ? 0s : design.database.time.mean());
            if (step.verb != Verb::call) continue;
            const Performance& service = design.services[step.target].performance;
            time += service.time.mean();
            consider(service.capacity, service.time.mean(), "services." + step.name + ".capacity");
        }
        const std::string count = "handlers." + handler.name + ".count";
        consider(std::uint64_t{handler.count} * handler.concurrency, time, count);
        consider(handler.count, handler.between_messages, "handlers." + handler.name + ".rate");
        if (handler.trigger == Trigger::queue && design.broker.kind == BrokerKind::kafka)
            consider(design.queues[handler.queue].partitions, time,
                     "queues." + design.queues[handler.queue].name + ".partitions");
    }
    if (least) system_context().declare_capacity(*least);
}

void Pipeline::send(const Arrival& arrival) {
    if (arrivals_.get(arrival.id).key == 0)
        arrivals_[arrival.id] = {arrival.key, versions_ ? ++(*versions_)[arrival.key] : 0,
                                 elapsed()};
    users_.send(arrival);
}

void Pipeline::note_answer(MessageId message, bool is_accepted) {
    // Without a consumer there are no deliveries, so dead_letters_are_deserved would count as
    // untested. Report the accepted message as delivered.
    if (is_accepted && dead_letters_ && !has_consumer(design) && has_final_queue(design))
        system_context().promises().on_broker(model::Meaning::delivered,
                                              {world().recorder().last(), world().now(), message});
}

}  // namespace redeliver::pipeline

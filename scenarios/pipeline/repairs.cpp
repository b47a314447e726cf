// The repairs that change options or add pauses, dead-letter queues and redrives, and the order in
// which all repairs are proposed.

#include "scenarios/pipeline/repairs.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>

#include "scenarios/json/units.h"
#include "scenarios/pipeline/reading.h"
#include "scenarios/pipeline/step_lists.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;

std::string whole_seconds(Duration time) {
    return json::duration_text(std::chrono::ceil<std::chrono::seconds>(time));
}

class OptionRepairs {
public:
    OptionRepairs(const Design& design, std::vector<scenarios::Redesign>& all)
        : design_(design), all_(all) {}

    void add_keys() {
        for (const Service& service : design_.services)
            if (service.honours_keys)
                add_option(
                    [&](const Step& step) {
                        return step.verb == Verb::call && step.name == service.name &&
                               step.key != Key::message;
                    },
                    "key", json::text_value("message"),
                    "send the message's id to " + service.name + " as an idempotency key");
        for (const Service& service : design_.services)
            if (service.honours_keys && service.key_lifetime > 0s)
                add("services." + service.name + ".key_lifetime=" +
                        whole_seconds(std::clamp<Duration>(10 * service.key_lifetime, 24h, 720h)),
                    "let " + service.name + " keep its idempotency keys for longer than any retry");
        using enum Promise::Kind;
        add_option([](const Step& step) { return step.joins_rows; }, "of",
                   json::text_value("children"),
                   "let the join wait for the known number of children");
        std::set<std::string> joined;
        for (const Handler& handler : design_.handlers)
            for_each_step(handler, [&](const Step& step) {
                if (step.verb == Verb::join) joined.insert(step.name);
            });
        for (const Table& table : design_.tables)
            if (!table.is_unique && !table.is_keyed &&
                (promises(design_, table.name, {at_most_once, exactly_once}) ||
                 joined.contains(table.name)))
                add("tables." + table.name + "=unique",
                    "give " + table.name + " a unique key on the message's id");
    }

    void add_durability() {
        const Broker& broker = design_.broker;
        if (!design_.replicates_synchronously && !design_.tables.empty())
            add("database.replication=synchronous", "use synchronous replication for the database");
        if (broker.kind == BrokerKind::rabbitmq && !broker.confirms)
            add("broker.confirms=true", "wait for publisher confirms");
        if (broker.kind == BrokerKind::kafka &&
            (broker.acks != 0 || broker.min_insync_replicas < 2))
            all_.push_back({{"broker.acks=all", fmt::format("broker.min_insync_replicas={}",
                                                            std::min(broker.brokers, 2U))},
                            "use synchronous replication for Kafka"});
        add_option([](const Step& step) { return !step.waits; }, "wait", json::text_value("true"),
                   "wait until Kafka has acknowledged each publish");
        if (!broker.flushes &&
            (broker.kind == BrokerKind::kafka || broker.kind == BrokerKind::rocketmq))
            add("broker.flush=sync", "flush each message before the broker confirms it");
    }

    void add_for_handlers(bool is_about_order) {
        for (const Handler& handler : design_.handlers) {
            const std::string rest = "handlers." + handler.name + ".rest_of_batch=";
            // Giving a message back uses up one of its attempts, so replace `fail_all` with
            // `give_back` only on an ordered queue.
            if (handler.fails_whole_batch)
                add(rest + (design_.queues[handler.queue].is_ordered ? "give_back" : "go_on"),
                    "acknowledge the messages that succeed in " + handler.name +
                        ", as with a partial batch response");
            else if (handler.batch > 1 && !handler.gives_rest_back)
                add(rest + "give_back",
                    "give back the rest of the batch after a failure in " + handler.name);
            if (handler.trigger == Trigger::rows && !handler.poll.locks &&
                handler.count * handler.concurrency > 1)
                add("handlers." + handler.name + ".on.lock=true",
                    "lock each row that " + handler.name + " handles");
            if (handler.trigger != Trigger::queue) continue;
            const Queue& queue = design_.queues[handler.queue];
            if (is_about_order && !queue.is_ordered && design_.broker.kind != BrokerKind::redis)
                add("queues." + queue.name + ".ordered=true",
                    "give the messages of a key in " + queue.name + " to one consumer at a time");
            add_queue_timeout(handler, queue);
        }
        if (is_about_order)
            add_option(
                [](const Step& step) {
                    return step.verb == Verb::publish && step.key == Key::message;
                },
                "key", json::text_value("session"), "publish with the session as the key");
    }

    void add_pauses(bool only_help) {
        for (const Duration pause : {1s, 5s, 30s, 120s, 600s}) add_pause(pause, only_help);
    }

    void add_for_calls() {
        for (const Service& service : design_.services) {
            const auto calls = [&](const Step& step) {
                return step.verb == Verb::call && step.name == service.name;
            };
            add_option([&](const Step& step) { return calls(step) && step.tries > 1; }, "tries",
                       json::number_value(1),
                       "use fewer tries: call " + service.name + " only once");
            const Duration longest = service.performance.time.longest();
            add_option(
                [&](const Step& step) { return calls(step) && step.timeout <= longest; }, "timeout",
                json::text_value(whole_seconds(2 * longest)),
                "set the timeout of the call above the time that " + service.name + " takes");
        }
        if (const Duration longest = design_.database.time.longest();
            design_.database_timeout <= longest)
            add("database.timeout=" + whole_seconds(2 * longest),
                "set the database's timeout above the time that a statement takes");
    }

    void add_capacity() {
        for (const std::uint32_t factor : {2U, 4U, 8U})
            for (const Handler& handler : design_.handlers) {
                if (handler.trigger != Trigger::queue || handler.count == 0) continue;
                const Queue& queue = design_.queues[handler.queue];
                add(fmt::format("handlers.{}.count={}", handler.name, factor * handler.count),
                    "run more processes of " + handler.name);
                const std::uint32_t consumers = factor * handler.count * handler.concurrency;
                if (design_.broker.kind == BrokerKind::kafka && queue.partitions < consumers)
                    all_.back().settings.push_back(
                        fmt::format("queues.{}.partitions={}", queue.name, consumers));
            }
    }

    void add_redrive() {
        const std::string redriver = free_name(design_, "redriver");
        for (const Queue& queue : design_.queues) {
            // Skip a queue with several groups or a shared dead-letter queue. A redrive would
            // deliver the message to all groups again, or send it to the wrong queue.
            if (attempt_limit(design_, queue) == 0 || queue.groups.size() != 1 ||
                queue.is_dead_letter_queue ||
                std::ranges::count(design_.queues, queue.dead, &Queue::dead) > 1 ||
                find_named(design_.queues, queue.dead) != nullptr)
                continue;
            const bool is_named = find_named(design_.unused_queues, queue.dead) != nullptr;
            const std::string dead = is_named ? queue.dead : "dead_letters";
            scenarios::Redesign repair{
                {},
                "redrive the dead letters of " + queue.name +
                    " after 5 minutes; a poison message then goes round until you remove it"};
            if (!is_named) repair.settings.push_back("queues." + queue.name + ".dead=" + dead);
            repair.settings.push_back(fmt::format(
                R"(handlers.{}={{"on":"{}","steps":[{{"publish":"{}","after":"5m"}},"ack"]}})",
                redriver, dead, queue.name));
            all_.push_back(std::move(repair));
        }
    }

    void add_parking() {
        for (const Handler& handler : design_.handlers) {
            if (!handler.on_give_up || handler.on_give_up->size() != 1 ||
                !is_answer(handler.on_give_up->front()))
                continue;
            const std::string dead = handler.name + "_failed";
            all_.push_back({{fmt::format(R"(queues.{}={{"dead_letters":true}})", dead),
                             steps_setting(handler, one_step("publish " + dead) + one_step("ack"),
                                           "on_give_up")},
                            fmt::format("when {} gives up, keep the message in a dead-letter queue",
                                        handler.name)});
        }
    }

    void add_longer_retries() {
        const std::size_t first = all_.size();
        for (const std::uint32_t many_tries : {5U, 8U})
            add_option(
                [=](const Step& step) {
                    return step.verb == Verb::publish && step.tries < many_tries;
                },
                "tries", json::number_value(many_tries), "retry a publish for longer");
        for (const std::uint32_t factor : {3U, 10U, 30U})
            for (const Queue& queue : design_.queues)
                if (queue.attempts > 0)
                    add(fmt::format("queues.{}.attempts={}", queue.name, factor * queue.attempts),
                        "allow more attempts in " + queue.name);
        for (std::size_t each = first; each < all_.size(); ++each)
            all_[each].only_retries_longer = true;
    }

private:
    using Wanted = std::function<bool(const Step&)>;

    void add(std::string setting, std::string says) {
        all_.push_back({{std::move(setting)}, std::move(says)});
    }

    void add_option(const Wanted& is_wanted, const std::string& key, const json::Value& value,
                    std::string says) {
        auto settings =
            rewrite_lists(design_, [&](const StepList& list) -> std::optional<WrittenSteps> {
                if (std::ranges::none_of(list.steps, is_wanted)) return {};
                WrittenSteps written = list.written;
                for (std::size_t at = 0; at < written.size(); ++at)
                    if (is_wanted(list.steps[at])) set_option(written[at], key, value);
                return written;
            });
        if (!settings.empty()) all_.push_back({std::move(settings), std::move(says)});
    }

    void add_queue_timeout(const Handler& handler, const Queue& queue) {
        Duration work{};
        for (const Step& step : handler.steps)
            work += step.verb == Verb::call
                        ? std::min(step.timeout,
                                   design_.services[step.target].performance.time.longest())
                    : step.sql.empty() ? step.time.longest()
                                       : design_.database.time.longest();
        for (const Step& mark : handler.steps)
            if (mark.verb == Verb::mark && mark.after <= work)
                add_option([&](const Step& step) { return &step == &mark; }, "expires",
                           json::text_value(whole_seconds(2 * work)),
                           "let the mark " + mark.name + " outlast the work");
        // Keep a margin of 10%, because fetches and acknowledgements take time too.
        if (queue.timeout == 0s || handler.batch * work < queue.timeout * 9 / 10) return;
        add("queues." + queue.name + ".timeout=" + whole_seconds(2 * handler.batch * work),
            "set the timeout of " + queue.name + " above the work" +
                (handler.batch > 1 ? " on a whole batch" : ""));
        if (handler.batch > 1)
            add("handlers." + handler.name + ".batch=1",
                "fetch one message at a time in " + handler.name);
        if (handler.extends_every == 0s)
            add("handlers." + handler.name + ".extend=" + whole_seconds(queue.timeout / 3),
                "extend the timeout while " + handler.name + " works");
    }

    /// Proposes a pause before `nack`. An outage affects all consumers, so one repair changes them
    /// all.
    void add_pause(Duration pause, bool only_helps) {
        scenarios::Redesign repair{{}, "pause before nack for " + whole_seconds(pause)};
        repair.family = "pause";
        repair.only_retries_longer = only_helps;
        const WrittenSteps wait = one_step("pause " + whole_seconds(pause));
        repair.settings =
            rewrite_lists(design_, [&](const StepList& list) -> std::optional<WrittenSteps> {
                const Steps& steps = list.steps;
                if (steps.empty() || steps.back().verb != Verb::nack ||
                    std::ranges::count(steps, Verb::pause, &Step::verb) > 0)
                    return {};
                return slice(list.written, 0, steps.size() - 1) + wait + one_step("nack");
            });
        const auto has_no_branch = [](const Step& step) {
            return can_fail(step) && !step.errors.on_error;
        };
        for (const Handler& handler : design_.handlers) {
            const bool has_default = handler.errors.on_error && !handler.errors.on_error->point;
            // Skip handlers of dead-letter queues, where it would take two faults to reach the
            // pause.
            if (has_default && !design_.queues[handler.queue].is_dead_letter_queue &&
                std::ranges::any_of(handler.steps, has_no_branch))
                repair.settings.push_back(
                    steps_setting(handler, wait + one_step("nack"), "on_error"));
        }
        if (!repair.settings.empty()) all_.push_back(std::move(repair));
    }

    const Design& design_;
    std::vector<scenarios::Redesign>& all_;
};

}  // namespace

std::vector<scenarios::Redesign> durability_repairs(const Design& design) {
    std::vector<scenarios::Redesign> all;
    Design servers = design;
    servers.handlers.clear();
    OptionRepairs(servers, all).add_durability();
    return all;
}

std::vector<scenarios::Redesign> repairs_for(const Design& design, std::string_view promise) {
    std::vector<scenarios::Redesign> all;
    OptionRepairs options(design, all);
    options.add_keys();
    options.add_durability();
    for (scenarios::Redesign& each : state_repairs(design)) all.push_back(std::move(each));
    const Promise* const broken = find_named(design.promises, promise);
    const bool is_of_state = broken != nullptr && is_about_state(*broken);
    if (is_of_state)
        for (scenarios::Redesign& each : status_repairs(design, *broken))
            all.push_back(std::move(each));
    for (scenarios::Redesign& each : step_repairs(design)) all.push_back(std::move(each));
    options.add_parking();
    options.add_for_handlers(promise.ends_with("_in_order"));
    // For a promise about state, a pause helps only if the broker limits the attempts. Otherwise it
    // just moves the half-done change to another time.
    const bool limits_attempts =
        design.broker.kind == BrokerKind::rabbitmq || design.broker.kind == BrokerKind::rocketmq ||
        std::ranges::any_of(design.queues, [](const Queue& each) { return each.attempts > 0; });
    // Even with a limit, a longer outage still leaves the change half done. So for such a promise,
    // the pause is marked as only retrying longer, and not as a fix.
    if (!is_of_state || limits_attempts) options.add_pauses(is_of_state);
    options.add_for_calls();
    if (promise.ends_with("_between") || promise.ends_with("_recovers")) options.add_capacity();
    // A redrive can also fix a promise about state, because a dead-lettered message can leave its
    // change half done.
    if (promise == "dead_letters_are_deserved" || is_of_state) options.add_redrive();
    options.add_longer_retries();
    return all;
}

}  // namespace redeliver::pipeline

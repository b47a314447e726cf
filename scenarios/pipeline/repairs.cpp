// The repairs that change options, and the order of all repairs.

#include "scenarios/pipeline/repairs.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>

#include "scenarios/json/units.h"
#include "scenarios/pipeline/reading.h"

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
        using enum own::PromiseTerms::Wants;
        for (const Table& table : design_.tables)
            if (!table.is_unique &&
                promises(design_, table.name, {at_most_one, accepted_exactly_one}))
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
            if (handler.batch > 1 && !handler.gives_rest_back)
                add("handlers." + handler.name + ".rest_of_batch=give_back",
                    "give back the rest of the batch after a failure in " + handler.name);
            if (handler.trigger == Trigger::rows && handler.poll.lock.empty() &&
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
        for (const Duration pause : {5s, 30s, 120s, 600s}) add_pause(pause);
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

    /// Also in branches. Returns whether any step was wanted.
    static bool set_in(WrittenSteps& written, const Steps& steps, const Wanted& is_wanted,
                       const std::string& key, const json::Value& value) {
        bool has_changed = false;
        for (std::size_t at = 0; at < written.size(); ++at) {
            const Step& step = steps[at];
            for (json::Value& member : written[at].children)
                for (const auto& [name, branch] : {std::pair{"if_exists", &step.if_exists},
                                                   {"if_missing", &step.if_missing},
                                                   {"on_error", &step.errors.on_error},
                                                   {"on_no_answer", &step.errors.on_no_answer}})
                    if (member.key == name && *branch)
                        has_changed |= set_in(member.children, **branch, is_wanted, key, value);
            if (!is_wanted(step)) continue;
            set_option(written[at], key, value);
            has_changed = true;
        }
        return has_changed;
    }

    void add_option(const Wanted& is_wanted, const std::string& key, const json::Value& value,
                    std::string says) {
        scenarios::Redesign repair{{}, std::move(says)};
        for (const Handler& handler : design_.handlers)
            if (WrittenSteps steps = written_steps(design_, handler);
                set_in(steps, handler.steps, is_wanted, key, value))
                repair.settings.push_back(steps_setting(handler, steps));
        if (!repair.settings.empty()) all_.push_back(std::move(repair));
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
        // Requests and acknowledgements take a little time too.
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

    /// An outage meets all consumers, so they all get the pause.
    void add_pause(Duration pause) {
        scenarios::Redesign repair{
            {}, "pause before nack, so that an outage does not use up the attempts"};
        for (const Handler& handler : design_.handlers) {
            if (!handler.errors.on_error) continue;
            const Steps& steps = *handler.errors.on_error;
            if (steps.empty() || steps.back().verb != Verb::nack ||
                std::ranges::count(steps, Verb::pause, &Step::verb) > 0)
                continue;
            WrittenSteps written = written_steps(design_, handler, "on_error");
            if (written.empty()) written.push_back(json::text_value("nack"));
            written.insert(written.end() - 1, json::text_value("pause " + whole_seconds(pause)));
            repair.settings.push_back(steps_setting(handler, written, "on_error"));
        }
        if (!repair.settings.empty()) all_.push_back(std::move(repair));
    }

    const Design& design_;
    std::vector<scenarios::Redesign>& all_;
};

}  // namespace

bool promises(const Design& design, std::string_view effect,
              std::initializer_list<own::PromiseTerms::Wants> wants) {
    return std::ranges::any_of(design.promises, [&](const own::PromiseTerms& terms) {
        return terms.event == effect && std::ranges::count(wants, terms.wants) > 0;
    });
}

WrittenSteps written_steps(const Design& design, const Handler& handler, std::string_view key) {
    const json::Value* const written = design.written.find("handlers")->find(handler.name);
    const json::Value* const steps = written == nullptr ? nullptr : written->find(key);
    return steps == nullptr ? WrittenSteps{} : steps->children;
}

std::string steps_setting(const Handler& handler, const WrittenSteps& steps, std::string_view key) {
    return fmt::format("handlers.{}.{}={}", handler.name, key,
                       setting_text(json::list_value(steps)));
}

void set_option(json::Value& step, const std::string& key, json::Value value) {
    step = as_object(step);
    value.key = key;
    const auto found = std::ranges::find(step.children, key, &json::Value::key);
    (found == step.children.end() ? step.children.emplace_back() : *found) = std::move(value);
}

std::vector<scenarios::Redesign> repairs_for(const Design& design, std::string_view promise) {
    std::vector<scenarios::Redesign> all;
    OptionRepairs options(design, all);
    options.add_keys();
    options.add_durability();
    for (scenarios::Redesign& each : step_repairs(design)) all.push_back(std::move(each));
    options.add_for_handlers(promise.ends_with("_in_order"));
    options.add_for_calls();
    if (promise.ends_with("_between")) options.add_capacity();
    options.add_longer_retries();
    return all;
}

}  // namespace redeliver::pipeline

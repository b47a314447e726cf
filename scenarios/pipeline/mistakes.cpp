#include "scenarios/pipeline/mistakes.h"

#include <fmt/format.h>

#include <vector>

#include "scenarios/json/nearest.h"

namespace redeliver::pipeline {

namespace {

using Names = std::vector<std::string_view>;

/// Returns `mistake` followed by the word and the closest known word. Empty if the word is known.
std::string unless_known(const std::string& word, const Names& known, const std::string& mistake) {
    if (std::ranges::count(known, word) > 0) return {};
    const std::string_view nearest = scenarios::json::nearest(word, known);
    return fmt::format("{} '{}'{}", mistake, word,
                       nearest.empty() ? "" : fmt::format("; nearest is '{}'", nearest));
}

Names targets_of(const Design& design, Verb verb) {
    Names names;
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) {
            if (step.verb == verb) names.emplace_back(step.name);
        });
    return names;
}

std::string unknown_status(const Design& design, const std::string& table,
                           const std::string& status) {
    if (status.empty()) return {};
    Names statuses;
    if (find_named(design.tables, table)->is_keyed) statuses.emplace_back("new");
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) {
            if (is_write(step) && step.name == table && !step.status.empty())
                statuses.emplace_back(step.status);
        });
    return unless_known(status, statuses,
                        fmt::format("no step gives a row of {} the status", table));
}

bool names_its_dead_letter_queue(const Queue& queue) { return queue.dead != queue.name + "-dead"; }

}  // namespace

std::string why_never_triggered(const Design& design, const Handler& handler) {
    if (handler.trigger == Trigger::request) return {};
    if (handler.trigger == Trigger::rows) {
        const std::string no_rows = unless_known(
            handler.poll.table, targets_of(design, Verb::insert), "no step inserts into");
        return no_rows.empty() ? unknown_status(design, handler.poll.table, handler.poll.where)
                               : no_rows;
    }
    Names filled = targets_of(design, Verb::publish);
    for (const Queue& queue : design.queues)
        if (names_its_dead_letter_queue(queue)) filled.emplace_back(queue.dead);
    return unless_known(design.queues[handler.queue].name, filled,
                        "nothing publishes or dead-letters to");
}

std::string why_never_matched(const Design& design, const Step& step) {
    if (step.verb == Verb::unmark)
        return unless_known(step.name, targets_of(design, Verb::mark), "no step sets the mark");
    return is_statement(step) ? unknown_status(design, step.name, step.where) : "";
}

void warn_of_idle_dead_letter_queues(Design& design) {
    const Names published = targets_of(design, Verb::publish);
    for (const Queue& queue : design.queues)
        if (names_its_dead_letter_queue(queue) && attempt_limit(design, queue) == 0 &&
            std::ranges::count(published, queue.dead) == 0)
            design.warnings.push_back(fmt::format(
                R"(the queue {} has "dead" without "attempts", so no message ever moves to {})",
                queue.name, queue.dead));
}

void warn_of_hidden_races(Design& design) {
    if (design.broker.kind != BrokerKind::rocketmq) return;
    for (const Handler& handler : design.handlers) {
        if (handler.trigger != Trigger::queue || design.queues[handler.queue].is_ordered) continue;
        bool shares_rows = false;
        for_each_step(handler, [&](const Step& step) {
            shares_rows |= step.is_for_session || step.verb == Verb::join ||
                           (is_write(step) && design.tables[step.target].is_keyed);
        });
        bool keeps_sessions_together = false;
        for (const Handler& sender : design.handlers)
            for_each_step(sender, [&](const Step& step) {
                keeps_sessions_together |= step.verb == Verb::publish &&
                                           step.target == handler.queue && step.key != Key::message;
            });
        if (shares_rows && keeps_sessions_together)
            design.warnings.push_back(fmt::format(
                "races between the threads of {} were not tested: the simulated RocketMQ hands "
                "over the messages of a session one at a time, "
                "and a real concurrent listener does not; try --set broker.kind=rabbitmq",
                handler.name));
    }
}

}  // namespace redeliver::pipeline

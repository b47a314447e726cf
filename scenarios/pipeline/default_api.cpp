#include "scenarios/pipeline/default_api.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace redeliver::pipeline {

namespace {

/// Whether a message in this queue can get to every queue that is not for dead letters.
bool leads_to_all_queues(const Design& design, const Queue& start) {
    std::set<std::string_view> queues = {start.name};
    std::set<std::string_view> tables;
    for (std::size_t known = 0; known != queues.size() + tables.size();) {
        known = queues.size() + tables.size();
        for (const Queue& queue : design.queues)
            if (queues.contains(queue.name)) queues.insert(queue.dead);
        for (const Handler& handler : design.handlers)
            if (handler.trigger == Trigger::queue
                    ? queues.contains(design.queues[handler.queue].name)
                    : tables.contains(handler.poll.table))
                for_each_step(handler, [&](const Step& step) {
                    if (step.verb == Verb::publish) queues.insert(step.name);
                    if (step.verb == Verb::insert) tables.insert(step.name);
                });
    }
    return std::ranges::all_of(design.queues, [&](const Queue& queue) {
        return queue.is_dead_letter_queue || queues.contains(queue.name);
    });
}

}  // namespace

void add_default_api(Section& in, Design& design) {
    std::vector<std::string_view> all;
    std::vector<std::string_view> entries;
    for (const Queue& queue : design.queues) {
        if (queue.is_dead_letter_queue) continue;
        all.emplace_back(queue.name);
        if (leads_to_all_queues(design, queue)) entries.emplace_back(queue.name);
    }
    if (all.empty() || find_named(design.handlers, "api") != nullptr)
        in.reject("handlers",
                  "found no handler with \"on\": \"request\", so no message would come");
    if (entries.empty()) entries = std::move(all);
    const Queue& entry = *find_named(design.queues, entries.front());
    if (entries.size() > 1)
        design.warnings.push_back(fmt::format(
            R"(users publish to {} only because "queues" lists it before {}; to make the order )"
            R"(irrelevant, add a handler with "on": "request")",
            entry.name, fmt::join(entries.begin() + 1, entries.end(), ", ")));
    const Step publish = {.verb = Verb::publish,
                          .name = entry.name,
                          .target = static_cast<std::size_t>(&entry - design.queues.data())};
    design.handlers.push_back(
        {.name = "api", .concurrency = 100, .steps = {publish, {.verb = Verb::reply}}});
}

}  // namespace redeliver::pipeline

#include "scenarios/pipeline/children.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <string>

namespace redeliver::pipeline {

namespace {

std::string items_text(std::uint32_t children) {
    return children == 0 ? "whole messages" : fmt::format("{} children of each message", children);
}

class Tracer {
public:
    Tracer(Section& in, Design& design) : in_(in), design_(design) {}

    void run() {
        std::set<const Handler*> traced;
        for (bool has_more = true; has_more;) {
            has_more = false;
            for (Handler& handler : design_.handlers)
                if (is_reached(handler) && traced.insert(&handler).second) {
                    trace(handler);
                    has_more = true;
                }
        }
        for (const Handler& handler : design_.handlers)
            for_each_step(handler, [&](const Step& step) {
                if (step.verb == Verb::join && design_.tables[step.target].children == 0)
                    in_.reject(
                        "handlers",
                        fmt::format("found '{}' in {}, but no child inserts a row there; join the "
                                    "table that the \"children\" of a publish insert into",
                                    words_of(step), handler.name));
            });
    }

private:
    /// Points to the `children` field of the queue or table that the handler reads. Null for the
    /// request handler.
    const std::uint32_t* source_of(const Handler& handler) const {
        if (handler.trigger == Trigger::request) return nullptr;
        return handler.trigger == Trigger::queue
                   ? &design_.queues[handler.queue].children
                   : &find_named(design_.tables, handler.poll.table)->children;
    }

    bool is_reached(const Handler& handler) const {
        return handler.trigger == Trigger::request || senders_.contains(source_of(handler));
    }

    void trace(Handler& handler) {
        const std::uint32_t* const source = source_of(handler);
        const std::uint32_t children = source == nullptr ? 0 : *source;
        if (handler.trigger == Trigger::queue)
            if (Queue* const dead = find_named(design_.queues, design_.queues[handler.queue].dead))
                send(*dead, children, handler);
        trace(handler.steps, children, handler);
        for (auto* const branch :
             {&handler.errors.on_error, &handler.errors.on_no_answer, &handler.on_give_up})
            if (*branch) trace(**branch, children, handler);
    }

    void trace(Steps& steps, std::uint32_t children, const Handler& handler) {
        for (Step& step : steps) {
            step.is_for_child = children > 0;
            if (step.is_for_child && step.children > 0)
                in_.reject("handlers", fmt::format("found that '{}' in {} gives children to a "
                                                   "child; put a 'join' before it",
                                                   words_of(step), handler.name));
            const std::uint32_t sent = step.children > 0 ? step.children : children;
            if (step.verb == Verb::publish) send(design_.queues[step.target], sent, handler);
            if (step.verb == Verb::call) send(design_.services[step.target], sent, handler);
            if (is_write(step)) write(step, sent, handler);
            for (auto* const branch : {&step.if_exists, &step.if_missing, &step.errors.on_error,
                                       &step.errors.on_no_answer})
                if (*branch) trace(**branch, children, handler);
            if (step.verb == Verb::join) children = 0;
        }
    }

    void write(const Step& step, std::uint32_t children, const Handler& handler) {
        Table& table = design_.tables[step.target];
        // Each handler has its own rows in the inbox, so the inbox may mix children and whole
        // messages.
        if (table.name == inbox_table)
            table.children = std::max(table.children, children);
        else if (step.verb == Verb::insert || table.is_keyed)
            send(table, children, handler);
    }

    template <class Place>
    void send(Place& place, std::uint32_t children, const Handler& handler) {
        const auto [first, is_first] = senders_.try_emplace(&place.children, handler.name);
        if (!is_first && place.children != children)
            in_.reject("handlers", fmt::format("found that {} gets {} from {}, and {} from {}; "
                                               "use a second one",
                                               place.name, items_text(place.children),
                                               first->second, items_text(children), handler.name));
        place.children = children;
    }

    Section& in_;
    Design& design_;
    /// The first handler that sends to each queue, table or service. The key is the address of that
    /// target's `children` field.
    std::map<const std::uint32_t*, std::string> senders_;
};

}  // namespace

void trace_children(Section& in, Design& design) { Tracer(in, design).run(); }

}  // namespace redeliver::pipeline

#include "scenarios/pipeline/listing.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "scenarios/json/units.h"
#include "scenarios/pipeline/pinned_steps.h"
#include "scenarios/pipeline/reading.h"

namespace redeliver::pipeline {

namespace {

using LineKind = model::HandlerLine::Kind;

/// Formats a JSON value without punctuation: `200ms`, or `from 1s to 10s` for a distribution.
std::string plain_text(const json::Value& value) {
    std::string text = value.children.empty() ? value.text : "";
    for (const json::Value& member : value.children)
        text += fmt::format("{}{}{}", text.empty() ? "" : " ",
                            member.key.empty() ? "" : member.key + " ", plain_text(member));
    return text;
}

/// The step's options as text, such as `key: message`. Leaves out its verb, target and branches.
std::string options_of(const Step& step, const json::Value& written) {
    const std::string words = words_of(step);
    const std::string verb = words.substr(0, words.find(' '));
    std::vector<std::string> options;
    for (const json::Value& member : written.children) {
        if (member.kind == json::Value::Kind::list) continue;
        if (member.key != verb)
            options.push_back(member.key + ": " + plain_text(member));
        else if (step.name.empty() && member.kind != json::Value::Kind::boolean)
            options.insert(options.begin(), plain_text(member));
    }
    return fmt::to_string(fmt::join(options, ", "));
}

std::string trigger_text(const Design& design, const Handler& handler) {
    if (handler.trigger == Trigger::request) return "on request";
    if (handler.trigger == Trigger::queue) return "on " + design.queues[handler.queue].name;
    const Poll& poll = handler.poll;
    return fmt::format(
        "on {}{}{}", poll.where.empty() ? "" : poll.where + " ", poll.table,
        poll.older_than == Duration{} ? "" : " older than " + json::duration_text(poll.older_than));
}

/// Whether the step produces an effect that the promise requires.
bool is_needed(const Step& step, const Promise& promise, const Design& design) {
    using enum Promise::Kind;
    const bool is_relation = promise.kind == only_if || promise.kind == only_after;
    // A step that undoes the effect can also satisfy `only_if` and `never_with`.
    const bool undoes = step.verb == Verb::call
                            ? design.services[step.target].undoes == promise.effect.name
                            : step.undoes && step.name == promise.effect.name;
    if (undoes) return promise.kind == only_if || promise.kind == never_with;
    const Effect& effect = is_relation ? promise.other : promise.effect;
    if (step.name != effect.name || step.verb == Verb::remove) return false;
    if (promise.kind == at_most_once || promise.kind == never_with) return false;
    if (!is_write(step)) return step.verb == Verb::call;
    if (promise.kind == ends_as) return std::ranges::count(promise.statuses, step.status) > 0;
    if (!effect.status.empty()) return step.status == effect.status;
    return step.verb == Verb::insert || design.tables[step.target].is_keyed;
}

class ListingWriter {
public:
    ListingWriter(Design& design, Handler& handler) : design_(design), handler_(handler) {}

    void write() {
        const std::string path = "handlers." + handler_.name;
        handler_.line = add({.kind = LineKind::handler,
                             .path = path,
                             .words = handler_.name,
                             .options = trigger_text(design_, handler_)});
        const json::Value* const written = design_.written.find("handlers")->find(handler_.name);
        add_steps(handler_.steps, written == nullptr ? nullptr : written->find("steps"),
                  path + ".steps", 0);
        for_each_list(design_, handler_, [&](const std::string& key, Steps& steps) {
            if (&steps != &handler_.steps) add_branch(key, steps, *written, path, 0);
        });
    }

private:
    std::size_t add(model::HandlerLine line) {
        line.handler = handler_.name;
        design_.lines.push_back(std::move(line));
        return design_.lines.size() - 1;
    }

    void add_branch(const std::string& key, Steps& steps, const json::Value& owner,
                    const std::string& path, std::uint32_t depth) {
        add({.kind = LineKind::branch, .path = path + '.' + key, .words = key, .depth = depth});
        add_steps(steps, owner.find(key), path + '.' + key, depth + 1);
    }

    /// `list` is null for the default request handler, which is not in the story.
    void add_steps(Steps& steps, const json::Value* list, const std::string& list_path,
                   std::uint32_t depth) {
        for (std::size_t at = 0; at < steps.size(); ++at) {
            Step& step = steps[at];
            const json::Value written =
                list == nullptr ? json::object_value() : as_object(list->children[at]);
            const std::string path = fmt::format("{}.{}", list_path, at);
            step.line = add({.path = path,
                             .words = words_of(step),
                             .options = options_of(step, written),
                             .request = performed_operation(step, design_.broker.kind),
                             .depth = depth});
            for (const Promise& promise : design_.promises)
                if (is_needed(step, promise, design_))
                    design_.lines[*step.line].needed_by.push_back(promise.name);
            for_each_branch(design_, step, [&](const std::string& key, Steps& branch) {
                add_branch(key, branch, written, path, depth);
            });
        }
    }

    Design& design_;
    Handler& handler_;
};

}  // namespace

void add_listing(Design& design) {
    // List the request handler first, because messages start there.
    for (const bool serves : {true, false})
        for (Handler& handler : design.handlers)
            if ((handler.trigger == Trigger::request) == serves)
                ListingWriter(design, handler).write();
}

}  // namespace redeliver::pipeline

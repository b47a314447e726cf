#include "scenarios/pipeline/step_lists.h"

#include <fmt/format.h>

#include <utility>

namespace redeliver::pipeline {

namespace {

std::optional<WrittenSteps> rewritten(const Design& design, StepList list,
                                      const ListChange& change) {
    bool has_changed = false;
    std::vector<const Step*> earlier = list.earlier;
    for (std::size_t at = 0; at < list.steps.size(); ++at) {
        const Step& step = list.steps[at];
        for_each_branch(design, step, [&](const std::string& key, const Steps& branch) {
            WrittenSteps& written =
                std::ranges::find(list.written[at].children, key, &scenarios::json::Value::key)
                    ->children;
            // An error branch starts outside a transaction, because the failure rolled it back.
            const bool is_open = !key.starts_with("on_") && list.is_in_transaction(at);
            const std::string name =
                fmt::format("{} of '{}' in {}", key, words_of(step), list.name);
            if (auto inner = rewritten(
                    design, {list.handler, branch, written, name, earlier, is_open}, change)) {
                written = *std::move(inner);
                has_changed = true;
            }
        });
        earlier.push_back(&step);
    }
    if (auto changed = change(list)) return changed;
    return has_changed ? std::optional(list.written) : std::nullopt;
}

}  // namespace

bool StepList::is_in_transaction(std::size_t position) const {
    bool is_open = starts_in_transaction;
    for (std::size_t at = 0; at < std::min(position, steps.size()); ++at)
        if (const Verb verb = steps[at].verb;
            verb == Verb::begin || verb == Verb::commit || verb == Verb::rollback)
            is_open = verb == Verb::begin;
    return is_open;
}

std::vector<std::string> rewrite_lists(const Design& design, const Handler& handler,
                                       const ListChange& change) {
    std::vector<std::string> settings;
    for_each_list(design, handler, [&](const std::string& key, const Steps& steps) {
        StepList list{handler, steps, written_steps(design, handler, key), handler.name};
        if (list.is_main())
            list.starts_in_transaction = handler.poll.locks;
        else
            list.name = key + " of " + handler.name;
        if (const auto changed = rewritten(design, std::move(list), change))
            settings.push_back(steps_setting(handler, *changed, key));
    });
    return settings;
}

std::vector<std::string> rewrite_lists(const Design& design, const ListChange& change) {
    std::vector<std::string> settings;
    for (const Handler& handler : design.handlers)
        for (std::string& each : rewrite_lists(design, handler, change))
            settings.push_back(std::move(each));
    return settings;
}

std::string list_setting(const Design& design, const StepList& list, const WrittenSteps& changed) {
    const auto replace = [&](const StepList& each) {
        return &each.steps == &list.steps ? std::optional(changed) : std::nullopt;
    };
    return rewrite_lists(design, list.handler, replace).at(0);
}

std::vector<StepList> step_lists(const Design& design) {
    std::vector<StepList> all;
    for (const bool wants_main : {true, false})
        rewrite_lists(design, [&](const StepList& each) {
            if (each.is_main() == wants_main) all.push_back(each);
            return std::nullopt;
        });
    return all;
}

}  // namespace redeliver::pipeline

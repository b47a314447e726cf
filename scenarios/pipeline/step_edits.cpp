#include "scenarios/pipeline/step_edits.h"

#include <fmt/format.h>

#include <utility>

#include "scenarios/pipeline/reading.h"

namespace redeliver::pipeline {

bool promises(const Design& design, std::string_view effect,
              std::initializer_list<Promise::Kind> kinds) {
    return std::ranges::any_of(design.promises, [&](const Promise& promise) {
        return promise.effect.name == effect && std::ranges::count(kinds, promise.kind) > 0;
    });
}

std::string free_name(const Design& design, const std::string& wanted) {
    std::string name = wanted;
    for (int number = 2; find_named(design.tables, name) != nullptr ||
                         find_named(design.services, name) != nullptr ||
                         find_named(design.handlers, name) != nullptr;
         ++number)
        name = wanted + std::to_string(number);
    return name;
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

WrittenSteps operator+(WrittenSteps some, const WrittenSteps& more) {
    some.insert(some.end(), more.begin(), more.end());
    return some;
}

WrittenSteps one_step(std::string text) { return {json::text_value(std::move(text))}; }

WrittenSteps answer_of(const Handler& handler) {
    if (handler.trigger == Trigger::rows) return {};
    return one_step(handler.trigger == Trigger::queue ? "ack" : "reply");
}

WrittenSteps guarded(json::Value step, WrittenSteps if_exists) {
    set_option(step, "if_exists", json::list_value(std::move(if_exists)));
    return {std::move(step)};
}

WrittenSteps slice(const WrittenSteps& steps, std::size_t first, std::size_t last) {
    return {steps.begin() + static_cast<std::ptrdiff_t>(first),
            steps.begin() + static_cast<std::ptrdiff_t>(last)};
}

json::Value rolling_back(json::Value step) {
    for (json::Value& member : step.children)
        if ((member.key.starts_with("if_") || member.key == "else") &&
            (member.children.empty() || member.children.front().text != "rollback"))
            member.children = one_step("rollback") + member.children;
    return step;
}

}  // namespace redeliver::pipeline

#include "scenarios/pipeline/redesigns.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "scenarios/json/parse.h"
#include "scenarios/pipeline/reading.h"

namespace redeliver::pipeline {

namespace {

using Written = std::vector<json::Value>;

/// A step is moved past at most so many others.
constexpr std::size_t longest_move = 6;

/// `insert payments`
std::string words_of(const json::Value& written, const Step& step) {
    if (written.kind == json::Value::Kind::text) return written.text;
    return written.children.front().key + (step.name.empty() ? "" : " " + step.name);
}

class Redesigner {
public:
    Redesigner(const Design& design, const Handler& handler, const Written& steps,
               std::vector<scenarios::Redesign>& all)
        : design_(design), handler_(handler), steps_(steps), all_(all) {}

    void add_keys() {
        for (std::size_t at = 0; at < steps_.size(); ++at) {
            const Step& step = handler_.steps[at];
            if (step.verb != Verb::call || step.key == Key::message ||
                !design_.services[step.target].honours_keys)
                continue;
            Written changed = steps_;
            changed[at] = as_object(steps_[at]);
            std::erase_if(changed[at].children, [](const auto& each) { return each.key == "key"; });
            changed[at].children.push_back(json::text_value("message"));
            changed[at].children.back().key = "key";
            add(changed, "send the message's id to " + step.name + " as an idempotency key");
        }
    }

    void add_inbox() {
        const auto position = [&](Verb verb) {
            return std::ranges::find(handler_.steps, verb, &Step::verb) - handler_.steps.begin();
        };
        if (handler_.trigger == Trigger::rows ||
            std::ranges::count(handler_.steps, inbox_table, &Step::name) > 0)
            return;
        const bool consumes = handler_.trigger == Trigger::queue;
        const json::Value guard =
            json::parse(fmt::format(R"({{"insert": "{}", "if_exists": ["rollback", "{}"]}})",
                                    inbox_table, consumes ? "ack" : "reply"),
                        "a step");
        Written changed = steps_;
        if (std::cmp_less(position(Verb::begin), steps_.size())) {
            changed.insert(changed.begin() + position(Verb::begin) + 1, guard);
        } else {
            changed.insert(changed.begin() + position(consumes ? Verb::ack : Verb::reply),
                           json::text_value("commit"));
            changed.insert(changed.begin(), {json::text_value("begin"), guard});
        }
        add(changed, fmt::format("add a unique row in {} to the transaction", inbox_table));
    }

    /// Moves each step past so many others, in both directions.
    void add_moves(std::size_t distance) {
        for (std::size_t first = 0; first + distance < steps_.size(); ++first) {
            const std::size_t last = first + distance;
            const std::string one = words_of(steps_[first], handler_.steps[first]);
            const std::string other = words_of(steps_[last], handler_.steps[last]);
            for (const bool is_forward : {true, false}) {
                Written changed = steps_;
                const auto begin = changed.begin() + static_cast<std::ptrdiff_t>(first);
                const auto end = changed.begin() + static_cast<std::ptrdiff_t>(last) + 1;
                std::rotate(begin, is_forward ? begin + 1 : end - 1, end);
                add(changed, is_forward ? fmt::format("move '{}' after '{}'", one, other)
                                        : fmt::format("move '{}' before '{}'", other, one));
            }
        }
    }

private:
    void add(const Written& changed, const std::string& says) {
        std::string setting = fmt::format("handlers.{}.steps={}", handler_.name,
                                          setting_text(json::list_value(changed)));
        if (std::ranges::count(all_, setting, &scenarios::Redesign::setting) == 0)
            all_.push_back({std::move(setting), fmt::format("in {}, {}", handler_.name, says)});
    }

    const Design& design_;
    const Handler& handler_;
    const Written& steps_;
    std::vector<scenarios::Redesign>& all_;
};

}  // namespace

std::vector<scenarios::Redesign> redesigns_of(const Design& design) {
    std::vector<scenarios::Redesign> all;
    std::vector<Redesigner> handlers;
    // The default handler of requests is not written in the story.
    for (const Handler& handler : design.handlers)
        if (const json::Value* const written = design.written.find("handlers")->find(handler.name))
            handlers.emplace_back(design, handler, written->find("steps")->children, all);
    for (Redesigner& each : handlers) each.add_keys();
    for (Redesigner& each : handlers) each.add_inbox();
    for (std::size_t distance = 1; distance <= longest_move; ++distance)
        for (Redesigner& each : handlers) each.add_moves(distance);
    return all;
}

}  // namespace redeliver::pipeline

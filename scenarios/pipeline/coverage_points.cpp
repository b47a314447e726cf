#include "scenarios/pipeline/coverage_points.h"

#include <fmt/format.h>

#include <utility>

#include "scenarios/pipeline/mistakes.h"
#include "sim/words.h"

namespace redeliver::pipeline {

namespace {

/// Where a list of steps is in the design, and what has happened before it runs.
struct Place {
    std::string path;
    std::string name;  ///< The list's name in messages: `pay`, or `on_error of 'call card' in pay`.
    int failures = 0;
    bool is_settled = false;
};

class PointWriter {
public:
    PointWriter(Design& design, Handler& handler) : design_(design), handler_(handler) {}

    void write() {
        const std::string path = "handlers." + handler_.name;
        for_each_list(design_, handler_, [&](const std::string& key, Steps& steps) {
            if (&steps != &handler_.steps)
                return add_branch(steps,
                                  {path + '.' + key, key + " of " + handler_.name, 1,
                                   is_settled_before_any_failure()},
                                  handler_.steps.point);
            steps.point = add({.path = path,
                               .missed = fmt::format("the handler {} never ran", handler_.name),
                               .mistake = why_never_triggered(design_, handler_)});
            add_steps(steps, {path + ".steps", handler_.name});
            if (handler_.fails_whole_batch)
                handler_.whole_batch_point =
                    add({.path = path + ".rest_of_batch",
                         .missed = fmt::format(
                             "no batch of {} failed after its first message; let several messages "
                             "arrive at once, with --set workload.span=0s",
                             handler_.name),
                         .follows = steps.point});
        });
    }

private:
    static bool settles(const Step& step) {
        return step.verb == Verb::ack || step.verb == Verb::nack;
    }

    bool is_settled_before_any_failure() const {
        return std::ranges::find_if(handler_.steps, settles) <
               std::ranges::find_if(handler_.steps, can_fail);
    }

    std::size_t add(scenarios::CoveragePoint point) {
        design_.coverage_points.push_back(std::move(point));
        return design_.coverage_points.size() - 1;
    }

    void add_branch(Steps& steps, const Place& place, PointIndex follows) {
        steps.point = add({.path = place.path,
                           .missed = place.name + " never ran",
                           .follows = follows,
                           .needs_two_faults = place.failures > 1});
        if (handler_.trigger == Trigger::queue && !place.is_settled &&
            std::ranges::none_of(steps, settles))
            design_.warnings.push_back(
                place.name + " ends without 'ack' or 'nack', so it leaves the message unsettled");
        add_steps(steps, place);
    }

    void add_steps(Steps& steps, Place place) {
        PointIndex last = steps.point;
        for (std::size_t at = 0; at < steps.size(); ++at) {
            Step& step = steps[at];
            const std::string path = fmt::format("{}.{}", place.path, at);
            const bool is_unique = std::ranges::count(steps, words_of(step), words_of) == 1;
            const std::string name =
                fmt::format("'{}'{} in {}", words_of(step),
                            is_unique ? "" : fmt::format(" (step {})", at + 1), place.name);
            last = step.point = add({.path = path, .missed = name + " never ran", .follows = last});
            // If the step looks for a status or a mark (a Redis key) that nothing sets, add a
            // coverage point that no trial can reach. The coverage report then explains why.
            if (std::string mistake = why_never_matched(design_, step); !mistake.empty())
                add({path + ".match", name + " never found a match", last, std::move(mistake)});
            place.is_settled |= settles(step);
            for_each_branch(design_, step, [&](const std::string& key, Steps& branch) {
                // `if_exists` counts as a failure too, because a duplicate usually needs a fault.
                const bool is_failure = key.starts_with("on_") || key == "if_exists";
                add_branch(branch,
                           {fmt::format("{}.{}", path, key), fmt::format("{} of {}", key, name),
                            place.failures + (is_failure ? 1 : 0), place.is_settled},
                           last);
            });
        }
    }

    Design& design_;
    Handler& handler_;
};

}  // namespace

void add_coverage_points(Design& design) {
    for (Handler& handler : design.handlers) PointWriter(design, handler).write();
    for (Operation& operation : design.operations) {
        operation.point = design.coverage_points.size();
        design.coverage_points.push_back(
            {.path = fmt::format("operations.{}", operation.index),
             .missed = fmt::format("no message met the operation at {}; move the operation, or "
                                   "let the workload last longer",
                                   sim::length(operation.at))});
    }
}

}  // namespace redeliver::pipeline

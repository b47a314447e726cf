#include "explore/course/lesson_trials.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "explore/search/exploration.h"
#include "explore/trial/trial.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/parse.h"
#include "sim/fault_table.h"

namespace redeliver::explore {
namespace {

using properties::Holds;
using scenarios::Scenario;
using scenarios::TrialResult;

/// A lesson's trials are shown step by step, and each goes into the page.
constexpr std::uint64_t most_lesson_messages = 20;
/// So many crash points fit side by side on a projector.
constexpr std::size_t most_crashes_in_a_row = 10;

class LessonRun {
public:
    LessonRun(const Lesson& lesson, const FindStory& find_story, std::uint32_t jobs)
        : lesson_(lesson), find_story_(find_story), jobs_(jobs) {}

    LessonTrials run() && {
        std::vector<std::size_t> options(lesson_.switches.size());
        do {
            add_form(options);
        } while (advance(options));
        check_wrong_form();
        if (const auto& slider = lesson_.slider)
            for (const std::string& value : slider->values)
                result_.slider.push_back(
                    add_story(story(lesson_.story, {slider->setting + "=" + value})));
        prove();
        return std::move(result_);
    }

private:
    /// Counts through the combinations. Returns false after the last one.
    bool advance(std::vector<std::size_t>& options) const {
        for (std::size_t i = options.size(); i-- > 0;) {
            if (++options[i] < lesson_.switches[i].options.size()) return true;
            options[i] = 0;
        }
        return false;
    }

    Scenario story(const std::string& name, const Lesson::Settings& more) const {
        Scenario scenario = find_story_(name);
        try {
            scenarios::apply_settings(scenario, lesson_.settings);
            scenarios::apply_settings(scenario, more);
        } catch (const scenarios::BadInput& error) {
            throw scenarios::BadInput({lesson_.file}, error.what());
        }
        if (const auto count = message_count(scenario.workload); count > most_lesson_messages)
            throw scenarios::BadInput(
                {lesson_.file}, fmt::format("found {} messages in '{}', allowed are at most {}",
                                            count, name, most_lesson_messages));
        return scenario;
    }

    template <typename Items>
    const auto& named(const Items& items, const std::string& name, std::string_view what) const {
        std::vector<std::string_view> names;
        for (const auto& item : items) {
            if (item.name == name) return item;
            names.emplace_back(item.name);
        }
        throw scenarios::BadInput(
            {lesson_.file},
            fmt::format("found the {} '{}'{}", what, name, scenarios::json::advice(name, names)));
    }

    std::string sentence_of(const Scenario& scenario, const std::string& promise) const {
        return std::string(named(system_of(scenario).promises(), promise, "promise").promise);
    }

    /// Many crash points and switches lead to a trial that is there already.
    std::size_t add(const Scenario& scenario, scenarios::Plan plan) {
        last_ = runner_.run(scenario, plan, lesson_seed, scenarios::Level::everything);
        if (!is_conclusive(last_)) contradict("one of its trials hits a limit before it ends");
        const auto [known, is_new] = known_.emplace(
            std::pair(last_.fingerprint, print(system_settings(scenario))), result_.trials.size());
        if (!is_new) return known->second;
        const std::size_t fired = plan.faults.size() - last_.inert_faults.size();
        LessonTrial trial{scenario, std::move(plan), last_.outcomes,
                          {},       fired,           fate_of(last_.outcomes)};
        for (const std::string& promise : lesson_.promises) {
            const properties::Verdict& verdict = named(last_.verdicts, promise, "promise").verdict;
            if (verdict.holds != Holds::violated) continue;
            if (promise == lesson_.breaks && lesson_.is_break_a_duplicate) trial.fate = Fate::twice;
            const bool has_subject = verdict.subject != sim::Subject::none;
            trial.violations.push_back(
                {promise, sentence_of(scenario, promise),
                 has_subject ? std::string(last_.recording->text(verdict.subject)) : "",
                 verdict.evidence, verdict.step});
        }
        result_.trials.push_back(std::move(trial));
        return known->second;
    }

    std::size_t add_story(const Scenario& scenario) {
        return add(scenario, plan_of(runner_, scenario, lesson_seed));
    }

    void add_form(const std::vector<std::size_t>& options) {
        Lesson::Settings settings;
        for (std::size_t i = 0; i < options.size(); ++i) {
            const Lesson::Settings& more = lesson_.switches[i].options[options[i]].settings;
            settings.insert(settings.end(), more.begin(), more.end());
        }
        const Scenario scenario = story(lesson_.story, settings);
        LessonTrials::Form form{.options = options, .trial = add_story(scenario)};
        if (lesson_.crash) {
            const scenarios::BaseTrial base(scenario, lesson_seed);
            Scenario baseline = scenario;
            baseline.faults.pinned.clear();
            baseline.faults.random.clear();
            form.baseline = add(baseline, {base.messages(), {}});
            for (CrashPoint& point : crash_points(base, *lesson_.crash).points) {
                const std::size_t trial = add(base.scenario(), {base.messages(), {point.after}});
                if (last_.inert_faults.empty()) form.crashes.push_back({std::move(point), trial});
            }
            if (form.crashes.size() > most_crashes_in_a_row) drop_repeats(form.crashes);
            if (form.crashes.empty() && result_.forms.empty())
                contradict(fmt::format("no node whose name starts with '{}' has a step to crash at",
                                       *lesson_.crash));
        }
        result_.forms.push_back(std::move(form));
    }

    /// A message that is retried passes the same steps again. Such a step stays only if a crash
    /// there ends in a different way.
    void drop_repeats(std::vector<LessonTrials::Crash>& crashes) const {
        std::set<std::tuple<std::string, Fate, std::vector<std::string>>> seen;
        std::erase_if(crashes, [&](const LessonTrials::Crash& crash) {
            const LessonTrial& trial = result_.trials[crash.trial];
            std::vector<std::string> violated;
            violated.reserve(trial.violations.size());
            for (const auto& violation : trial.violations) violated.push_back(violation.promise);
            return !seen.emplace(crash.point.operation, trial.fate, std::move(violated)).second;
        });
    }

    void check_wrong_form() {
        const auto& violations = result_.trials[result_.forms.front().trial].violations;
        if (!lesson_.breaks && !violations.empty())
            contradict(fmt::format("the watched trial violates {}, and 'breaks' does not say so",
                                   violations.front().promise));
        if (lesson_.breaks &&
            std::ranges::count(violations, *lesson_.breaks, &LessonTrial::Violation::promise) == 0)
            contradict(fmt::format("the watched trial does not violate {}", *lesson_.breaks));
    }

    void prove() {
        const Lesson::Prove& prove = lesson_.prove;
        const Scenario repaired = story(prove.story, prove.settings);
        result_.proof.trial = add_story(repaired);
        if (!last_.inert_faults.empty())
            contradict("a fault never fires in the right form, so it misses the dangerous moment");
        for (const std::string& path : prove.reaches)
            if (named(last_.reached, path, "rare path").count == 0)
                contradict(fmt::format("the right form does not reach {}", path));

        const auto strategy =
            scenarios::enumerate(repaired, {.seed = lesson_seed, .variants = prove.only});
        const scenarios::Exploration all = scenarios::explore(repaired, *strategy, {.jobs = jobs_});
        result_.proof.faults = all.scope.singles_tried;
        if (all.inconclusive > 0)
            contradict(fmt::format("{} single faults end inconclusively", all.inconclusive));
        for (const std::string& promise : prove.holds) {
            const Holds holds = named(last_.verdicts, promise, "promise").verdict.holds;
            if (holds != Holds::holds)
                contradict(fmt::format("in the right form, {} is {}", promise, text(holds)));
            if (const std::uint64_t times = named(all.promises, promise, "promise").violated)
                contradict(fmt::format("in the right form, {} of {} single faults violate {}",
                                       times, all.tried, promise));
            result_.proof.promises.emplace_back(promise, sentence_of(repaired, promise));
        }
    }

    void contradict(std::string what) {
        if (std::ranges::count(result_.contradictions, what) == 0)
            result_.contradictions.push_back(std::move(what));
    }

    const Lesson& lesson_;
    const FindStory& find_story_;
    std::uint32_t jobs_;
    scenarios::TrialRunner runner_;
    TrialResult last_;
    /// By fingerprint and system. The gauge and the code beside the picture show settings, even
    /// those that change no step.
    std::map<std::pair<std::uint64_t, std::string>, std::size_t> known_;
    LessonTrials result_;
};

}  // namespace

scenarios::json::Value system_settings(const Scenario& scenario) {
    const auto story = scenarios::json::parse(write_scenario(scenario), scenario.name);
    const scenarios::json::Value* const system = story.find("system");
    return system == nullptr ? scenarios::json::object_value() : *system;
}

LessonTrials run_lesson(const Lesson& lesson, const FindStory& find_story, std::uint32_t jobs) try {
    return LessonRun(lesson, find_story, jobs).run();
} catch (const sim::PlanError& error) {
    throw scenarios::BadInput({lesson.file},
                              fmt::format("fault {}: {}", error.fault() + 1, error.what()));
}

}  // namespace redeliver::explore

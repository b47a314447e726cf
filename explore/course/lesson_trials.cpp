#include "explore/course/lesson_trials.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "explore/course/named_item.h"
#include "explore/search/exploration.h"
#include "explore/trial/trial.h"
#include "scenarios/format/setting_list.h"
#include "sim/fault_table.h"

namespace redeliver::explore {
namespace {

using properties::Holds;
using scenarios::Scenario;

/// The limit on messages in a lesson's story. It is low because the page holds every trial, and
/// shows it step by step.
constexpr std::uint64_t most_lesson_messages = 20;
/// The number of crash points that fit side by side on a projector.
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
        if (lesson_.goal)
            check_goal(*lesson_.goal);
        else
            prove();
        return std::move(result_);
    }

    LessonTrial watched() { return result_.trials[add_story(story(lesson_.story, {}))]; }

private:
    /// Advances `options` to the next combination of the lesson's switches. Returns false after the
    /// last one.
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

    std::size_t add(const Scenario& scenario, scenarios::Plan plan) {
        last_ = runner_.run(scenario, plan, lesson_seed, Level::everything);
        if (!is_conclusive(last_)) contradict("one of its trials hits a limit before it ends");
        return result_.trials.add(lesson_trial(lesson_, scenario, std::move(plan), last_),
                                  last_.fingerprint);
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
            const BaseTrial base(scenario, lesson_seed);
            Scenario baseline = scenario;
            baseline.faults.pinned.clear();
            baseline.faults.random.clear();
            form.baseline = add(baseline, {base.messages(), {}});
            for (CrashPoint& point : crash_points(base, *lesson_.crash).points) {
                Scenario crashed = baseline;
                keep_fault_window_open(crashed, point.end);
                const std::size_t trial = add(crashed, {base.messages(), {point.after}});
                if (last_.inert_faults.empty()) form.crashes.push_back({std::move(point), trial});
            }
            if (form.crashes.size() > most_crashes_in_a_row) drop_repeats(form.crashes);
            if (form.crashes.empty() && result_.forms.empty())
                contradict(fmt::format("no node whose name starts with '{}' has a step to crash at",
                                       *lesson_.crash));
        }
        if (lesson_.goal && lesson_.goal->survives)
            form.proof = try_every_crash(scenario, *lesson_.goal->survives);
        result_.forms.push_back(std::move(form));
    }

    /// Crashes the nodes whose names start with `nodes` before, during and after each step.
    LessonTrials::CrashProof try_every_crash(const Scenario& scenario, const std::string& nodes) {
        const BaseTrial base(scenario, lesson_seed);
        LessonTrials::CrashProof proof;
        for (const sim::Fault& crash : every_crash(base, nodes)) {
            const scenarios::Plan plan{base.messages(), {crash}};
            const TrialResult result =
                runner_.run(base.scenario(), plan, lesson_seed, Level::everything);
            if (!result.inert_faults.empty()) continue;
            if (!is_conclusive(result)) contradict("a crash makes its trial hit a limit");
            ++proof.tried;
            if (lesson_trial(lesson_, base.scenario(), plan, result).violations.empty()) continue;
            if (++proof.failed == 1) proof.counterexample = add(base.scenario(), plan);
        }
        if (proof.tried == 0)
            contradict(
                fmt::format("no node whose name starts with '{}' has a step to crash at", nodes));
        return proof;
    }

    /// A challenge must be neither won from the start nor impossible. Whether a kill can break a
    /// promise is known only when the page's kills are recorded.
    void check_goal(const Lesson::Goal& goal) {
        const auto is_won = [&](const LessonTrials::Form& form) {
            return form.proof ? form.proof->failed == 0
                              : result_.trials[form.trial].violates(goal.breaks.value());
        };
        if (goal.breaks && std::ranges::any_of(result_.forms, is_won))
            contradict(fmt::format("{} breaks without the student's crash", *goal.breaks));
        if (goal.survives && is_won(result_.forms.front()))
            contradict("its first design already survives every crash");
        if (goal.survives && std::ranges::none_of(result_.forms, is_won))
            contradict("none of its designs survives every crash");
    }

    /// Removes the crash points that repeat an earlier one's operation and outcome, as happens when
    /// a message is retried.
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
        const LessonTrial& watched = result_.trials[result_.forms.front().trial];
        const auto& violations = watched.violations;
        if (!lesson_.breaks && !violations.empty())
            contradict(fmt::format("the watched trial violates {}, and 'breaks' does not say so",
                                   violations.front().promise));
        if (lesson_.breaks && !watched.violates(*lesson_.breaks))
            contradict(fmt::format("the watched trial does not violate {}", *lesson_.breaks));
    }

    void prove() {
        const Lesson::Prove& prove = lesson_.prove;
        const Scenario repaired = story(prove.story, prove.settings);
        result_.proof.trial = add_story(repaired);
        if (!last_.inert_faults.empty())
            contradict("a fault never fires in the right form, so it misses the dangerous moment");
        for (const std::string& path : prove.reaches)
            if (named_item(lesson_, last_.reached, path, "rare path").count == 0)
                contradict(fmt::format("the right form does not reach {}", path));

        const auto strategy = enumerate(repaired, {.seed = lesson_seed, .variants = prove.only});
        const Exploration all = explore(repaired, *strategy, {.jobs = jobs_});
        result_.proof.faults = all.scope.singles_tried;
        if (all.inconclusive > 0)
            contradict(fmt::format("{} single faults end inconclusively", all.inconclusive));
        for (const std::string& promise : prove.holds) {
            const Holds holds = named_item(lesson_, last_.verdicts, promise).verdict.holds;
            if (holds != Holds::holds)
                contradict(fmt::format("in the right form, {} is {}", promise, text(holds)));
            if (const std::uint64_t times = named_item(lesson_, all.promises, promise).violated)
                contradict(fmt::format("in the right form, {} of {} single faults violate {}",
                                       times, all.tried, promise));
            result_.proof.promises.emplace_back(
                promise, named_item(lesson_, system_of(repaired).promises(), promise).promise);
        }
    }

    void contradict(std::string what) {
        if (std::ranges::count(result_.contradictions, what) == 0)
            result_.contradictions.push_back(std::move(what));
    }

    const Lesson& lesson_;
    const FindStory& find_story_;
    std::uint32_t jobs_;
    TrialRunner runner_;
    TrialResult last_;
    LessonTrials result_;
};

[[noreturn]] void refuse_fault(const Lesson& lesson, const sim::PlanError& error) {
    throw scenarios::BadInput({lesson.file},
                              fmt::format("fault {}: {}", error.fault() + 1, error.what()));
}

}  // namespace

LessonTrials run_lesson(const Lesson& lesson, const FindStory& find_story, std::uint32_t jobs) try {
    return LessonRun(lesson, find_story, jobs).run();
} catch (const sim::PlanError& error) {
    refuse_fault(lesson, error);
}

LessonTrial watched_trial(const Lesson& lesson, const FindStory& find_story) try {
    return LessonRun(lesson, find_story, 1).watched();
} catch (const sim::PlanError& error) {
    refuse_fault(lesson, error);
}

}  // namespace redeliver::explore

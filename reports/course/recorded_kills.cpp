#include "reports/course/recorded_kills.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "explore/course/kills.h"
#include "reports/text/markup.h"

namespace redeliver::reports {
namespace {

using explore::LessonTrial;
using explore::LessonTrials;

/// Hundreds of trials differ in little more than their step numbers and times. So each JSON value
/// is stored once, and the trials hold its index.
class SharedValues {
public:
    std::size_t index_of(std::string_view json) {
        const auto [known, is_new] = indexes_.emplace(json, indexes_.size());
        if (is_new) {
            list_.add(Json::document(json));
            bytes_ += script_text(known->first).size() + 1;
        }
        return known->second;
    }

    const Json& list() const { return list_; }
    std::size_t bytes() const { return bytes_; }

private:
    std::map<std::string, std::size_t, std::less<>> indexes_;
    Json list_ = Json::list();
    std::size_t bytes_ = 0;
};

/// The step's number, without counting the step at which all faults end. A late crash postpones
/// that step, so only these positions are the same in a trial and in its kills.
sim::StepNumber position_of(const Trace& trace, sim::StepNumber step) {
    const auto healed = std::ranges::find(trace.steps, "Healed", &TraceStep::kind);
    return healed != trace.steps.end() && healed->number <= step ? step - 1 : step;
}

class KillRecorder {
public:
    KillRecorder(const explore::Lesson& lesson, TrialPictures& pictures, std::size_t most_bytes)
        : lesson_(lesson), pictures_(pictures), most_bytes_(most_bytes) {}

    /// Records the trials in which a student pauses `paused` and kills a process. Stops and returns
    /// false once all recorded trials together exceed `most_bytes_`.
    bool add_kills_of(std::size_t index, const LessonTrial& paused, const Trace& trace) {
        if (!recorded_.insert(index).second) return true;
        std::vector<sim::StepNumber> pauses = {sim::no_step};
        for (const TraceStep& step : trace.steps) pauses.push_back(step.number);
        Json choices = Json::list();
        const auto add = [&](const explore::Kill& kill) {
            const std::size_t known = trials_.size();
            const std::size_t trial = trials_.add(kill.trial, kill.result.fingerprint);
            if (trial == known) packed_.add(pack(kill));
            choices.add(Json{{"node", kill.node},
                             {"last", position_of(trace, kill.last_shared)},
                             {"fault", position_of(trace, kill.last_fault)},
                             {"trial", trial}});
            return bytes() + choices.text().size() <= most_bytes_;
        };
        if (!visit_kills(lesson_, paused, pauses, add)) return false;
        choices_.add(std::to_string(index), choices);
        return true;
    }

    RecordedKills result() const {
        return {{{"shared", shared_.list()}, {"trials", packed_}, {"choices", choices_}},
                trials_.size(),
                broken_};
    }

private:
    std::size_t bytes() const {
        return shared_.bytes() + packed_.text().size() + choices_.text().size();
    }

    Json pack(const explore::Kill& kill) {
        const LessonTrial& trial = kill.trial;
        for (const auto& violation : trial.violations) broken_.insert(violation.promise);
        Trace trace = pictures_.trace_of(trial, kill.result);
        const auto share = [&](const Json& value) { return shared_.index_of(value.text()); };
        Json packed = {
            {"outcome", share(outcome_json(trial, trace))},
            {"code", share(pictures_.code_of(trial, trace))},
            {"faults", share(document_json(explore::story_member(trial.scenario, "faults")))}};
        // The page's animation does not read these fields. Clear them, so that more trials have the
        // same trace header, which is then stored once.
        trace.runs.clear();
        trace.totals.clear();
        trace.end_us = 0;
        Trace faults;
        faults.faults = std::exchange(trace.faults, {});
        packed.add("fired", shared_.index_of(write_trace(faults)));

        std::vector<std::int64_t> numbers;
        for (TraceStep& step : trace.steps) {
            numbers.push_back(std::exchange(step.number, sim::no_step));
            numbers.push_back(std::exchange(step.at_us, 0));
            numbers.push_back(std::exchange(step.cause, sim::no_step));
            step.previous = sim::no_step;
        }
        std::vector<std::size_t> lines;
        const std::string text = write_trace(trace);
        for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
            end = text.find('\n', begin);
            lines.push_back(shared_.index_of(std::string_view(text).substr(begin, end - begin)));
        }
        packed.add("lines", lines);
        packed.add("numbers", numbers);
        return packed;
    }

    const explore::Lesson& lesson_;
    TrialPictures& pictures_;
    std::size_t most_bytes_;
    /// The indexes of the lesson's trials that have kills. Several settings can share a trial.
    std::set<std::size_t> recorded_;
    explore::TrialList trials_;
    std::set<std::string> broken_;
    SharedValues shared_;
    Json packed_ = Json::list();
    Json choices_ = Json::object();
};

}  // namespace

RecordedKills record_kills(const explore::Lesson& lesson, const LessonTrials& trials,
                           const std::vector<Trace>& traces, TrialPictures& pictures,
                           std::size_t most_bytes) {
    KillRecorder recorder(lesson, pictures, most_bytes);
    const auto fits = [&](std::optional<std::size_t> trial) {
        return !trial || recorder.add_kills_of(*trial, trials.trials[*trial], traces[*trial]);
    };
    const auto form_fits = [&](const LessonTrials::Form& form) {
        return fits(form.trial) && fits(form.baseline);
    };
    RecordedKills none = recorder.result();
    if (!form_fits(trials.forms.front())) return none;
    RecordedKills first = recorder.result();
    if (!std::ranges::all_of(trials.forms, form_fits) || !std::ranges::all_of(trials.slider, fits))
        return first;
    return recorder.result();
}

}  // namespace redeliver::reports

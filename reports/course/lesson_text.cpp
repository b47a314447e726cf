#include "reports/course/lesson_text.h"

#include <algorithm>

#include <fmt/format.h>

#include "reports/course/trial_picture.h"
#include "reports/text/columns.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "reports/trial/outcomes.h"
#include "scenarios/json/printable.h"

namespace redeliver::reports {
namespace {

using explore::Fate;
using explore::LessonTrial;
using explore::LessonTrials;
using Wording = explore::Lesson::Wording;

Tone fate_tone(Fate fate) { return fate == Fate::once ? Tone::good : Tone::bad; }

std::string with_value(std::string pattern, std::string_view placeholder,
                       const std::string& value) {
    for (auto at = pattern.find(placeholder); at != std::string::npos;
         at = pattern.find(placeholder, at + value.size()))
        pattern.replace(at, placeholder.size(), value);
    return pattern;
}

class LessonText {
public:
    LessonText(const explore::CourseWords& words, const explore::Lesson& lesson,
               const LessonTrials& trials, const Look& look)
        : words_(words), lesson_(lesson), trials_(trials), look_(look) {}

    std::string predict(const MarkedCode& code) const {
        const explore::Lesson::Predict& predict = lesson_.predict;
        std::string text = heading(1, "predict") + prose(predict.setup);
        text += listing(code) + "\n" + prose(predict.question);
        for (std::size_t i = 0; i < predict.answers.size(); ++i) {
            const std::string label = fmt::format("  {}.", i + 1);
            text += paragraph(label, label, label.size() + 1, predict.answers[i], look_);
        }
        return text;
    }

    std::string watch() const {
        const Trace trace = trace_of(trials_.trials[trials_.forms.front().trial]);
        const auto count = [&](std::string TraceStep::*member, const char* value) {
            return std::ranges::count(trace.steps, value, member);
        };
        std::string text = heading(2, "watch") + prose(lesson_.watch_text) + timeline(trace);
        text += prose(fmt::format("{}: {}, {}: {}, {}: {}", words_.word("deliveries"),
                                  count(&TraceStep::meaning, "delivered"),
                                  words_.word("executions"), count(&TraceStep::kind, "WorkStarted"),
                                  words_.word("effects"), count(&TraceStep::meaning, "effect")));
        const std::string harm = harm_of(trials_.trials[trials_.forms.front().trial]);
        if (!harm.empty()) text += prose(harm);
        const explore::Lesson::Predict& predict = lesson_.predict;
        return text + prose(fmt::format("{}. {} {}", predict.correct,
                                        predict.answers[predict.correct - 1], predict.explanation));
    }

    std::string break_it() const {
        // Vary one switch at a time, because all combinations would not fit on the screen.
        Columns table({{}, {}, {}, {.wraps = true}});
        for (std::size_t i = 0; i < lesson_.switches.size(); ++i)
            for (const LessonTrials::Form& form : trials_.forms) {
                const auto changed = std::ranges::count_if(form.options, std::identity());
                if (changed != (form.options[i] > 0 ? 1 : 0)) continue;
                const explore::Lesson::Switch& each = lesson_.switches[i];
                add_row(table, form.options[i] == 0 ? each.label : "",
                        each.options[form.options[i]].label, form.trial);
            }
        const std::string text = heading(3, "break") + table.render(look_);
        if (const auto& slider = lesson_.slider) {
            Columns values({{}, {.align = Align::right}, {.align = Align::right}});
            values.add({{slider->label, Tone::faint},
                        {words_.word("terminal.redone"), Tone::faint},
                        {words_.word("terminal.wait"), Tone::faint}});
            for (std::size_t i = 0; i < trials_.slider.size(); ++i) {
                const properties::Outcomes& outcomes = trials_.trials[trials_.slider[i]].outcomes;
                values.add({{slider->values[i]},
                            {std::to_string(outcomes.worked_twice)},
                            {wait_text(outcomes.waits.percentile(100))}});
            }
            return text + "\n" + values.render(look_);
        }
        Columns crashes({{}, {}, {}, {.wraps = true}});
        constexpr std::size_t most_crashes = 13;
        const auto& all = trials_.forms.front().crashes;
        for (std::size_t i = 0; i < std::min(all.size(), most_crashes); ++i) {
            const explore::CrashPoint& point = all[i].point;
            const std::string key = "operation." + point.operation;
            add_row(crashes, point.actor,
                    words_.word(point.is_work ? "terminal.during" : "terminal.after") + " " +
                        (words_.words.contains(key) ? words_.word(key) : point.operation),
                    all[i].trial);
        }
        if (all.size() > most_crashes) crashes.add_line(std::string(ellipsis(look_.charset)));
        return all.empty() ? text : text + "\n" + crashes.render(look_);
    }

    std::string prove(const std::string& command) const {
        std::string text = heading(4, "prove") + prose(lesson_.prove.text) + "\n";
        text += prose(words_.word("terminal.faults") + " " + grouped(trials_.proof.faults));
        const std::string_view mark = tick(true, look_.charset);
        for (const auto& [name, sentence] : trials_.proof.promises)
            text += paragraph(painted(Tone::good, mark, look_), mark, 4, label_of(name, sentence),
                              look_);
        // The command is not wrapped, so that it can be copied.
        return text + scenarios::printable(command) + "\n\n" + prose(lesson_.takeaway);
    }

private:
    std::string heading(int part, const std::string& key) const {
        const std::string line =
            fmt::format("{} ({}/4): {}", lesson_.title, part, words_.word(key));
        return painted(Tone::strong, scenarios::printable(line), look_) + "\n";
    }

    std::string prose(const std::string& text) const { return paragraph("", "", 0, text, look_); }

    static Trace trace_of(const LessonTrial& trial) {
        explore::TrialRunner runner;
        return pictured_trace(runner, trial);
    }

    /// A long listing would not fit on the screen, so each of its handlers becomes a paragraph.
    std::string listing(const MarkedCode& code) const {
        constexpr std::size_t most_lines = 13;
        const bool is_long = code.lines.size() > most_lines;
        std::vector<std::string> rows;
        for (const auto& [line, change] : code.lines) {
            const bool is_title = line.kind == model::HandlerLine::Kind::handler;
            const std::string sign = change == CodeLine::Change::added     ? "+ "
                                     : change == CodeLine::Change::removed ? "- "
                                                                           : "";
            const std::string words =
                line.words + (line.options.empty() ? "" : " (" + line.options + ")");
            if (is_title || rows.empty())
                rows.push_back(words + ":");
            else if (is_long)
                rows.back() +=
                    fmt::format("{} {}{}", rows.back().ends_with(':') ? "" : ";", sign, words);
            else
                rows.push_back(fmt::format("{:2}{:{}}{}", sign, "", 2 * line.depth, words));
        }
        std::string text;
        for (const std::string& row : rows)
            text += is_long ? paragraph("", "", 2, row, look_)
                            : "  " + scenarios::printable(row) + "\n";
        if (code.since)
            text += prose(
                with_value(words_.word("code.since"), "{number}", std::to_string(*code.since)));
        return text;
    }

    std::string label_of(const std::string& promise, const std::string& sentence) const {
        const auto found = std::ranges::find(lesson_.wording, promise, &Wording::promise);
        return found == lesson_.wording.end() ? sentence : found->label;
    }

    /// Returns the lesson's own description (`harm`) of the trial's first violation. Empty if there
    /// is none.
    std::string harm_of(const LessonTrial& trial) const {
        if (trial.violations.empty()) return "";
        const LessonTrial::Violation& broken = trial.violations.front();
        const auto found = std::ranges::find_if(lesson_.wording, [&](const Wording& each) {
            return each.promise == broken.promise && broken.evidence.contains(each.when);
        });
        if (found == lesson_.wording.end() || found->harm.empty()) return "";
        return with_value(found->harm, "{message}", broken.subject);
    }

    void add_row(Columns& table, const std::string& first, const std::string& second,
                 std::size_t index) const {
        const LessonTrial& trial = trials_.trials[index];
        const std::size_t copies = trial.fate == Fate::twice ? most_copies(trace_of(trial)) : 0;
        std::string outcome = words_.word(std::string(text(trial.fate)));
        if (copies > 2)
            outcome = with_value(words_.word("times"), "{count}", std::to_string(copies));
        if (trial.fate == Fate::once && !trial.violations.empty())
            outcome = words_.word("terminal.broken");
        std::vector<Cell> cells = {
            {first},
            {second},
            {outcome, trial.violations.empty() ? fate_tone(trial.fate) : Tone::bad}};
        if (!trial.violations.empty()) {
            const LessonTrial::Violation& broken = trial.violations.front();
            // With over two copies of an effect, prefer the lesson's own description. The promise's
            // evidence counts only the copies up to the first violation.
            const std::string harm = copies > 2 ? harm_of(trial) : "";
            const std::string evidence =
                broken.subject + (broken.subject.empty() ? "" : " ") + broken.evidence;
            cells.push_back({harm.empty() ? evidence : harm, Tone::bad});
        }
        table.add(std::move(cells));
    }

    /// Lists what happens to messages and nodes. With over 15 steps, the middle is left out.
    std::string timeline(const Trace& trace) const {
        // A record that never becomes readable has no other step that shows its send.
        const auto is_unreadable_send = [&trace](const TraceStep& send) {
            return send.kind == "Appended" &&
                   std::ranges::none_of(trace.steps, [&send](const TraceStep& step) {
                       return step.meaning == "published" && step.about == send.about;
                   });
        };
        std::vector<const TraceStep*> steps;
        for (const TraceStep& step : trace.steps)
            if (!step.meaning.empty() || !step.mark.empty() || step.kind == "WorkStarted" ||
                is_unreadable_send(step))
                steps.push_back(&step);
        std::erase_if(steps, [&](const TraceStep* step) {
            return step->kind == "Cut" || step->kind == "Healed" || lesson_.hides(step->actor);
        });
        constexpr std::size_t most = 15;
        constexpr std::size_t last = 5;
        Columns table({{.align = Align::right}, {}, {}, {}, {}});
        for (std::size_t i = 0; i < steps.size(); ++i) {
            const TraceStep& step = *steps[i];
            const bool is_left_out =
                steps.size() > most && i + last + 1 >= most && i + last < steps.size();
            if (is_left_out && i + last + 1 == most)
                table.add({{std::string(ellipsis(look_.charset))}});
            if (is_left_out) continue;
            const bool is_fault =
                step.mark == "crash" || step.mark == "pause" || step.mark == "lost";
            table.add({{moment(sim::at(sim::Duration(step.at_us))), Tone::faint},
                       {step.actor},
                       {step.what, is_fault ? Tone::bad : Tone::plain},
                       {step.about},
                       {step.how, Tone::faint}});
        }
        return table.render(look_);
    }

    const explore::CourseWords& words_;
    const explore::Lesson& lesson_;
    const LessonTrials& trials_;
    const Look& look_;
};

}  // namespace

std::array<std::string, 4> lesson_parts(const explore::CourseWords& words,
                                        const explore::Lesson& lesson, const LessonTrials& trials,
                                        const MarkedCode& code, const std::string& command,
                                        const Look& look) {
    const LessonText text(words, lesson, trials, look);
    return {text.predict(code), text.watch(), text.break_it(), text.prove(command)};
}

std::string crash_table(const std::string& message,
                        const std::vector<explore::CrashOutcome>& outcomes, const Look& look) {
    const auto cell = [](const std::optional<properties::Outcomes>& each) -> Cell {
        if (!each) return {"not tested", Tone::uncertain};
        const Fate fate = explore::fate_of(*each);
        if (fate == Fate::once && each->unawaited > 0) return {"not twice", Tone::uncertain};
        const bool is_both = fate == Fate::lost && each->answered_twice > 0;
        return {is_both ? "lost, twice" : std::string(text(fate)), fate_tone(fate)};
    };
    Columns table({{}, {}, {}, {}});
    table.add({{"node", Tone::faint},
               {"step for " + message, Tone::faint},
               {"crash before", Tone::faint},
               {"crash after", Tone::faint}});
    bool has_work = false;
    for (const auto& [point, before, after] : outcomes) {
        table.add({{point.actor}, {point.operation}, cell(before), cell(after)});
        has_work |= point.is_work;
    }
    return table.render(look) + "\n" +
           paragraph("", "", 0,
                     fmt::format("Each cell is one trial with one crash, and without the story's "
                                 "own faults. 'once' means that no message is lost or takes effect "
                                 "twice.{}",
                                 has_work ? " For work, 'after' is in the middle of it." : ""),
                     look);
}

}  // namespace redeliver::reports

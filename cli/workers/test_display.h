#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "cli/io/interruption.h"
#include "cli/io/output_secrets.h"
#include "cli/workers/test.h"
#include "cli/workers/test_progress.h"
#include "reports/tester/application_words.h"
#include "reports/tester/summary.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "tester/campaign/run.h"

namespace redeliver::cli {

/// Shows what happens while the tester runs.
class TestDisplay final : public tester::Listener {
public:
    using Save = std::function<void(const tester::Result& so_far)>;

    TestDisplay(const TestOptions& options, Streams& streams, Save save = {})
        : options_(options), streams_(streams), progress_(streams), save_(std::move(save)) {}

    void on_checkpoint(const tester::Result& so_far) override {
        learn_secrets_of(so_far);
        save_(so_far);
    }

    void attend(std::string_view waiting_for) override {
        if (Interruption::has_come()) throw tester::Interrupted();
        progress_.show(waiting_for);
    }

    void on_notice(std::string_view label, const std::string& text) override {
        warn(label, masked_program_text(text));
        notices_.push_back(text);
    }

    /// An error lists the run's refusals after its own text. This removes those that the terminal
    /// already shows.
    std::string without_shown_notices(std::string error) const {
        for (const std::string& notice : notices_)
            if (const std::size_t at = error.find("; " + notice); at != std::string::npos)
                error.erase(at, notice.size() + 2);
        return error;
    }

    void on_survey(const tester::FlowSurvey& survey) override {
        if (options_.is_json) return;
        const auto refused =
            std::ranges::count(survey.operations, tester::FoundOperation::State::refused,
                               &tester::FoundOperation::state);
        print("flows",
              fmt::format(
                  "{} in {}, found in {:.0f} s",
                  reports::counted(survey.operations.size() - static_cast<std::size_t>(refused),
                                   "operation"),
                  reports::counted(options_.setup.flows.size(), "flow"), seconds()));
    }

    void on_operation(const tester::FlowOperation& operation) override {
        operation_ = operation.label + ": ";
        // A run comes back to each operation to confirm its findings.
        const auto stage = stages_.try_emplace(operation_, "trials without faults").first;
        progress_.set_stage(scenarios::printable(operation_) + stage->second);
    }

    void on_first_trial(const tester::Record& first, const tester::Result& so_far) override {
        output_secrets().learn_from(first);
        setup_ = so_far.setup;
        if (options_.is_json) return;
        if (!operation_.empty() && !options_.is_verbose)
            return print("baseline", operation_ + reports::application_baseline(first));
        if (so_far.setup.has_flows()) print("operation", so_far.setup.operation.label);
        if (!so_far.setup.is_redis() && !so_far.setup.has_own_work())
            print("broker", so_far.broker);
        print(reports::baseline_line(first, so_far.summary, options_.is_verbose, streams_.look));
    }

    void on_planned(const tester::CampaignResult& campaign) override {
        if (!options_.is_json && options_.is_verbose)
            print(reports::inferred_line(campaign.baseline, streams_.look));
    }

    void on_estimate(const tester::Estimate& estimate) override {
        if (!options_.is_json) print(reports::plan_line(estimate, streams_.look));
    }

    void on_trial(std::size_t done, std::size_t of, tester::Seconds left) override {
        std::string& stage = stages_[operation_] = fmt::format("{} of {} trials", done, of);
        if (done == of && has_first_) stage += ", confirming the findings";
        progress_.set_stage(scenarios::printable(operation_) + stage);
        progress_.set_time_left(left);
    }

    /// Prints the first confirmed finding at once, so that the user can read it while the remaining
    /// trials run.
    void on_confirmed(const tester::Finding& finding, double seconds) override {
        streams_.has_violation = true;
        if (options_.is_json || std::exchange(has_first_, true)) return;
        output_secrets().learn_from(finding.record);
        const std::uint32_t message = finding.breach.message;
        const std::string key =
            message == 0 || setup_.has_own_work() ? "" : shown_key(setup_, message) + " ";
        // The summary has the warning about a short horizon.
        const std::string text = reports::with_key_named(
            reports::sentence(finding).substr(reports::horizon_warning(finding).size()),
            finding.record);
        print("first",
              fmt::format("{} {}(found in {:.0f} s): {}", info_of(finding.breach.promise).breach,
                          key, std::ceil(operation_.empty() ? seconds : progress_.seconds()),
                          operation_ + text));
    }

    void print(const std::string& lines) {
        progress_.erase();
        streams_.out.print(lines);
        streams_.out.flush();
    }
    void print(std::string_view label, const std::string& text) {
        print(reports::labelled(label, text, streams_.look));
    }
    void complain(const std::string& lines) {
        progress_.erase();
        streams_.err.print(lines);
        streams_.err.flush();
    }

    /// Prints a warning on stderr without wrapping it, because it has paths and options to copy.
    void warn(std::string_view label, const std::string& text) {
        complain(fmt::format("{:11}{}\n", label, scenarios::printable(text)));
    }

    double seconds() const { return progress_.seconds(); }

private:
    const TestOptions& options_;
    Streams& streams_;
    TestProgress progress_;
    Save save_;
    /// The user's setup, plus what the run has detected by itself.
    tester::Setup setup_;
    /// With --flow, the prefix that names the HTTP request under test, such as `POST /orders: `.
    std::string operation_;
    /// What each operation has last been doing.
    std::map<std::string, std::string> stages_;
    std::vector<std::string> notices_;
    bool has_first_ = false;
};

}  // namespace redeliver::cli

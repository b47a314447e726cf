#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "tester/evidence/plan.h"
#include "tester/world/process/not_testable.h"

/// An exception in redeliver's own code is one more way for a trial to end. The trial runs once
/// more with fresh processes. If that fails too, the run ends with its findings and cannot pass.
namespace redeliver::tester {

/// Thrown after that second failure.
class InternalError : public RunControl {
public:
    explicit InternalError(std::string text) : text_(std::move(text)) {}
    const char* what() const noexcept override { return text_.c_str(); }

private:
    std::string text_;
};

/// Calls `work`, and returns the text of an exception that only a bug in redeliver explains. Any
/// other exception passes.
std::optional<std::string> internal_error_in(const std::function<void()>& work);

/// `'killed before' at XACK`, or `the baseline`.
std::string trial_name(const TrialPlan& plan);
/// The note about a trial that ran once more.
std::string repeated_trial_note(const std::string& trial, const std::string& error);

}  // namespace redeliver::tester

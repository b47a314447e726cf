#include "tester/campaign/confirming/confirmed_findings.h"

#include <algorithm>

namespace redeliver::tester {

ConfirmedFindings::Position ConfirmedFindings::find_same_window(
    const Finding& finding, std::vector<Finding>& others) const {
    const Promise promise = finding.breach.promise;
    const std::vector<WindowGroup> groups = window_groups(campaign_.tried);
    const auto group = std::ranges::find_if(
        groups, [&](const WindowGroup& each) { return each.has(promise, finding.plan); });
    return std::ranges::find_if(others, [&](const Finding& other) {
        return other.breach.promise == promise &&
               (faults_of(other.plan) == faults_of(finding.plan) ||
                (group != groups.end() && group->has(promise, other.plan)));
    });
}

bool ConfirmedFindings::add(const Finding& finding) {
    if (find_same_window(finding, findings_) != findings_.end()) return false;
    findings_.push_back(finding);
    return true;
}

void ConfirmedFindings::add_to(std::vector<Finding>& findings) const {
    for (Finding finding : findings_) {
        const auto same = find_same_window(finding, findings);
        if (same == findings.end()) {
            findings.push_back(std::move(finding));
        } else if (!same->is_confirmed()) {
            finding.extent = same->extent;
            finding.window_id = same->window_id;
            *same = std::move(finding);
        }
    }
}

}  // namespace redeliver::tester

#include "tester/causes/incident.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "tester/history/held_request.h"

namespace redeliver::tester {
namespace {

Actions effects_in(const Actions& actions) {
    Actions effects = those_of(actions, &Action::is_effect);
    std::ranges::stable_sort(effects, {}, &Action::commit);
    return effects;
}

const Action* claim_of(const Actions& attempt) {
    if (attempt.empty() || !attempt.front()->is_poll()) return nullptr;
    return first_of(attempt, [&](const Action& each) {
        return each.is_effect() && each.shares_target(*attempt.front());
    });
}

}  // namespace

Actions those_of(const Actions& actions, const ActionTest& test) {
    Actions found;
    std::ranges::copy_if(actions, std::back_inserter(found),
                         [&](const Action* each) { return test(*each); });
    return found;
}

const Action* first_of(const Actions& actions, const ActionTest& test) {
    const auto found =
        std::ranges::find_if(actions, [&](const Action* each) { return test(*each); });
    return found == actions.end() ? nullptr : *found;
}

const Action* first_of(const Actions& actions, Action::Kind kind) {
    return first_of(actions, [&](const Action& each) { return each.is(kind); });
}

Actions attempt_of(const Action& action, const Actions& all) {
    return those_of(all, [&](const Action& each) { return each.attempt == action.attempt; });
}

Incident::Incident(const Violation& violation, std::set<std::string> libraries)
    : violation_(violation), libraries_(std::move(libraries)) {
    KnownPlaces places = places_in(violation.baseline, record());
    const std::uint32_t message = std::max(breach().message, 1U);
    places.has_other_work =
        std::ranges::any_of(actions_of(violation.baseline, message, places), &Action::is_effect);
    trial_storage_ = actions_of(record(), message, places);
    baseline_storage_ = actions_of(violation.baseline, message, places);
    // Half a job would show causes that are none.
    if (baseline_storage_.size() > most_actions / 2) return;
    for (const Action& each : baseline_storage_)
        if (each.kind != Action::Kind::harmless) baseline_.push_back(&each);
    for (const Action& each : trial_storage_) {
        if (each.is_fault() && (fault_ == nullptr || !plan().then.empty())) fault_ = &each;
        if (!each.is_fault() && each.kind != Action::Kind::harmless) trial_.push_back(&each);
    }
    repeated_ = find_repeated();
    if (fault_ == nullptr) return;
    for (const Event& event : record().events)
        if (event.kind == Event::Kind::resumed && event.who == fault_->event->who)
            release_ = &event;
    attempt_ = attempt_of(*fault_, trial_);
    const auto same = std::ranges::find(baseline_storage_, fault_->step, &Action::step);
    const Action* const usual = same != baseline_storage_.end()
                                    ? &*same
                                    : in_baseline(attempt_.empty() ? *fault_ : *attempt_.front());
    if (usual != nullptr) job_ = attempt_of(*usual, baseline_);
}

const Action* Incident::in_baseline(const Action& action) const {
    const Actions alike =
        those_of(baseline_, [&](const Action& each) { return each.is_like(action); });
    const Action* const same =
        first_of(alike, [&](const Action& each) { return each.statement() == action.statement(); });
    return same != nullptr || alike.empty() ? same : alike.front();
}

const Action* Incident::commit_of(const Action& action) const {
    const Action* const usual = in_baseline(action);
    return usual != nullptr && usual->commit > usual->index
               ? &baseline_storage_.at(usual->commit.value())
               : nullptr;
}

bool Incident::has_fault(std::initializer_list<std::string_view> names) const {
    return std::ranges::any_of(faults_of(plan()), [&](const PlannedFault& each) {
        return is_one_of(each.fault.name, names) || is_one_of(base_of(each.fault).name, names) ||
               is_one_of(each.injected().name, names);
    });
}

std::string Incident::service() const {
    return fault_ != nullptr && breach().message > 0 ? fault_->step.service : breach().service;
}

bool Incident::has_stopped() const {
    return fault_ != nullptr && std::ranges::any_of(record().events, [&](const Event& event) {
               return event.who == fault_->event->who &&
                      (event.kind == Event::Kind::crashed || event.kind == Event::Kind::ended);
           });
}

bool Incident::is_error() const {
    if (fault_ == nullptr) return false;
    if (has_given_up_request(record()) && plan().then.empty()) return true;
    return !has_stopped() && has_fault({"request lost", "answer lost", "failed", "failed in part",
                                        "memory full", "short outage", "long outage"});
}

bool Incident::is_during_hold(const Action& action) const {
    return release_ != nullptr && action.index > fault_->index && action.event < release_ &&
           action.attempt != fault_->attempt;
}

Actions Incident::done() const { return effects_in(attempt_); }

Actions Incident::undone() const {
    Actions left = effects_in(job_);
    for (const Action* const effect : done())
        std::erase(left, first_of(left, [&](const Action& each) { return each.is_like(*effect); }));
    return left;
}

Actions Incident::later_attempts() const {
    Actions later = those_of(trial_, [&](const Action& each) {
        return fault_ != nullptr && each.attempt > fault_->attempt && each.index > fault_->index &&
               each.step.service == fault_->step.service;
    });
    const Action* const own = claim();
    if (own == nullptr) return later;
    for (const Action* const poll : those_of(later, &Action::is_poll)) {
        const Action* const claim = claim_of(attempt_of(*poll, trial_));
        if (claim != nullptr && claim->shares_target(*own) && !claim->may_share_row(*own))
            std::erase_if(later,
                          [&](const Action* each) { return each->attempt == poll->attempt; });
    }
    return later;
}

/// A service may have several jobs for one request, so a later fetch alone says nothing.
bool Incident::is_redelivered() const {
    return first_of(later_attempts(), [&](const Action& fetch) {
               // The same script may also run as a poll that brings no job.
               const auto is_alike = [&](const Action& each) {
                   return each.is_like(fetch) && each.kind == fetch.kind;
               };
               return fetch.is(Action::Kind::fetch) &&
                      those_of(trial_, is_alike).size() > those_of(baseline_, is_alike).size();
           }) != nullptr;
}

const Action* Incident::claim() const { return claim_of(attempt_); }

bool Incident::is_claimed_again() const {
    return !attempt_.empty() && first_of(later_attempts(), [&](const Action& each) {
                                    return each.is_poll() && each.shares_target(*attempt_.front());
                                }) != nullptr;
}

bool Incident::has_failed_request() const {
    const std::optional<ApplicationResult>& result = record().application;
    return result && !result->request_failure.empty();
}

bool Incident::lacks_work() const {
    if (breaks(Promise::none_lost) || breaks(Promise::none_half_done)) return true;
    const std::optional<ApplicationResult>& result = record().application;
    return (breaks(Promise::none_different) || breaks(Promise::checks_hold)) && result &&
           result->lacks_writes;
}

const TableDifference* Incident::damage_at(const Action& action) const {
    if (const std::optional<ApplicationResult>& result = record().application)
        for (const TableDifference& each : result->differences)
            if (action.touches(each.table)) return &each;
    return nullptr;
}

bool Incident::has_wrong_rows(const Action& action) const {
    if (const WrongWrite* const wrong = wrong_write_of(breach(), record())) {
        const auto is_its_own = [&](const Write& write) {
            return write.place == wrong->place && write.step == action.steps_begun;
        };
        return breaks(Promise::none_twice) &&
               (action.touches(wrong->place) ||
                (record().writes && std::ranges::any_of(record().writes->writes, is_its_own)));
    }
    if (!compares_rows()) return breaks(Promise::none_twice) && action.traits.is_work;
    const TableDifference* const damage = damage_at(action);
    return damage != nullptr && std::ranges::any_of(damage->details, [](const RowDifference& row) {
               return row.how == RowDifference::How::extra ||
                      row.how == RowDifference::How::different;
           });
}

Actions Incident::find_repeated() const {
    const bool may_repeat = is_about_data(breach().promise) || breaks(Promise::checks_hold);
    if (!may_repeat || breaks(Promise::none_lost)) return {};
    const std::size_t keys = needs_other_key(plan()) || plan().has(Fault::backlog) ? 2 : 1;
    Actions found;
    for (const Action* const effect : effects_in(trial_)) {
        const auto is_alike = [&](const Action& each) {
            return each.is_effect() && each.is_like(*effect);
        };
        if (!has_wrong_rows(*effect) || first_of(found, is_alike) != nullptr) continue;
        const Actions runs = those_of(trial_, is_alike);
        if (runs.size() > keys * std::max<std::size_t>(1, those_of(baseline_, is_alike).size()))
            found.push_back(runs.back());
    }
    // A call that the stub has dropped by its idempotency key is not the one to fix.
    std::ranges::stable_partition(found, [](const Action* each) {
        return !each->is(Action::Kind::call) || !each->event->changed_nothing;
    });
    // A request that has made a second order rightly gets a second job, which may even end first.
    std::ranges::stable_partition(found, [](const Action* each) { return !each->traits.is_job; });
    // A job's own row is written at each attempt, and may differ only because of the copy.
    std::ranges::stable_partition(found, [&](const Action* each) {
        const TableDifference* const damage = damage_at(*each);
        return damage != nullptr && damage->rows > damage->baseline_rows;
    });
    return found;
}

}  // namespace redeliver::tester

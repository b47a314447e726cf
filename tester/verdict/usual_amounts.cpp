#include "tester/verdict/usual_amounts.h"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "tester/evidence/values/job_libraries.h"

namespace redeliver::tester {

bool is_less(Number one, Number other) {
    constexpr Number rounding = 1e-6L;
    return one < other - std::min(rounding * std::abs(other), Number{1} / 1000);
}

Workload workload_of(const TrialPlan& plan, const Record& record, const Setup& setup) {
    const std::uint32_t all = message_count_of(setup);
    const std::uint32_t count = plan.messages > 0 ? std::min(plan.messages, all) : all;
    Workload workload;
    for (std::uint32_t message = 1; message <= record.keys.size(); ++message) {
        if (message == record.poison || record.unpublished.contains(message)) continue;
        if (message <= count) {
            workload.expected.insert(message);
            continue;
        }
        ++workload.extras;
        if (record.effects.contains(message) && !std::ranges::contains(record.left, message))
            ++workload.finished_extras;
    }
    return workload;
}

UsualAmounts::UsualAmounts(const Evidence& evidence, const Setup& setup)
    : setup_(setup), left_out_(evidence.facts.queue_places) {
    if (evidence.with(Purpose::planned).empty()) return;
    const Observation& first = *evidence.with(Purpose::planned).front();
    left_out_.append_range(setup.ignored);
    recognise_libraries(
        {&first.writes()},
        first.record.steps | std::views::transform(&Step::command) | std::ranges::to<std::vector>(),
        roles_);
    first_ = amounts_of(first.writes(), {workload_of(first.plan, first.record, setup).expected});
    const auto has_ended_well = [&](const Observation* trial) {
        const Record& record = trial->record;
        return record.ending == Record::Ending::settled && record.ended.empty() &&
               std::ranges::all_of(workload_of(trial->plan, record, setup).expected,
                                   [&](auto message) { return record.effects.contains(message); });
    };
    const std::vector<const Observation*>& serial = evidence.with(Purpose::baseline);
    if (serial.empty() || !std::ranges::all_of(serial, has_ended_well)) return;
    learn(serial);
    allow_for(first);
}

bool UsualAmounts::is_left_out(const std::string& name) const {
    return is_ignored(left_out_, name) || library_of(roles_, name) != nullptr;
}

Amounts UsualAmounts::amounts_of(const TrialWrites& trial, AmountScope scope) const {
    scope.is_left_out = [this](const std::string& name) { return is_left_out(name); };
    return amounts_in(trial, scope);
}

void UsualAmounts::learn(const std::vector<const Observation*>& serial) {
    const std::set<std::uint32_t> all =
        workload_of(serial.front()->plan, serial.front()->record, setup_).expected;
    messages_ = all.size();
    std::vector<std::vector<Amounts>> by_count(1);
    AmountScope scope;
    for (const std::uint32_t message : all) {
        scope.messages.insert(message);
        scope.published = scope.messages == all ? AmountScope().published : scope.messages.size();
        std::vector<Amounts>& samples = by_count.emplace_back();
        for (const Observation* const trial : serial)
            for (const auto& [measure, amount] :
                 samples.emplace_back(amounts_of(trial->writes(), scope)))
                usual_[measure].ranges.resize(messages_ + 1);
    }
    for (auto& [measure, usual] : usual_)
        for (std::size_t count = 1; count <= messages_; ++count) {
            const auto [least, most] = std::ranges::minmax(
                by_count[count] | std::views::transform([&](const Amounts& each) {
                    return each.contains(measure) ? each.at(measure) : 0;
                }));
            usual.ranges[count] = {least, most};
        }
}

/// Messages that come together may share a row, and a new process or a poison message may add one.
/// No total of several messages may differ for such a reason, except by what the poison message
/// adds.
void UsualAmounts::allow_for(const Observation& first) {
    const Workload workload = workload_of(first.plan, first.record, setup_);
    for (auto& [measure, usual] : usual_) {
        if (measure.is_named || measure.what == Measure::What::writes) continue;
        const Range range = range_of(measure, workload);
        const Number amount = first_.contains(measure) ? first_.at(measure) : 0;
        const bool is_total = measure.what == Measure::What::total && messages_ > 1;
        const bool has_poison = first.record.poison != 0;
        const bool falls = range.most < 0;
        const bool is_below = is_less(amount, range.least);
        const bool is_above = is_less(range.most, amount);
        usual.may_be_less = !is_total && (falls ? is_above : is_below);
        usual.may_be_more = (!is_total || has_poison) && (falls ? is_below : is_above);
    }
}

std::vector<Measure> UsualAmounts::measures() const {
    return usual_ | std::views::keys | std::ranges::to<std::vector>();
}

/// A trial may have more messages than the serial ones. Its inputs take turns.
UsualAmounts::Range UsualAmounts::range_of(const Measure& measure, std::size_t messages) const {
    const auto found = usual_.find(measure);
    if (found == usual_.end()) return {};
    const std::vector<Range>& ranges = found->second.ranges;
    if (messages <= messages_) return ranges[messages];
    const std::size_t period = std::min(setup_.inputs.size() + 1, messages_);
    const std::size_t rounds = (messages - messages_ + period - 1) / period;
    const Range start = ranges[messages - rounds * period];
    const Range last = ranges[messages_];
    const Range before = ranges[messages_ - period];
    return {start.least + static_cast<Number>(rounds) * (last.least - before.least),
            start.most + static_cast<Number>(rounds) * (last.most - before.most)};
}

/// Nothing shows which writes to a row without a key were made for an extra message.
UsualAmounts::Range UsualAmounts::range_of(const Measure& measure, const Workload& workload) const {
    Range range = range_of(measure, workload.expected.size());
    if (measure.is_named || messages_ == 0) return range;
    const Range one = range_of(measure, 1);
    // With one message, nothing has shown that a second would add as much.
    const auto certain = static_cast<Number>(messages_ > 1 ? workload.finished_extras : 0);
    const auto possible = static_cast<Number>(workload.extras);
    range.least += std::min(one.least * certain, one.least * possible);
    range.most += std::max(one.most * certain, one.most * possible);
    return range;
}

bool UsualAmounts::is_exact(const Measure& measure) const {
    return usual_.contains(measure) &&
           std::ranges::none_of(usual_.at(measure).ranges,
                                [](const Range& each) { return is_less(each.least, each.most); });
}

Number UsualAmounts::last_step_of(const Measure& measure) const {
    return range_of(measure, messages_).least - range_of(measure, messages_ - 1).least;
}

/// A number that each message sets to the same value is no total.
bool UsualAmounts::is_shared_total(const Measure& measure) const {
    return measure.what == Measure::What::total && last_step_of(measure) != 0 &&
           range_of(measure.with(Measure::What::carries), messages_).least > 0;
}

/// A row that names no message may be written once for each process, or be overwritten by each
/// message. It is their work only if every message adds to the amount.
bool UsualAmounts::is_work(const Measure& measure) const {
    using enum Measure::What;
    const Range all = range_of(measure, messages_);
    const auto each_message = static_cast<Number>(
        measure.is_named ? 1 : std::max(messages_ / (setup_.inputs.size() + 1), 1UZ));
    switch (measure.what) {
    case total: return is_shared_total(measure) && is_exact(measure);
    case moves: {
        const Range changes = range_of(measure.with(writes), messages_);
        const Number fewest = std::min(std::abs(all.least), std::abs(all.most));
        return is_shared_total(measure.with(total)) && !is_exact(measure.with(total)) &&
               all.least * all.most > 0 && fewest >= each_message && fewest == changes.most;
    }
    case carries:
    case writes: return false;
    default: return all.least >= each_message && !is_shared_total(measure.with(total));
    }
}

bool UsualAmounts::shows_loss(const Measure& measure) const {
    return usual_.contains(measure) && !usual_.at(measure).may_be_less && is_work(measure);
}

/// Brokers deliver at least once, so no producer can avoid a copy of a message.
bool UsualAmounts::shows_repeat(const Measure& measure) const {
    return usual_.contains(measure) && !usual_.at(measure).may_be_more && is_work(measure) &&
           measure.kind != Write::Kind::message;
}

}  // namespace redeliver::tester

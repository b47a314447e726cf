// A row says no more than the trials have shown. It holds only in trials without any violation, and
// names only the places in which one would have been noticed.

#include "tester/campaign/result/promise_rows.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/campaign/confirming/failing_message.h"
#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/messages/message_template.h"
#include "tester/trial/effects/shown_order.h"
#include "tester/verdict/endings/blind_spots.h"
#include "tester/verdict/other_writes.h"
#include "tester/verdict/references.h"

namespace redeliver::tester {
namespace {

using Subject = PromiseRow::Subject;
using Shown = PromiseRow::State;

void add_row(const PromiseRow& part, PromiseRow& whole) {
    whole.places.insert(part.places.begin(), part.places.end());
    if (part.state < whole.state) return;
    if (std::exchange(whole.state, part.state) != part.state) {
        whole.trials = 0;
        whole.reasons.clear();
    }
    whole.trials += part.trials;
    whole.reasons.insert(part.reasons.begin(), part.reasons.end());
}

/// The rows that a violation breaks. Other values may come from a loss or from a repeat.
/// Wrong values may come from a missing write, a repeated one, or neither.
std::set<Subject> subjects_of(const Ending& ending) {
    std::set<Subject> shown;
    for (const RowDifference& row : ending.rows) {
        if (row.real.writes == RealValues::Writes::too_few) shown.insert(Subject::none_lost);
        if (row.real.writes == RealValues::Writes::too_many) shown.insert(Subject::none_twice);
    }
    return shown.empty() ? std::set{Subject::none_lost, Subject::none_twice} : shown;
}

std::set<Subject> subjects_of(const Breach& breach) {
    if (breach.is_about_poison) return {Subject::poison};
    switch (breach.promise) {
    case Promise::none_lost:
    case Promise::none_stuck:
    case Promise::none_half_done: return {Subject::none_lost};
    case Promise::none_twice: return {Subject::none_twice};
    case Promise::none_overtaken: return {Subject::order};
    case Promise::none_different: return subjects_of(breach.ending);
    default: return {};
    }
}

class Rows {
public:
    Rows(const StoredRun& run, const CampaignResult& campaign, const Summary& summary)
        : run_(run), campaign_(campaign), summary_(summary) {}

    std::vector<PromiseRow> make() && {
        for (const Breach& breach : campaign_.without_faults)
            add_violation(breach, false, !has_finding(breach));
        if (campaign_.calm.shown_order.size() > 1 && first_overtaking(campaign_.calm.shown_order))
            overtaking_ = "without a fault";
        for (const Tried& tried : every_trial(campaign_)) add_trial(tried);
        for (const Tried& tried : campaign_.failing_messages) add_failing_message(tried);
        add_poison_option();
        add_shown_order();
        is_of_application() ? add_places_of_application() : add_places_of_worker();
        for (PromiseRow& each : rows_) {
            if (each.state != Shown::not_tested) continue;
            each.places.clear();
            // A run without a plan says why in its result.
            if (each.reasons.empty() && campaign_.is_planned)
                each.reasons = {why_untested(each.subject)};
        }
        return {rows_.begin(), rows_.end()};
    }

private:
    bool is_of_application() const { return run_.evidence && run_.setup.is_application(); }
    PromiseRow& row(Subject subject) { return rows_.at(static_cast<std::size_t>(subject)); }

    void add(Subject subject, Shown state, std::size_t trials, const std::string& reason = {}) {
        add_row({subject,
                 state,
                 trials,
                 {},
                 reason.empty() ? std::set<std::string>() : std::set{reason}},
                row(subject));
    }

    bool has_finding(const Breach& breach, bool must_be_confirmed = false) const {
        return std::ranges::any_of(campaign_.findings, [&](const Finding& each) {
            return each.breach.promise == breach.promise &&
                   (!must_be_confirmed || each.is_confirmed());
        });
    }

    bool is_open(const std::string& claim) const {
        return std::ranges::any_of(
            summary_.questions, [&](const Question& each) { return each.claims.contains(claim); });
    }

    void add_violation(const Breach& breach, bool counts, bool is_accepted) {
        const std::set<Subject> subjects = subjects_of(breach);
        const std::string word =
            fmt::format("{}{}", info_of(breach.promise).breach, counts ? "" : " without a fault");
        const std::size_t trials = counts ? 1 : 0;
        for (const Subject subject : subjects)
            if (is_accepted)
                add(subject, Shown::allowed, trials, "the accept file has " + word);
            else if (!has_finding(breach, true))
                add(subject, Shown::undecided, trials, word + " was not confirmed");
            else
                add(subject, subjects.size() == 1 ? Shown::broke : Shown::undecided, trials,
                    "see " + word);
    }

    void add_tolerated(Tolerated tolerated, Shown state, const std::string& reason) {
        if (tolerated.loss) add(Subject::none_lost, state, 0, reason);
        if (tolerated.repeat) add(Subject::none_twice, state, 0, reason);
    }

    void add_trial(const Tried& tried) {
        using Outcome = Tried::Outcome;
        if (tried.outcome == Outcome::not_reached || tried.outcome == Outcome::undecided) return;
        std::set<std::set<Subject>> counted;
        for (const Breach& breach : tried.breaches)
            if (counted.insert(subjects_of(breach)).second)
                add_violation(breach, true,
                              tried.outcome == Outcome::known || !has_finding(breach));
        for (const Excuse& excuse : tried.excused)
            if (const auto rule = std::ranges::find(every_rule(), excuse.rule, &RuleInfo::name);
                rule != every_rule().end())
                add_tolerated(rule->tolerates, Shown::allowed,
                              fmt::format("the rule {} excuses {}", rule->name, excuse.what));
        if (tried.outcome != Outcome::broken)
            for (const Assumption& each : tried.assumptions) add_assumption(each);
        if (tried.failing_message) add_failing_message(tried);
        if (tried.is_overtaken) ++trials_with_order_;
        if (tried.has_one_group && tried.is_overtaken == false) ++trials_in_one_group_;
        if (tried.is_overtaken == true && overtaking_.empty())
            overtaking_ = fmt::format("after '{}'", tried.fault.fault.name);
        if (!tried.breaches.empty()) return;
        add(Subject::none_lost, Shown::held, 1);
        add(Subject::none_twice, Shown::held, 1);
        if (requires_order()) add(Subject::order, Shown::held, 1);
    }

    /// The state and the reason for something that is right only after a yes.
    std::pair<Shown, std::string> by_answer(const std::string& claim) const {
        if (is_open(claim)) return {Shown::undecided, "see the question"};
        return {Shown::allowed, "you have answered: " + claim};
    }

    void add_assumption(const Assumption& assumption) {
        const ClaimInfo& info = *claim_in(assumption.claim);
        const auto [state, reason] = by_answer(assumption.claim);
        add_tolerated(info.tolerates, state, reason);
        if (info.claim == Claim::may_overtake) add(Subject::order, state, 0, reason);
    }

    void add_failing_message(const Tried& tried) {
        PromiseRow own = tried.failing_message.value();
        if (tried.outcome == Tried::Outcome::broken) own.state = Shown::broke;
        if (own.state == Shown::allowed) {
            const auto [state, reason] = by_answer(claim_text(Claim::may_be_dropped, all_messages));
            own.state = state;
            if (state == Shown::allowed) own.reasons.insert(reason);
        }
        add_row(own, row(Subject::poison));
    }

    void add_poison_option() {
        const Record& baseline = campaign_.calm;
        if (baseline.poison == 0 || baseline.ending == Record::Ending::undecided) return;
        if (baseline.effects.contains(baseline.poison))
            return add(Subject::poison, Shown::not_tested, 0,
                       "the --poison message takes effect like any other");
        const auto place = baseline.last_seen_in.find(baseline.poison);
        add(Subject::poison, Shown::held, 0,
            place == baseline.last_seen_in.end() ? "it is set aside"
                                                 : "it ends in " + masked(place->second));
    }

    bool requires_order() const {
        return is_of_application() ? run_.setup.requests.size() > 1
                                   : MessageTemplate(run_.setup.message).is_ordered();
    }

    void add_shown_order() {
        // A FIFO queue promises no order between groups.
        if (trials_in_one_group_ > 0)
            add(Subject::order, Shown::held, trials_in_one_group_, "within one FIFO group");
        else if (!overtaking_.empty())
            add(Subject::order, Shown::not_required, 0,
                fmt::format(
                    "messages overtake each other {}; to require order, use {{k}} in --message",
                    overtaking_));
        else if (trials_with_order_ > 0)
            add(Subject::order, Shown::not_required, 0,
                fmt::format(
                    "no overtaking showed in {} trial{}; to require order, use {{k}} in --message",
                    trials_with_order_, trials_with_order_ == 1 ? "" : "s"));
        if (!requires_order() || !is_of_application()) return;
        // With several requests, a wrong order shows as other data.
        for (const Finding& finding : campaign_.findings)
            if (finding.plan.has(Fault::swapped) ||
                (finding.plan.has(Fault::requests_overlap) &&
                 finding.plan.fault->rival == Rival::next_request &&
                 finding.breach.promise == Promise::none_different))
                add(Subject::order, finding.is_confirmed() ? Shown::broke : Shown::undecided,
                    finding.extent, fmt::format("see {}", info_of(finding.breach.promise).breach));
            else if (finding.breach.promise == Promise::none_different)
                add(Subject::order, Shown::undecided, 0, "see DIFFERENT");
        if (row(Subject::order).state == Shown::held &&
            std::ranges::count(run_.plan.faults, Fault::swapped) == 0)
            row(Subject::order).reasons = {
                "if the requests arrive in order; --webhooks swaps them"};
    }

    void add_places_of_worker() {
        std::set<std::string> places;
        for (const EffectPlace& place : run_.effect_places) places.insert(place.name);
        if (places.empty()) places.insert(summary_.effects_from);
        row(Subject::none_lost).places = places;
        if (requires_order()) row(Subject::order).places = places;
        row(Subject::none_twice).places = std::move(places);
        if (run_.evidence && !is_of_application()) {
            const OtherWrites::Coverage others = OtherWrites(*run_.evidence, run_.setup).coverage();
            for (const std::string& place : others.with_losses)
                if (!is_answered_for(place).loss) row(Subject::none_lost).places.insert(place);
            for (const std::string& place : others.with_repeats)
                if (!is_answered_for(place).repeat) row(Subject::none_twice).places.insert(place);
        }
        // A producer cannot avoid sending again what was not acknowledged.
        if (run_.setup.is_producer)
            row(Subject::none_twice) = {Subject::none_twice,
                                        Shown::not_required,
                                        0,
                                        {},
                                        {"a producer may send a message again"}};
    }

    /// What the user's answers let pass in this place, or in one of its columns.
    Tolerated is_answered_for(const std::string& place) const {
        if (best_effort_answer(run_.setup.claims, place)) return {.loss = true, .repeat = true};
        Tolerated all;
        for (const auto& [claim, is_true] : run_.setup.claims)
            if (const ClaimInfo& info = *claim_in(claim);
                is_true && claim == claim_text(info.claim, place)) {
                all.loss |= info.tolerates.loss;
                all.repeat |= info.tolerates.repeat;
            }
        return all;
    }

    void add_places_of_application() {
        const References::Pointer reference = References(*run_.evidence, run_.setup).baseline();
        if (!reference) return add_places_of_worker();
        BlindSpots blind = blind_spots_of(*reference);
        blind.serious.merge(blind.others);
        for (const RowPattern& pattern : reference->required()) {
            const std::string& place = pattern.place;
            if (is_any_within(blind.serious, place)) continue;
            const Tolerated answered = is_answered_for(place);
            if (!answered.loss) row(Subject::none_lost).places.insert(place);
            // Brokers deliver at least once, so a copy of a message is no violation.
            if (!answered.repeat && !holds_messages(place))
                row(Subject::none_twice).places.insert(place);
        }
    }

    static bool is_any_within(const std::set<std::string>& names, const std::string& place) {
        return std::ranges::any_of(names, [&](const std::string& name) {
            return name == place || name.starts_with(place + ".");
        });
    }

    std::string why_untested(Subject subject) const {
        const Setup& setup = run_.setup;
        if (subject == Subject::poison && run_.plan.shows_failing_message)
            return !campaign_.baseline.points.has_worker_clock
                       ? "the workers run in real time (use --poison)"
                   : !plan_failing_messages(campaign_.baseline.points, run_.plan.expected).empty()
                       ? "its trial has not run"
                   : setup.is_application() ? "there is no background job with a step that can fail"
                                            : "no step of the work can fail (use --poison)";
        if (subject == Subject::poison && setup.is_producer) return "a producer takes no messages";
        if (subject == Subject::poison) return "use --with always-fails";
        if (subject != Subject::order || requires_order())
            return "no trial with a fault has passed";
        if (setup.is_scheduled) return "scheduled runs have no order";
        if (is_of_application()) return "only one request is tested at a time (repeat --request)";
        if (setup.publish) return "--publish decides what a message holds";
        return "the effects show no order; {k} in --message tests whether an older message can "
               "overwrite a newer one";
    }

    const StoredRun& run_;
    const CampaignResult& campaign_;
    const Summary& summary_;
    std::array<PromiseRow, 4> rows_ = {
        {{Subject::none_lost}, {Subject::none_twice}, {Subject::poison}, {Subject::order}}};
    /// When messages first overtook each other, and how many trials could have shown that.
    std::string overtaking_;
    std::size_t trials_with_order_ = 0;
    std::size_t trials_in_one_group_ = 0;
};

}  // namespace

std::vector<PromiseRow> promise_rows(const StoredRun& run, const CampaignResult& campaign,
                                     const Summary& summary) {
    return Rows(run, campaign, summary).make();
}

void add_promise_rows(const std::vector<PromiseRow>& part, std::vector<PromiseRow>& whole) {
    if (whole.empty()) {
        whole = part;
        return;
    }
    for (std::size_t i = 0; i < part.size(); ++i) add_row(part[i], whole.at(i));
}

}  // namespace redeliver::tester

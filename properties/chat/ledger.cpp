#include "properties/chat/ledger.h"

#include <algorithm>
#include <array>
#include <map>

#include "properties/chat/heeding.h"
#include "sim/ensure.h"

namespace redeliver::properties {

using model::Status;
using sim::NodeId;
using sim::Step;
using sim::Subject;

namespace {

/// A trial ends when it stops making progress. Once a run (a chat message) has been published more
/// often than this, clearing its entries from the pending list no longer counts as progress.
constexpr std::uint32_t hopeful_publications = 1'000;

}  // namespace

static_assert(Ledger::kinds == JudgedKinds::heeded_by<Ledger>);

void Ledger::observe(const Step& step) { JudgedKinds::show(*this, step); }

void Ledger::clear() {
    runs_.clear();
    intentions_.clear();
    nodes_.clear();
    streams_.clear();
    totals_ = {};
    unfinished_ = works_ = under_way_ = 0;
    last_progress_ = {};
}

Ledger::NodeTally& Ledger::node(NodeId id) {
    sim::ensure(id != NodeId::none, "whoever submits, works or crashes is a node");
    return nodes_[id];
}

// ------------------------------------------------------------------ users and gateways

void Ledger::on(const Step& step, const model::Submitted& submitted) {
    Intention& intention = intention_of(step);
    if (intention.attempts == 0) {
        ++totals_.intentions;
        intention.submitted_at = step.at;
    }
    ++totals_.attempted;
    ++intention.attempts;
    intention.content = submitted.content;
    intention.failures = submitted.failures;
    NodeTally& user = node(step.actor);
    if (intention.is_under_way && intention.user == step.actor &&
        intention.user_crashes == user.crashes)
        return;
    close(intention);
    intention.is_under_way = true;
    intention.user = step.actor;
    intention.user_crashes = user.crashes;
    ++user.under_way;
    ++under_way_;
}

void Ledger::on(const Step& step, const model::Answered& answered) {
    if (answered.answer == model::Answer::rejected) return;  // The user will try again.
    if (model::is_run(answered.run)) runs_[answered.run].was_told = true;
    close(intention_of(step));
}

void Ledger::on(const Step& step, const model::GaveUp&) { close(intention_of(step)); }

void Ledger::on(const Step& step, const sim::Crashed&) {
    NodeTally& dead = node(step.actor);
    sim::ensure(works_ >= dead.works && under_way_ >= dead.under_way,
                "a node has begun no more than all nodes together");
    works_ -= dead.works;
    under_way_ -= dead.under_way;
    dead = {.works = 0, .under_way = 0, .crashes = dead.crashes + 1};
}

void Ledger::close(Intention& intention) {
    if (!intention.is_under_way) return;
    intention.is_under_way = false;
    NodeTally& user = node(intention.user);
    // The user's crash has already removed this submission from the counts.
    if (intention.user_crashes != user.crashes) return;
    sim::ensure(user.under_way > 0 && under_way_ > 0, "what is closed was under way");
    --user.under_way;
    --under_way_;
}

// ------------------------------------------------------------------ the database

void Ledger::on(const Step& step, const model::Accepted& accepted) {
    Biography& run = runs_[step.subject];
    run.intention = accepted.intention;
    run.session = accepted.session;
    run.was_accepted = true;
    if (!run.has_row) ++unfinished_;
    run.has_row = true;
    run.status = Status::pending;
}

void Ledger::on(const Step&, const model::SubmissionAbsorbed&) { ++totals_.refused; }

void Ledger::on(const Step& step, const model::StatusChanged& changed) {
    Biography& run = runs_[step.subject];
    run.reason = changed.reason;
    set_status(step, run, changed.to);
}

void Ledger::on(const Step& step, const model::ReplyStored&) {
    Biography& run = runs_[step.subject];
    ++run.replies;
    ++run.effects;
    Intention& intention = intention_of(step);
    if (intention.is_answered && !run.was_forgotten) return;
    intention.is_answered = true;
    intention.answered_at = step.at;
}

void Ledger::on(const Step& step, const model::ReplyAbsorbed&) { ++runs_[step.subject].absorbed; }

void Ledger::on(const Step& step, const model::DatabaseForgot& forgot) {
    using What = model::DatabaseForgot::What;
    Biography& run = runs_[step.subject];
    run.was_forgotten = true;
    if (forgot.what == What::reply) {
        if (run.replies > 0) --run.replies;
        return;
    }
    if (forgot.what == What::run) {
        const bool was_unfinished = run.has_row && !run.is_terminal();
        sim::ensure(!was_unfinished || unfinished_ > 0, "an unfinished run was counted");
        if (was_unfinished) --unfinished_;
        run.has_row = false;
        run.status = Status::none;
        return;
    }
    set_status(step, run, forgot.now);
}

void Ledger::set_status(const Step& step, Biography& run, Status status) {
    const bool was_unfinished = run.has_row && !run.is_terminal();
    run.status = status;
    const bool is_unfinished = run.has_row && !run.is_terminal();
    if (was_unfinished == is_unfinished) return;
    if (is_unfinished) {
        ++unfinished_;
        return;
    }
    sim::ensure(unfinished_ > 0, "a run that ends was unfinished");
    --unfinished_;
    if (run.is_terminal()) last_progress_ = step.at;
}

// ------------------------------------------------------------------ broker and workers

template <class P>
Biography* Ledger::follow(const Step& step, const P& what) {
    if (places_ != nullptr) places_->pack_old();
    const std::uint64_t pending_before = streams_.pending_rows();
    const std::uint64_t dead_letters_before = streams_.dead_letters();
    streams_.on(step, what);
    const bool is_shorter = streams_.pending_rows() < pending_before;
    if (!model::is_run(step.subject)) {
        if (is_shorter) last_progress_ = step.at;
        return nullptr;
    }
    Biography& run = runs_[step.subject];
    // Without the limit, a message that is republished forever would keep the trial from ending.
    if (is_shorter && run.publications <= hopeful_publications) last_progress_ = step.at;
    run.dead_letters += static_cast<std::uint32_t>(streams_.dead_letters() - dead_letters_before);
    return &run;
}

void Ledger::on(const Step& step, const model::Added& added) {
    if (Biography* const run = follow(step, added)) ++run->publications;
}

void Ledger::on(const Step& step, const model::Delivered& delivered) {
    Biography* const run = follow(step, delivered);
    if (run == nullptr) return;
    if (run->given_to == NodeId::none) run->given_to = step.actor;
    ++run->deliveries;
}

void Ledger::on(const Step& step, const model::Reread& reread) {
    if (Biography* const run = follow(step, reread)) ++run->deliveries;
}

void Ledger::on(const Step& step, const model::Claimed& claimed) {
    Biography* const run = follow(step, claimed);
    if (run == nullptr) return;
    ++run->claims;
    ++run->deliveries;
}

void Ledger::on(const Step& step, const model::Acknowledged& acknowledged) {
    if (Biography* const run = follow(step, acknowledged)) ++run->acknowledgements;
}

void Ledger::on(const Step& step, const model::EntryRemoved& removed) {
    if (Biography* const run = follow(step, removed)) ++run->removals;
}

void Ledger::on(const Step& step, const model::PendingDropped& dropped) {
    if (Biography* const run = follow(step, dropped)) ++run->dropped;
}

void Ledger::on(const Step& step, const model::DeadLettered& dead_lettered) {
    follow(step, dead_lettered);
}

void Ledger::on(const Step& step, const model::BrokerForgot& forgot) {
    if (Biography* const run = follow(step, forgot)) run->was_forgotten = true;
}

void Ledger::on(const Step& step, const model::WorkStarted&) {
    ++runs_[step.subject].executions;
    ++node(step.actor).works;
    ++works_;
}

void Ledger::on(const Step& step, const model::WorkFinished& finished) {
    if (finished.result == model::WorkResult::failed) ++runs_[step.subject].failures;
    NodeTally& worker = node(step.actor);
    if (worker.works == 0) return;
    sim::ensure(works_ > 0, "a worker's work is among all works");
    --worker.works;
    --works_;
}

// ------------------------------------------------------------------ sums

namespace {

void add(Totals& totals, const Biography& run) {
    const auto one_if = [](bool claim) { return std::uint64_t{claim ? 1u : 0u}; };
    totals.accepted += one_if(run.was_accepted);
    totals.told += one_if(run.was_told);
    totals.published += run.publications;
    totals.delivered += run.deliveries;
    totals.claimed += run.claims;
    totals.executions += run.executions;
    totals.failures += run.failures;
    totals.effects += run.effects;
    totals.absorbed += run.absorbed;
    totals.acknowledged += run.acknowledgements;
    totals.recovered += one_if((run.deliveries > 1 || run.claims > 0) && run.replies == 1);
    totals.forgotten += one_if(run.was_forgotten);
    totals.done += one_if(run.status == Status::done);
    totals.failed += one_if(run.status == Status::failed);
    totals.replies += run.replies;
    totals.lost +=
        one_if((run.has_row || run.was_told) && run.replies == 0 && run.status != Status::failed);
    totals.duplicated += run.replies > 1 ? run.replies - 1 : 0;
    totals.unexpected += run.was_accepted ? 0 : run.effects;
}

/// Whether the work on a message with this content can never succeed.
bool is_hopeless(model::Content content) {
    return content == model::Content::poison || content == model::Content::killer;
}

/// The combined outcome of one message. A user's retries can give it several run ids.
struct Handled {
    std::uint64_t replies = 0;
    std::uint64_t executions = 0;
    std::uint64_t failures = 0;
    bool has_failed = false;
    bool is_owed = false;
    bool was_redelivered = false;

    void add(const Biography& run) {
        replies += run.replies;
        executions += run.executions;
        failures += run.failures;
        has_failed |= run.status == Status::failed;
        is_owed |= run.has_row || run.was_told;
        was_redelivered |= run.deliveries > 1;
    }
};

}  // namespace

[[gnu::flatten]] Outcomes Ledger::outcomes() const {
    const auto one_if = [](bool claim) { return std::uint64_t{claim ? 1u : 0u}; };
    Outcomes all;
    const std::uint32_t handlings = runs_.handlings();
    intentions_.for_each([&](Subject subject, const Intention& intention) {
        if (intention.attempts == 0) return;
        Handled message;
        for (std::uint32_t handling = 1; handling <= handlings; ++handling) {
            const Subject run = model::run_of(sim::number_of(subject), handling);
            if (runs_.may_have(run)) message.add(runs_.copy_of(run));
        }
        ++all.messages;
        all.lost += one_if(message.is_owed && message.replies == 0 && !message.has_failed);
        all.answered_twice += one_if(message.replies > 1);
        all.worked_twice += one_if(message.executions > message.failures + 1);
        all.redelivered += one_if(message.was_redelivered);
        if (intention.content == model::Content::poison)
            all.poison_executions = std::max(all.poison_executions, message.executions);
        if (message.replies > 0) {
            all.waits.add(intention.answered_at - intention.submitted_at);
        } else if (!is_hopeless(intention.content)) {
            all.waits.add_unanswered();
        }
    });
    return all;
}

[[gnu::flatten]] Totals Ledger::totals() const {
    Totals totals = totals_;
    runs_.for_each_value([&](std::uint32_t, const Biography& run) { add(totals, run); });
    totals.unexpected += streams_.strays();
    totals.dead_lettered = streams_.dead_letters();
    totals.pending = streams_.pending_rows();
    totals.unread = streams_.unread();
    return totals;
}

template <class Visit>
void Ledger::for_each_run_of(MessageRange messages, Visit visit) const {
    const std::uint32_t last = last_of(messages);
    for (std::uint32_t number = messages.first; number <= last; ++number)
        for (std::uint32_t handling = 1; handling <= runs_.handlings(); ++handling)
            visit(model::run_of(number, handling), runs_.copy_of(model::run_of(number, handling)));
}

Totals Ledger::totals(MessageRange messages) const {
    Totals totals;
    const std::uint32_t last = last_of(messages);
    for (std::uint32_t number = messages.first; number <= last; ++number) {
        const Intention intention = intentions_.copy_of(model::run_of(number, 1));
        if (intention.attempts == 0) continue;
        ++totals.intentions;
        totals.attempted += intention.attempts;
    }
    for_each_run_of(messages, [&](Subject subject, const Biography& run) {
        add(totals, run);
        totals.dead_lettered += run.dead_letters;
        totals.pending += streams_.is_pending(subject) ? 1 : 0;
    });
    return totals;
}

std::vector<std::uint64_t> Ledger::shares(MessageRange messages) const {
    std::map<NodeId, std::uint64_t> by_worker;
    for_each_run_of(messages, [&](Subject, const Biography& run) {
        if (run.given_to != NodeId::none) ++by_worker[run.given_to];
    });
    std::vector<std::uint64_t> shares;
    shares.reserve(by_worker.size());
    for (const auto& [worker, share] : by_worker) shares.push_back(share);
    std::ranges::sort(shares, std::ranges::greater{});
    return shares;
}

std::span<const NamedTotal> named_totals() {
    static constexpr std::array all = {
        NamedTotal{"intentions", &Totals::intentions},
        NamedTotal{"attempted", &Totals::attempted},
        NamedTotal{"accepted", &Totals::accepted},
        NamedTotal{"told", &Totals::told},
        NamedTotal{"published", &Totals::published},
        NamedTotal{"delivered", &Totals::delivered},
        NamedTotal{"claimed", &Totals::claimed},
        NamedTotal{"executions", &Totals::executions},
        NamedTotal{"failures", &Totals::failures},
        NamedTotal{"effects", &Totals::effects},
        NamedTotal{"absorbed", &Totals::absorbed},
        NamedTotal{"refused", &Totals::refused},
        NamedTotal{"acknowledged", &Totals::acknowledged},
        NamedTotal{"recovered", &Totals::recovered},
        NamedTotal{"forgotten", &Totals::forgotten},
        NamedTotal{"done", &Totals::done},
        NamedTotal{"failed", &Totals::failed},
        NamedTotal{"replies", &Totals::replies},
        NamedTotal{"lost", &Totals::lost},
        NamedTotal{"duplicated", &Totals::duplicated},
        NamedTotal{"unexpected", &Totals::unexpected},
        NamedTotal{"dead_lettered", &Totals::dead_lettered},
        NamedTotal{"pending", &Totals::pending},
        NamedTotal{"unread", &Totals::unread},
    };
    static_assert(sizeof(Totals) == all.size() * sizeof(std::uint64_t), "no total lacks a name");
    return all;
}

}  // namespace redeliver::properties

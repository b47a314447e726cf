// Implements SystemKind for the chat system. Searches, explanations and reports use the system
// through that interface.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "model/operations.h"
#include "model/subjects.h"
#include "properties/chat/panel.h"
#include "properties/chat/rare_paths.h"
#include "properties/chat/traffic.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/chat/chat_world.h"
#include "scenarios/chat/keys.h"
#include "scenarios/chat/lives.h"
#include "scenarios/chat/orders.h"
#include "scenarios/chat/sizes.h"
#include "scenarios/chat/step_texts.h"
#include "scenarios/format/scenario_fields.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/system_kind.h"
#include "sim/made.h"

namespace redeliver::scenarios {

namespace {

bool same_terms(const properties::Terms& one, const properties::Terms& other) {
    return one.poison_threshold == other.poison_threshold &&
           one.stream_bound == other.stream_bound && one.excuse == other.excuse;
}

std::vector<Total> totals_of(const properties::Totals& totals) {
    const auto named = properties::named_totals();
    std::vector<Total> all(named.size());
    for (std::size_t index = 0; index < named.size(); ++index)
        all[index] = {named[index].name, totals.*named[index].value};
    return all;
}

std::vector<ReachedPath> paths_of(const properties::RarePaths& paths) {
    const auto& named = properties::rare_paths();
    std::array<ReachedPath, properties::rare_path_count> all;
    for (std::size_t index = 0; index < all.size(); ++index)
        all[index] = {named[index].name, paths.counts()[index]};
    return {all.begin(), all.end()};
}

bool is_owed(const PromiseVerdict& promise) {
    return promise.verdict.holds == properties::Holds::violated &&
           promise.verdict.breach == properties::Breach::owed;
}

/// Decides when a chat trial ends, and collects its verdicts. A trial ends when no work is left, or
/// when nothing has made progress for the time that `quiet_of` returns.
class ChatReferee final : public Referee {
public:
    void watch(Deployment& deployment, const Scenario& scenario, const Plan& plan,
               Judges judges) override {
        world_ = &deployment.world();
        quiet_ = quiet_of(scenario);
        expect(scenario, plan);
        seat_panel({.poison_threshold = scenario.system.worker.poison_threshold,
                    .stream_bound = scenario.stream_bound,
                    .excuse = scenario.expect.excuse});
        judges_ = judges;
        if (judges == Judges::yes) {
            panel_->watch(world_->recorder(), {.broker = broker_node, .database = database_node});
        } else {
            panel_->keep_ledger(world_->recorder());
        }
    }

    void expect(const Scenario& scenario, const Plan& plan) {
        messages_ = plan.messages.size();
        last_input_or_fault_ = sim::at(faults_until(scenario));
        for (const Message& message : plan.messages)
            last_input_or_fault_ = std::max(last_input_or_fault_, message.at);
    }

    std::optional<sim::Ending> ending(sim::Instant now) const override {
        if (ledger().intentions() < messages_) return {};
        if (ledger().submissions_under_way() > 0) return {};
        // Also wait for paused nodes: a worker that was paused after its work can still do harm
        // with its next request, for example by storing a second reply.
        if (ledger().is_settled() && world_->network().in_flight_about_subjects() == 0 &&
            world_->injector().table().timed_left() == 0 && world_->loop().paused_nodes() == 0)
            return sim::Ending::settled;
        if (now >= std::max(ledger().last_progress(), last_input_or_fault_) + quiet_ &&
            now >= world_->injector().repair_time() + quiet_)
            return sim::Ending::quiet;
        return {};
    }

    Unfinished unfinished() const override {
        return {.until = last_input_or_fault_ + quiet_, .count = &ledger().unfinished_runs()};
    }

    std::uint64_t submitted() const override { return ledger().intentions(); }

    Judged judge(const Scenario& scenario, sim::Ending ending) override {
        Judged judged = judge_promises(scenario, ending);
        judged.totals = totals_of(ledger().totals());
        judged.outcomes = ledger().outcomes();
        for (const Check& check : scenario.expect.checks) {
            std::string shared;
            for (const std::uint64_t share : ledger().shares({check.first, check.last}))
                shared += fmt::format("{}{}", shared.empty() ? "" : " + ", share);
            judged.checks.push_back(
                {totals_of(ledger().totals({check.first, check.last})), std::move(shared)});
        }
        return judged;
    }

    Judged judge_promises(const Scenario&, sim::Ending ending) override {
        Judged judged;
        if (judges_ != Judges::yes) return judged;
        const auto& promises = properties::promises();
        judged.verdicts.reserve(promises.size());
        for (std::size_t index = 0; index < promises.size(); ++index)
            judged.verdicts.emplace_back(sim::Made{[&] {
                return PromiseVerdict{promises[index].name, panel_->conclude(index, ending)};
            }});
        judged.reached = paths_of(panel_->paths());
        if (std::ranges::any_of(judged.verdicts, is_owed)) judged.outcomes = ledger().outcomes();
        return judged;
    }

private:
    void seat_panel(const properties::Terms& wanted) {
        if (panel_ && same_terms(wanted, terms_)) return;
        terms_ = wanted;
        panel_.emplace(terms_);
    }
    const properties::Ledger& ledger() const { return panel_->ledger(); }

    std::optional<properties::Panel> panel_;
    properties::Terms terms_;
    Judges judges_ = Judges::no;
    sim::World* world_ = nullptr;
    std::size_t messages_ = 0;
    Duration quiet_{};
    /// The later of two times: the last planned submission, and the end of the period for injecting
    /// faults.
    sim::Instant last_input_or_fault_{};
};

class PreparedChat final : public PreparedTrial {
public:
    PreparedChat(const Scenario& scenario, sim::StackPool& stacks)
        : scenario_(scenario), chat_(scenario, stacks) {
        referee_.watch(chat_, scenario, {}, Referee::Judges::yes);
        chat_.world().preallocate();
    }

    void load(const Plan& plan, std::uint64_t seed) override {
        chat_.load(plan, seed);
        referee_.expect(scenario_, plan);
    }
    sim::World& world() override { return chat_.world(); }
    Referee& referee() override { return referee_; }

private:
    const Scenario& scenario_;
    ChatReferee referee_;
    ChatWorld chat_;
};

class ChatSystem final : public SystemKind, SearchSupport {
public:
    ChatSystem() {
        steps_.add(step_texts::all());
        for (const model::PartInfo* const part : parts_) steps_.add(part->steps, part->replies);
    }

    std::string_view name() const override { return "chat"; }

    std::string summary() const override {
        return "A chat back end: gateways store messages in PostgreSQL and publish them to a Redis "
               "stream, and workers answer them.";
    }
    std::span<const EmbeddedFile> stories() const override { return embedded_catalog(); }

    std::span<const model::PartInfo* const> parts() const override { return parts_; }
    const model::StepTable& steps() const override { return steps_; }
    sim::KindMask activity() const override {
        return SystemKind::activity() | sim::kinds_of<model::StatusChanged>;
    }
    std::span<const FaultInfo> faults() const override { return orders::faults(); }
    std::optional<model::AdminTargets> admin_targets() const override {
        return model::AdminTargets{.stream = keys::runs,
                                   .group = keys::workers,
                                   .table = keys::runs_table,
                                   .consumer = {}};
    }

    std::vector<Member> members(const Scenario& scenario) const override {
        std::vector<Member> all;
        for (std::string& node : node_names(scenario.system)) {
            const Role role = role_of(scenario.system, node);
            Member& member = all.emplace_back(Member{std::move(node), role});
            if (role == Role::user) member.orders = &orders::of_users;
            if (role == Role::worker) member.orders = &orders::of_workers;
            if (!model::is_server(role)) continue;
            member.part = parts_[role == Role::broker ? 0 : 1];
            member.orders = member.part->orders;
        }
        return all;
    }
    std::vector<std::string> operations(const Scenario&) const override {
        return model::operation_texts();
    }
    Thresholds thresholds(const Scenario& scenario) const override {
        const Worker& worker = scenario.system.worker;
        const Duration gateway = scenario.system.gateway.timeout;
        Thresholds thresholds{.worker_request = worker.timeout,
                              .shortest_request = std::min(gateway, worker.timeout),
                              .longest_request = std::max(gateway, worker.timeout),
                              .idle = worker.idle_threshold,
                              .deliveries = worker.poison_threshold};
        if (uses_leases(worker.deduplicate)) thresholds.lease = worker.lease_time;
        return thresholds;
    }
    void fields(json::Fields& in, Scenario& scenario) const override {
        json::system_fields(in, scenario.system);
    }
    const std::vector<Setting>& settings(const Scenario&) const override {
        return scenarios::settings();
    }
    std::vector<WordSetting> word_settings(const Scenario&) const override {
        return words_of_chat();
    }
    std::vector<std::string> smaller(const Scenario& scenario) const override {
        return small_chat(scenario);
    }
    std::vector<std::string> worker_settings(const Scenario&) const override {
        return {"worker.count"};
    }

    std::vector<Message> messages(const Scenario& scenario, std::uint64_t seed) const override {
        return draw_workload(scenario, seed);
    }
    std::uint64_t message_count(const Scenario& scenario) const override {
        return scenarios::message_count(scenario.workload);
    }
    std::vector<MessageLife> lives(const Recording& recording) const override {
        return lives_of_runs(recording);
    }
    std::unique_ptr<properties::StrainMeter> make_meter() const override {
        return std::make_unique<properties::Traffic>();
    }
    std::optional<std::uint32_t> message_about(const Scenario&,
                                               std::string_view subject) const override {
        const auto run = sim::parse_subject(model::run_series(), subject);
        if (!run) return {};
        return sim::number_of(*run);
    }

    const std::vector<properties::PromiseInfo>& promises() const override {
        return properties::promises();
    }
    std::span<const properties::RarePathInfo> rare_paths() const override {
        return properties::rare_paths();
    }
    const std::vector<std::string>& default_promises() const override {
        static const std::vector<std::string> all = {"exactly_one_reply", "no_run_lost",
                                                     "one_run_per_intention"};
        return all;
    }
    std::vector<std::string> totals() const override {
        return {"intentions",   "attempted",     "accepted",  "told",     "published",
                "delivered",    "executions",    "effects",   "absorbed", "refused",
                "acknowledged", "recovered",     "forgotten", "lost",     "duplicated",
                "unexpected",   "dead_lettered", "pending",   "unread"};
    }
    std::vector<std::string> check_totals() const override {
        return {"attempted",    "accepted",   "told",       "published",     "delivered",
                "claimed",      "executions", "failures",   "effects",       "absorbed",
                "acknowledged", "recovered",  "forgotten",  "done",          "failed",
                "replies",      "lost",       "duplicated", "dead_lettered", "pending"};
    }

    std::unique_ptr<Deployment> deploy(const Scenario& scenario, const Plan& plan,
                                       std::uint64_t seed, sim::StackPool& stacks,
                                       sim::World::Budget budget) const override {
        return std::make_unique<ChatWorld>(scenario, plan, seed, stacks, budget);
    }
    std::unique_ptr<Referee> make_referee() const override {
        return std::make_unique<ChatReferee>();
    }

    const SearchSupport* search_support() const override { return this; }
    std::vector<ActorGroup> actor_groups(const Scenario& scenario,
                                         const Plan& plan) const override {
        return actors_of_chat(scenario.system, plan);
    }
    std::optional<std::string> why_not_exhaustive(const Scenario& scenario,
                                                  std::uint64_t seed) const override {
        return why_chat_is_too_large(scenario, seed);
    }
    std::unique_ptr<PreparedTrial> prepare(const Scenario& scenario,
                                           sim::StackPool& stacks) const override {
        return std::make_unique<PreparedChat>(scenario, stacks);
    }
    bool prepares_alike(const Plan& one, const Plan& other) const override {
        return ChatWorld::losses_in(one) == ChatWorld::losses_in(other);
    }

private:
    std::array<const model::PartInfo*, 2> parts_ = {&model::redis_part(), &model::postgres_part()};
    model::StepTable steps_;
};

}  // namespace

const SystemKind& chat_system() {
    static const ChatSystem chat;
    return chat;
}

}  // namespace redeliver::scenarios

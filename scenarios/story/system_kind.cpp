#include "scenarios/story/system_kind.h"

#include <algorithm>

#include "model/subjects.h"

namespace redeliver::scenarios {

namespace {

std::vector<const SystemKind*>& systems_of(Origin origin) {
    static std::vector<const SystemKind*> of_user;
    static std::vector<const SystemKind*> built_in(built_in_systems().begin(),
                                                   built_in_systems().end());
    return origin == Origin::user ? of_user : built_in;
}

}  // namespace

std::uint64_t Deployment::changes() const {
    std::uint64_t sum = 0;
    for (const model::Part* const part : parts()) sum += part->changes();
    return sum;
}

std::vector<WordSetting> SystemSettings::word_settings(const Scenario& scenario) const {
    std::vector<WordSetting> all;
    for (const Setting& setting : settings(scenario))
        all.push_back({setting.path, {setting.words.begin(), setting.words.end()}});
    return all;
}

const DesignOutline& SystemKind::outline() const {
    static const DesignOutline empty;
    return empty;
}

std::vector<ActorGroup> actor_groups(const Scenario& scenario, const Plan& plan) {
    const SearchSupport* const support = system_of(scenario).search_support();
    return support == nullptr ? std::vector<ActorGroup>() : support->actor_groups(scenario, plan);
}

std::vector<MessageLife> SystemKind::lives(const Recording& recording) const {
    using model::Meaning;
    std::map<sim::Subject, MessageLife> by_message;
    for (const sim::Step& step : recording.steps) {
        const model::StepInfo& info = info_of(recording, step);
        const bool is_work = step.kind == model::WorkStarted::kind;
        if ((info.meaning == Meaning::none && !is_work) || !model::is_run(step.subject)) continue;
        const auto [found, is_new] = by_message.try_emplace(step.subject);
        MessageLife& life = found->second;
        if (is_new) {
            life.name = recording.text(step.subject);
            for (const char* const count :
                 {"attempts", "replies", "effects", "absorbed", "executions", "failures",
                  "publications", "deliveries", "claims", "acknowledgements", "dead_letters",
                  "removals", "dropped"})
                life.counts[count] = 0;
        }
        if (const auto* const request = step.as<model::MessageArrived>()) life.key = request->key;
        if (is_work) ++life.counts["executions"];
        if (info.mark == model::Mark::claim) ++life.counts["claims"];
        switch (info.meaning) {
        case Meaning::accepted: life.accepted = true; break;
        case Meaning::published: ++life.counts["publications"]; break;
        case Meaning::delivered: ++life.counts["deliveries"]; break;
        case Meaning::settled: ++life.counts["acknowledgements"]; break;
        case Meaning::dead_lettered: ++life.counts["dead_letters"]; break;
        case Meaning::dropped: ++life.counts["dropped"]; break;
        case Meaning::none: break;
        }
    }
    std::vector<MessageLife> all;
    all.reserve(by_message.size());
    for (auto& [message, life] : by_message) all.push_back(std::move(life));
    return all;
}

std::unique_ptr<properties::StrainMeter> SystemKind::make_meter() const {
    return std::make_unique<properties::DeliveryMeter>(steps());
}

std::string_view sentence_of(const Scenario& scenario, std::string_view promise) {
    for (const properties::PromiseInfo& info : system_of(scenario).promises_in(scenario))
        if (info.name == promise) return info.promise;
    return {};
}

void add_system(const SystemKind& kind, Origin origin) {
    add_faults_of(kind);
    systems_of(origin).push_back(&kind);
}

const SystemKind* find_system(std::string_view name) {
    for (const Origin origin : {Origin::user, Origin::built_in})
        for (const SystemKind* const kind : systems_of(origin))
            if (kind->name() == name) return kind;
    return nullptr;
}

const std::vector<const SystemKind*>& user_systems() { return systems_of(Origin::user); }

const std::vector<const SystemKind*>& listed_systems() {
    return systems_of(user_systems().empty() ? Origin::built_in : Origin::user);
}

model::FaultLimits fault_limits(const Scenario& scenario) {
    return {system_of(scenario).thresholds(scenario), scenario.faults.longest,
            scenario.faults.replica_lag};
}

std::string_view challenge_of(const Scenario& scenario, std::string_view promise) {
    const auto& all = system_of(scenario).promises_in(scenario);
    const auto found = std::ranges::find(all, promise, &properties::PromiseInfo::name);
    return found == all.end() ? std::string_view() : found->challenge;
}

std::string never_tested(const Scenario& scenario, std::string_view promise) {
    const std::string_view challenge = challenge_of(scenario, promise);
    return std::string(promise) + " was never tested" + (challenge.empty() ? "" : ": ") +
           std::string(challenge);
}

}  // namespace redeliver::scenarios

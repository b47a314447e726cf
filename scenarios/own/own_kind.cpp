#include "scenarios/own/own_kind.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "properties/chat/streams.h"
#include "scenarios/format/fields.h"
#include "scenarios/json/units.h"

namespace redeliver::own {

using namespace std::chrono_literals;
using scenarios::Duration;
using scenarios::FaultKind;
using scenarios::Role;
using scenarios::Scenario;

namespace {

/// A trial of a small system has a few thousand events; whoever needs so many goes round in
/// circles.
constexpr std::uint64_t most_events = 2'000'000;

/// So many processes that end with an exception tell enough: each starts anew and meets the same.
constexpr std::uint64_t enough_throws = 100;

bool is_server(Role role) {
    return role == Role::broker || role == Role::database || role == Role::service;
}

/// After so long without anything new a system is looked at: perhaps nothing is left to do.
constexpr Duration breather = 3s;
/// Who polls sleeps for no longer.
constexpr Duration nap = 1s;

/// `payer-1, payer-2 with redis, card.`
std::string members_text(const std::vector<scenarios::Member>& members) {
    std::vector<std::string_view> actors;
    std::vector<std::string_view> servers;
    for (const scenarios::Member& member : members) {
        if (member.role == Role::actor) actors.push_back(member.name);
        if (is_server(member.role)) servers.push_back(member.name);
    }
    return fmt::format("{}{}{}.", fmt::join(actors, ", "),
                       actors.empty() || servers.empty() ? "" : " with ", fmt::join(servers, ", "));
}

Duration longest_of(const std::set<Duration>& waits) {
    return waits.empty() ? Duration{60s} : *waits.rbegin();
}

TrialListener trial_listener;

/// Ends a trial when nothing is left to do, or when nothing has come about for longer than the
/// system waits for anything.
class OwnReferee final : public scenarios::Referee, private sim::StepSink {
public:
    explicit OwnReferee(const OwnKind& kind) : kind_(kind) {}

    void watch(scenarios::Deployment& deployment, const Scenario& scenario,
               const scenarios::Plan& plan, Judges) override {
        backstage_ = &dynamic_cast<Backstage&>(deployment);
        messages_ = plan.messages.size();
        faults_until_ = sim::at(faults_until(scenario));
        quiet_ = std::max(scenario.quiet, 2 * longest_of(kind_.durations(scenario)));
        next_look_ = {};
        looked_restful_.reset();
        streams_.clear();
        deployment.world().recorder().add_sink(*this, properties::Streams::kinds);
    }
    std::optional<sim::Ending> ending(sim::Instant now) const override {
        if (backstage_->throws() >= enough_throws) return sim::Ending::quiet;
        if (backstage_->sent() < messages_) return {};
        if (now >= std::max(backstage_->last_progress() + breather, next_look_)) {
            next_look_ = now + nap;
            const bool is_at_rest = streams_.unread() + streams_.pending_rows() == 0 &&
                                    backstage_->world().is_at_rest(next_look_);
            // Whoever sleeps for less than that may poll, or be at work: the next look will tell.
            if (is_at_rest && looked_restful_ && *looked_restful_ > backstage_->last_progress())
                return sim::Ending::settled;
            looked_restful_ = is_at_rest ? std::optional(now) : std::nullopt;
        }
        // It may be the worker alone that knows for how long it leaves a message to others.
        const Duration quiet = std::max(quiet_, 2 * backstage_->longest_patience());
        if (now < std::max(backstage_->last_progress(), faults_until_) + quiet) return {};
        return sim::Ending::quiet;
    }
    std::uint64_t submitted() const override { return backstage_->sent(); }
    scenarios::Judged judge(const Scenario&, sim::Ending ending) override {
        return backstage_->judge(ending);
    }

private:
    void observe(const sim::Step& step) override { streams_.observe(step); }

    const OwnKind& kind_;
    Backstage* backstage_ = nullptr;
    properties::Streams streams_;
    mutable sim::Instant next_look_{};
    mutable std::optional<sim::Instant> looked_restful_;
    std::size_t messages_ = 0;
    sim::Instant faults_until_{};
    Duration quiet_{};
};

}  // namespace

void listen_to_trials(TrialListener listener) { trial_listener = std::move(listener); }

OwnKind::OwnKind(std::string name, Backstage::Make make)
    : name_(std::move(name)), make_(std::move(make)), usual_(declared({})) {
    for (const DeclaredSetting& each : usual_.settings) settings_.push_back(each.setting);
}

const Declared& OwnKind::declared(const std::map<std::string, std::string>& settings) const {
    const auto known = known_.find(settings);
    if (known != known_.end()) return known->second;
    Scenario scenario;
    scenario.kind = this;
    scenario.settings = settings;
    const scenarios::Plan nothing{.messages = {}, .faults = {}};
    sim::StackPool stacks;
    const Backstage backstage(make_, scenario, nothing, 1, stacks, {});
    return known_.emplace(settings, backstage.declared()).first->second;
}

std::vector<scenarios::Member> OwnKind::members(const Scenario& scenario) const {
    return declared(scenario.settings).members;
}

std::vector<std::string> OwnKind::operations(const Scenario& scenario) const {
    return declared(scenario.settings).operations;
}

std::set<Duration> OwnKind::durations(const Scenario& scenario) const {
    std::set<Duration> waits;
    for (const DeclaredSetting& each : usual_.settings) {
        if (each.kind != DeclaredSetting::Kind::duration) continue;
        const auto set = scenario.settings.find(each.setting.path);
        const std::string& value =
            set == scenario.settings.end() ? each.setting.usual : set->second;
        waits.insert(scenarios::json::parse_duration(value).value_or(0s));
    }
    return waits;
}

Duration OwnKind::claimed_after(const Scenario& scenario) const {
    if (const auto known = claimed_after_.find(scenario.settings); known != claimed_after_.end())
        return known->second;
    Scenario calm = story().value();
    calm.settings = scenario.settings;
    calm.faults.random.clear();
    const scenarios::Plan plan{.messages = messages(calm, 1), .faults = {}};
    sim::StackPool stacks;
    const auto deployment = deploy(calm, plan, 1, stacks, {});
    OwnReferee referee(*this);
    referee.watch(*deployment, calm, plan, scenarios::Referee::Judges::no);
    deployment->world().run(referee);
    return claimed_after_[scenario.settings] =
               dynamic_cast<Backstage&>(*deployment).longest_patience();
}

scenarios::Thresholds OwnKind::thresholds(const Scenario& scenario) const {
    std::set<Duration> waits = durations(scenario);
    // Otherwise no pause would last until somebody else takes the message.
    if (const Duration claimed = claimed_after(scenario); claimed > longest_of(waits))
        waits.insert(claimed);
    scenarios::Thresholds thresholds{.worker_request = 1s,
                                     .shortest_request = 1s,
                                     .longest_request = 1s,
                                     .idle = longest_of(waits)};
    if (waits.size() > 1) thresholds.lease = *std::next(waits.rbegin());
    return thresholds;
}

void OwnKind::fields(scenarios::json::Fields& in,
                     std::map<std::string, std::string>& settings) const {
    for (const DeclaredSetting& each : usual_.settings) {
        const std::string& path = each.setting.path;
        const auto set = settings.find(path);
        std::string value = set == settings.end() ? each.setting.usual : set->second;
        switch (each.kind) {
        case DeclaredSetting::Kind::duration: {
            Duration duration = scenarios::json::parse_duration(value).value_or(0s);
            in.duration(path, duration, {.least = Duration{each.least}});
            value = scenarios::json::duration_text(duration);
            break;
        }
        case DeclaredSetting::Kind::number: {
            auto number = static_cast<std::uint64_t>(std::stoll(value));
            in.number(path, number,
                      {static_cast<std::uint64_t>(each.least), std::uint64_t{1} << 30});
            value = std::to_string(number);
            break;
        }
        case DeclaredSetting::Kind::word: {
            const std::vector<std::string>& words = each.setting.words;
            const std::vector<std::string_view> views(words.begin(), words.end());
            const auto current =
                static_cast<std::size_t>(std::ranges::find(words, value) - words.begin());
            value = words[in.choose(path, current, views)];
            break;
        }
        }
        if (value == each.setting.usual) {
            settings.erase(path);
        } else {
            settings[path] = value;
        }
    }
}

std::vector<scenarios::Message> OwnKind::messages(const Scenario& scenario, std::uint64_t) const {
    if (!scenario.workload.messages.empty()) return scenario.workload.messages;
    std::vector<scenarios::Message> all;
    const std::size_t count = declared(scenario.settings).messages.size();
    for (std::uint32_t number = 1; number <= count; ++number) all.push_back({.number = number});
    return all;
}

std::optional<std::uint32_t> OwnKind::message_about(const Scenario& scenario,
                                                    std::string_view subject) const {
    const std::vector<std::string>& messages = declared(scenario.settings).messages;
    const auto found = std::ranges::find(messages, subject);
    if (found == messages.end()) return {};
    return static_cast<std::uint32_t>(found - messages.begin()) + 1;
}

std::unique_ptr<scenarios::Deployment> OwnKind::deploy(const Scenario& scenario,
                                                       const scenarios::Plan& plan,
                                                       std::uint64_t seed, sim::StackPool& stacks,
                                                       sim::World::Budget budget) const {
    budget.events = std::min(budget.events, most_events);
    if (trial_listener) trial_listener(scenario, plan, seed);
    return std::make_unique<Backstage>(make_, scenario, plan, seed, stacks, budget);
}

std::unique_ptr<scenarios::Referee> OwnKind::make_referee() const {
    return std::make_unique<OwnReferee>(*this);
}

std::optional<Scenario> OwnKind::story() const {
    Scenario story;
    story.name = name_;
    story.story = members_text(usual_.members);
    story.kind = this;
    story.workload.runs = 0;
    story.seeds = 100;
    const auto has = [&](auto is_wanted) {
        return std::ranges::any_of(usual_.members, is_wanted, &scenarios::Member::role);
    };
    const bool has_actors = has([](Role role) { return role == Role::actor; });
    if (has_actors)
        story.faults.random = {{FaultKind::crash_worker, {0, 2}},
                               {FaultKind::pause_worker, {0, 1}},
                               {FaultKind::pause_near, {0, 1}}};
    // Whoever sends messages can call servers too.
    if (has(is_server) && (has_actors || !usual_.messages.empty())) {
        story.faults.random[FaultKind::lose_request] = {0, 1};
        story.faults.random[FaultKind::lose_reply] = {0, 1};
        if (has_actors)
            for (const FaultKind kind : {FaultKind::reset, FaultKind::cut_off})
                story.faults.random[kind] = {0, 1};
    }
    for (const properties::PromiseInfo& promise : usual_.promises)
        story.expect.holds.emplace_back(promise.name);
    return story;
}

}  // namespace redeliver::own

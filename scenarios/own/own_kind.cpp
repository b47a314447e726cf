#include "scenarios/own/own_kind.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "model/kafka/part/info.h"
#include "scenarios/format/fields.h"
#include "scenarios/json/units.h"
#include "scenarios/own/own_referee.h"
#include "scenarios/own/partition_meter.h"
#include "scenarios/own/row_step.h"

namespace redeliver::own {

using namespace std::chrono_literals;
using model::is_server;
using scenarios::Duration;
using scenarios::FaultKind;
using scenarios::Role;
using scenarios::Scenario;

namespace {

/// The base limit on a trial's events. A trial of a small system has a few thousand, so one that
/// reaches this limit is stuck in a loop.
constexpr std::uint64_t most_events = 2'000'000;
constexpr std::uint64_t events_each = 200;
/// Extra events allowed per node and second for heartbeats, polls and replica fetches. This is
/// enough for one request every 40 ms.
constexpr std::uint64_t background_events = 100;

/// Lists the actors and servers, such as `payer-1, payer-2 with redis, card.`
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

TrialListener trial_listener;

/// Whether both have the same parts (kinds of broker and store), totals, rare paths and number of
/// promises. Settings must not change these, because reports are laid out for the default settings.
bool has_same_shape(const Declared& one, const Declared& other) {
    const auto name = [](const auto& each) { return each.name; };
    return one.parts == other.parts && one.totals == other.totals &&
           std::ranges::equal(one.paths, other.paths, {}, name, name) &&
           one.promises.size() == other.promises.size();
}

std::vector<std::string> promises_to_hold(const std::vector<properties::PromiseInfo>& all,
                                          std::optional<std::span<const std::string_view>> chosen) {
    std::vector<std::string> names;
    names.reserve(all.size());
    for (const properties::PromiseInfo& each : all) names.emplace_back(each.name);
    if (!chosen) return names;
    for (const std::string_view name : *chosen)
        if (std::ranges::count(names, name) == 0)
            throw std::logic_error(
                fmt::format("default_promises names '{}', but the promises are {}", name,
                            fmt::join(names, ", ")));
    // The first promise, `nobody_throws`, always stays in the list: a trial with an exception must
    // not pass.
    std::erase_if(names, [&](const std::string& name) {
        return name != all.front().name && std::ranges::count(*chosen, name) == 0;
    });
    return names;
}

}  // namespace

Duration longest_of(const std::set<Duration>& waits) {
    return waits.empty() ? Duration{60s} : *waits.rbegin();
}

std::string story_name(std::string_view type) {
    std::string name;
    for (const char each : type) {
        const bool is_capital = each >= 'A' && each <= 'Z';
        const bool is_plain = (each >= 'a' && each <= 'z') || (each >= '0' && each <= '9');
        if ((is_capital || !is_plain) && !name.empty() && name.back() != '-') name += '-';
        if (is_capital) name += static_cast<char>(each - 'A' + 'a');
        if (is_plain) name += each;
    }
    return name;
}

void listen_to_trials(TrialListener listener) { trial_listener = std::move(listener); }

OwnKind::OwnKind(std::string name, SystemContext::Make make, const Traits& traits)
    : name_(std::move(name)), make_(std::move(make)), traits_(traits), usual_(declared({})) {
    for (const DeclaredSetting& each : usual_.settings) settings_.push_back(each.setting);
    if (std::ranges::none_of(settings_, [](const auto& each) { return each.without.has_value(); }))
        for (scenarios::Setting& each : settings_)
            if (!each.mistakes.empty() && std::ranges::count(each.mistakes, each.usual) == 0)
                each.without = each.mistakes.front();
    promise_names_ = promises_to_hold(usual_.promises, traits.default_promises);
    for (properties::PromiseInfo& each : usual_.promises)
        each.is_cost = std::ranges::count(promise_names_, each.name) == 0;
    if (usual_.workload) steps_.add(row_steps());
    for (const model::PartInfo* const part : usual_.parts) steps_.add(part->steps, part->replies);
}

std::string OwnKind::summary() const {
    return traits_.summary.empty() ? members_text(usual_.members) : std::string(traits_.summary);
}

const Declared& OwnKind::declared(const std::map<std::string, std::string>& settings) const {
    const std::lock_guard lock(mutex_);
    const auto known = known_.find(settings);
    if (known != known_.end()) return known->second;
    Scenario scenario;
    scenario.kind = this;
    scenario.settings = settings;
    // Set explicitly, because the default of `faults.until` depends on the declarations that this
    // function is about to collect.
    scenario.faults.until = Duration{};
    const scenarios::Plan nothing{.messages = {}, .faults = {}};
    sim::StackPool stacks;
    const SystemContext system_context(make_, scenario, nothing, 1, stacks, {}, nullptr);
    if (!settings.empty() && !has_same_shape(system_context.declared(), usual_))
        throw std::logic_error(fmt::format(
            "the settings of {} must not change its parts, promises, totals or rare paths", name_));
    return known_.emplace(settings, system_context.declared()).first->second;
}

std::vector<scenarios::Member> OwnKind::members(const Scenario& scenario) const {
    return declared(scenario.settings).members;
}

std::vector<std::string> OwnKind::operations(const Scenario& scenario) const {
    return declared(scenario.settings).operations;
}

Durations OwnKind::durations(const Scenario& scenario) const {
    Durations all;
    for (const DeclaredSetting& each : usual_.settings) {
        if (each.timer == About::Timer::no) continue;
        const Duration value =
            scenarios::json::parse_duration(each.value_in(scenario.settings)).value_or(0s);
        if (each.timer == About::Timer::yes) all.timers.insert(value);
        // Zero switches a threshold off.
        if (each.timer == About::Timer::threshold && value > 0s) all.thresholds.insert(value);
    }
    return all;
}

QuietLimits OwnKind::quiet_limits(const Scenario& scenario) const {
    const Durations all = durations(scenario);
    QuietLimits limits;
    limits.at_rest = std::max(scenario.quiet, 2 * longest_of(all.timers));
    limits.with_work_left = limits.at_rest + declared(scenario.settings).longest_wait;
    if (!all.thresholds.empty())
        limits.with_work_left = std::max(limits.with_work_left, 2 * longest_of(all.thresholds));
    return limits;
}

Duration OwnKind::claimed_after(const Scenario& scenario) const {
    const std::lock_guard lock(mutex_);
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
    deployment->world().loop().run(referee);
    return claimed_after_[scenario.settings] =
               dynamic_cast<SystemContext&>(*deployment).longest_patience();
}

OwnKind::Probed OwnKind::probe(const Scenario& scenario, const scenarios::Message& message,
                               sim::World::Budget budget) const {
    Scenario alone;
    alone.kind = this;
    alone.settings = scenario.settings;
    const scenarios::Plan plan{.messages = {message}, .faults = {}};
    sim::StackPool stacks;
    const auto deployment = deploy(alone, plan, 1, stacks, budget);
    OwnReferee referee(*this);
    referee.watch(*deployment, alone, plan, scenarios::Referee::Judges::no);
    deployment->world().loop().run(referee);
    return {deployment->world().loop().events(), deployment->world().recorder().last(),
            dynamic_cast<SystemContext&>(*deployment).last_progress()};
}

std::vector<std::string> OwnKind::ignored_keys(const Scenario& scenario) const {
    using model::Content;
    using scenarios::Message;
    const scenarios::Workload& workload = scenario.workload;
    const auto lists = [&](const auto& is_meant) {
        return std::ranges::any_of(workload.messages, is_meant);
    };
    std::optional<Probed> ordinary;
    const auto changes_nothing = [&](const Message& special) {
        if (!ordinary) ordinary = probe(scenario, {}, {});
        return probe(scenario, special, {.events = ordinary->events + 1}) == ordinary;
    };
    std::vector<std::string> keys;
    for (const auto& [content, count, key, word] :
         {std::tuple{Content::poison, workload.poison, "workload.poison", "poison"},
          {Content::killer, workload.killers, "workload.killers", "killer"},
          {Content::flaky, workload.flaky, "workload.flaky", "flaky"}}) {
        const bool is_listed =
            lists([meant = content](const Message& each) { return each.content == meant; });
        if ((count > 0 || is_listed) && changes_nothing({.content = content, .failures = 1}))
            keys.push_back(count > 0 ? key : fmt::format("a message's content \"{}\"", word));
    }
    // Probe with an odd duration, which will not equal the system's own work time by chance.
    if (lists([](const Message& each) { return each.work_time.has_value(); }) &&
        changes_nothing({.work_time = Duration{1'234'567}}))
        keys.emplace_back("a message's work_time");
    if (lists([](const Message& each) { return each.user != 1; }))
        keys.emplace_back("a message's user");
    const Scenario defaults;
    if (scenario.stream_bound != defaults.stream_bound) keys.emplace_back("stream_bound");
    if (scenario.expect.excuse != defaults.expect.excuse) keys.emplace_back("expect.excuse");
    return keys;
}

std::vector<std::string> OwnKind::worker_settings(const Scenario& scenario) const {
    const std::optional<scenarios::Capacity> workers = capacity(scenario);
    if (!workers || !std::ranges::contains(settings_, workers->setting, &scenarios::Setting::path))
        return {};
    return {workers->setting};
}

std::unique_ptr<properties::StrainMeter> OwnKind::make_meter() const {
    // Use the partition meter only with Kafka: a user's own broker or store may reuse Kafka's step
    // kind numbers.
    if (std::ranges::count(usual_.parts, &model::kafka::kafka_part()) == 0)
        return SystemKind::make_meter();
    return make_partition_meter(steps_);
}

scenarios::Thresholds OwnKind::thresholds(const Scenario& scenario) const {
    const Durations declared = durations(scenario);
    std::set<Duration> waits = declared.thresholds;
    if (waits.empty()) {
        waits = declared.timers;
        // Add the idle time after which workers claim a pending message (XAUTOCLAIM). Without it,
        // no injected pause would be long enough for another worker to take a message over.
        if (const Duration claimed = claimed_after(scenario); claimed > longest_of(waits))
            waits.insert(claimed);
    }
    scenarios::Thresholds thresholds{.worker_request = 1s,
                                     .shortest_request = 1s,
                                     .longest_request = 1s,
                                     .idle = longest_of(waits)};
    if (waits.size() > 1) thresholds.lease = *std::next(waits.rbegin());
    return thresholds;
}

void OwnKind::fields(scenarios::json::Fields& in, Scenario& scenario) const {
    for (const DeclaredSetting& each : usual_.settings) each.field(in, scenario.settings);
    try {
        declared(scenario.settings);
    } catch (const Refusal& refusal) {
        in.reject(refusal.setting(), refusal.what());
    }
}

std::vector<scenarios::Message> OwnKind::messages(const Scenario& scenario,
                                                  std::uint64_t seed) const {
    if (usual_.workload) return draw_workload(scenario, seed);
    if (!scenario.workload.messages.empty()) return scenario.workload.messages;
    std::vector<scenarios::Message> all;
    const std::size_t count = declared(scenario.settings).messages.size();
    for (std::uint32_t number = 1; number <= count; ++number) all.push_back({.number = number});
    return all;
}

std::uint64_t OwnKind::message_count(const Scenario& scenario) const {
    return usual_.workload ? scenarios::message_count(scenario.workload)
                           : messages(scenario, 1).size();
}

std::vector<std::string> OwnKind::smaller(const Scenario& scenario) const {
    constexpr std::uint32_t few = 3;
    if (!usual_.workload) return {};
    return {"faults.pinned=[]", small_workload(scenario.workload, few)};
}

std::optional<std::uint32_t> OwnKind::message_about(const Scenario& scenario,
                                                    std::string_view subject) const {
    if (usual_.workload) {
        const std::uint32_t number = sim::number_in({.prefix = *usual_.workload}, subject);
        return number == 0 ? std::nullopt : std::optional(number);
    }
    const std::vector<std::string>& messages = declared(scenario.settings).messages;
    const auto found = std::ranges::find(messages, subject);
    if (found == messages.end()) return {};
    return static_cast<std::uint32_t>(found - messages.begin()) + 1;
}

std::uint64_t OwnKind::event_limit(const Scenario& scenario, const scenarios::Plan& plan) const {
    const std::uint64_t limit = std::max(most_events, events_each * plan.messages.size());
    const auto has_background = [](const model::PartInfo* part) {
        return !part->background.empty();
    };
    if (std::ranges::none_of(usual_.parts, has_background)) return limit;
    // Background traffic goes on for as long as the trial does, whatever becomes of the messages.
    Duration busy = std::max(faults_until(scenario), declared(scenario.settings).last_operation);
    for (const scenarios::Message& message : plan.messages)
        busy = std::max(busy, message.at.time_since_epoch() + message.work_time.value_or(0s));
    if (!scenario.faults.until)
        for (const sim::Fault& fault : plan.faults) busy += length_of(fault.what);
    const auto seconds =
        static_cast<std::uint64_t>((busy + quiet_limits(scenario).with_work_left) / 1s);
    return limit + background_events * seconds * declared(scenario.settings).members.size();
}

std::unique_ptr<scenarios::Deployment> OwnKind::deploy(const Scenario& scenario,
                                                       const scenarios::Plan& plan,
                                                       std::uint64_t seed, sim::StackPool& stacks,
                                                       sim::World::Budget budget) const {
    budget.events = std::min(budget.events, event_limit(scenario, plan));
    if (trial_listener) trial_listener(scenario, plan, seed);
    return std::make_unique<SystemContext>(make_, scenario, plan, seed, stacks, budget,
                                           &declared(scenario.settings));
}

std::unique_ptr<scenarios::Referee> OwnKind::make_referee() const {
    return std::make_unique<OwnReferee>(*this);
}

std::optional<Scenario> OwnKind::story() const {
    Scenario story;
    story.name = name_;
    story.story = summary();
    story.kind = this;
    if (!usual_.workload) story.workload.runs = 0;
    story.seeds = 100;
    const auto has = [&](auto is_wanted) {
        return std::ranges::any_of(usual_.members, is_wanted, &scenarios::Member::role);
    };
    const bool has_actors = has([](Role role) { return role == Role::actor; });
    if (has_actors)
        story.faults.random = {{FaultKind::crash_worker, {0, 2}},
                               {FaultKind::pause_worker, {0, 1}},
                               {FaultKind::pause_near, {0, 1}}};
    // The sender of the messages can call servers too, so requests can be lost even without actors.
    if (has(is_server) && (has_actors || !usual_.messages.empty() || usual_.workload)) {
        story.faults.random[FaultKind::lose_request] = {0, 1};
        story.faults.random[FaultKind::lose_reply] = {0, 1};
        if (has_actors)
            for (const FaultKind kind : {FaultKind::reset, FaultKind::cut_off})
                story.faults.random[kind] = {0, 1};
    }
    story.expect.holds = promise_names_;
    return story;
}

}  // namespace redeliver::own

#include "explore/explain/proof_trials.h"

#include <algorithm>
#include <array>

#include "explore/search/enumeration.h"
#include "explore/search/overlaps.h"
#include "explore/search/variants.h"
#include "explore/trial/knobs.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"

namespace redeliver::explore {

namespace {

constexpr std::array always_tried = {FaultVariant::crash, FaultVariant::crash_server,
                                     FaultVariant::lose_request, FaultVariant::lose_reply,
                                     FaultVariant::long_pause};

FaultClass class_with(const sim::What& what, Role target) {
    FaultClass kind{.effect = what.index()};
    if (const auto* const crash = std::get_if<sim::Crash>(&what);
        crash != nullptr && crash->of == sim::CrashOf::machine)
        kind.detail = "machine";
    if (const auto* const order = std::get_if<sim::Order>(&what))
        kind.detail = order->words.substr(0, order->words.find(' '));
    if (const auto* const fail = std::get_if<sim::Fail>(&what);
        fail != nullptr && fail->repeat != sim::Fail::Repeat::never)
        kind.detail = "repeated";
    if (model::is_server(target) && !std::holds_alternative<sim::Partition>(what))
        kind.target = target;
    return kind;
}

std::set<FaultClass> classes_in(const Scenario& story) {
    std::set<FaultClass> all;
    const std::vector<Member> members = system_of(story).members(story);
    for (const sim::Fault& fault : story.faults.pinned) all.insert(class_of(fault, members));
    for (const auto& [kind, intensity] : story.faults.random) {
        if (intensity.most == 0) continue;
        const FaultInfo& info = scenarios::info_of(kind);
        const sim::What what = info.effect({}, {});
        bool has_server = false;
        for (const auto& [whom, role] : {std::pair{Whom::broker, Role::broker},
                                         {Whom::database, Role::database},
                                         {Whom::service, Role::service}}) {
            if (info.whom != whom && info.whom != Whom::server) continue;
            all.insert(class_with(what, role));
            has_server = true;
        }
        if (!has_server) all.insert(class_with(what, Role::nobody));
    }
    return all;
}

/// A small workload based on the plan's messages, which keep their content. It has at least two
/// messages, all in one session, so that one can overtake another.
std::vector<Message> few_messages(const Plan& plan, bool share_rows) {
    std::vector<Message> few = plan.messages;
    std::ranges::stable_partition(
        few, [](const Message& each) { return each.content != model::Content::healthy; });
    // With shared rows, keep all messages: it may take them all to bring a counter to its limit.
    few.resize(std::max<std::size_t>(2, share_rows ? few.size() : 0));
    if (few.back().content != model::Content::healthy) few.emplace_back();
    for (std::uint32_t index = 0; index < few.size(); ++index) {
        few[index].number = index + 1;
        few[index].user = few[index].session = 1;
        few[index].at = sim::at(100ms * (index + 1));
    }
    return few;
}

Scenario small_story(Scenario story, const Plan& plan, const std::string& setting) {
    story.faults.pinned.clear();
    story.faults.random.clear();
    story.faults.until = story.faults.start_until = std::nullopt;
    story.schedule = {};
    story.expect.checks.clear();
    const std::vector<std::string> smaller = system_of(story).smaller(story);
    for (const std::string& each : smaller) {
        try {
            apply_setting(story, each);
        } catch (const BadInput&) {
            continue;  // The story needs what this setting would remove.
        }
    }
    if (!setting.empty()) apply_setting(story, setting);
    // A system with no `smaller` settings defines its own messages, so keep its workload.
    const bool share_rows = !outline_of(story).shared_operations.empty();
    if (!smaller.empty()) story.workload = {.runs = 0, .messages = few_messages(plan, share_rows)};
    // A script's rows are shared across sessions too.
    if (!smaller.empty() && outline_of(story).script != nullptr)
        story.workload.messages.back().session = 2;
    return story;
}

std::uint32_t workers_for(const std::vector<Message>& messages) {
    return std::max(3U, static_cast<std::uint32_t>(messages.size()));
}

}  // namespace

std::string group_of(std::string_view node) { return std::string(node.substr(0, node.rfind('-'))); }

FaultClass class_of(const sim::Fault& fault, const std::vector<Member>& members) {
    if (fault.target.empty()) return class_with(fault.what, Role::nobody);
    const auto found = std::ranges::find(members, group_of(fault.target),
                                         [](const Member& each) { return group_of(each.name); });
    // A target that is not a member is a selector, such as `leader`, and means a broker.
    return class_with(fault.what, found == members.end() ? Role::broker : found->role);
}

ProofTrials::ProofTrials(TrialRunner& runner, const Scenario& story, const Case& broken,
                         const std::string& setting)
    : ProofTrials(runner, story, broken, small_story(story, broken.plan, setting)) {}

std::optional<ProofTrials> ProofTrials::with_many_workers(TrialRunner& runner,
                                                          const Scenario& story, const Case& broken,
                                                          const std::string& setting) {
    const Scenario unchanged = small_story(story, broken.plan, "");
    Scenario changed = small_story(story, broken.plan, setting);
    const std::uint32_t many = workers_for(draw_messages(changed, broken.seed));
    bool has_more = false;
    // The workers that the change adds, such as a relay, keep their number.
    for (const std::string& path : system_of(unchanged).worker_settings(unchanged)) {
        const std::optional<std::string> count = value_in(changed, path);
        if (count != value_in(unchanged, path) || setting.starts_with(path + '=')) return {};
        if (!count || std::stoul(*count) >= many) continue;
        try {
            apply_setting(changed, path + '=' + std::to_string(many));
            has_more = true;
        } catch (const BadInput&) {
            continue;  // The system does not allow so many.
        }
    }
    if (!has_more) return {};
    return ProofTrials(runner, story, broken, std::move(changed));
}

std::uint32_t ProofTrials::many_workers() const { return workers_for(trial_.plan.messages); }

ProofTrials::ProofTrials(TrialRunner& runner, const Scenario& story, const Case& broken,
                         Scenario changed) {
    const Scenario& small = trial_.scenario = std::move(changed);
    trial_.seed = broken.seed;
    trial_.plan.messages = draw_messages(small, trial_.seed);
    const TrialResult base = runner.run(small, trial_.plan, trial_.seed, Level::everything);
    events_ = base.events;
    const Recording& recording = *base.recording;
    overlaps_ = overlaps_of(small, trial_.plan.messages, recording, trial_.seed);
    const std::vector<Member> members = system_of(small).members(small);

    std::set<FaultClass> of_case;
    for (const sim::Fault& fault : broken.plan.faults) of_case.insert(class_of(fault, members));
    const std::set<FaultClass> of_story = classes_in(story);
    std::vector<FaultVariant> variants = variants_of(small);
    for (const VariantInfo& info : fault_variants())
        if (info.is_admin_command && has_fault(system_of(small), kind_of(info.variant)) &&
            std::ranges::count(variants, info.variant) == 0)
            variants.push_back(info.variant);

    if (std::ranges::none_of(broken.plan.faults, is_giving_up) &&
        std::ranges::none_of(story.faults.pinned, is_giving_up))
        std::erase(variants, find_variant("user_gives_up"));

    const std::vector<Site> sites = sites_of(recording);
    for (const Single& single : all_singles_at(sites, variants, small, recording)) {
        const Site& site = sites[single.site];
        const sim::Step* const end = recording.find(site.ended);
        const sim::FaultPlan faults = faults_of(single, site, small, recording);
        Entry entry{.fault = faults.front(),
                    .kind = {},
                    .performer = group_of(recording.text(site.performer)),
                    .fires_by = (end == nullptr ? base.end : end->at).time_since_epoch() + 1s};
        entry.kind = class_of(entry.fault, members);
        if (single.user_gives_up) entry.giving_up = faults.back();
        // Always try the kinds that a story cannot list as random: failed steps, and pauses that
        // outlast a timer.
        const bool is_only_for_searches =
            scenarios::info_of(kind_of(single.variant)).placement == model::Placement::never;
        if (is_only_for_searches || std::ranges::count(always_tried, single.variant) > 0 ||
            of_case.contains(entry.kind) || of_story.contains(entry.kind))
            entries_.push_back(entry);
        // Also try each of the case's faults on this server at every request, with its own length.
        if (single.variant != FaultVariant::crash_server) continue;
        for (const sim::Fault& own : broken.plan.faults)
            if (own.target == entry.fault.target &&
                !std::holds_alternative<sim::Partition>(own.what) && own.what != entry.fault.what)
                entries_.push_back({{entry.fault.when, own.what, own.target},
                                    class_of(own, members),
                                    entry.performer,
                                    entry.fires_by});
    }
    std::ranges::stable_partition(entries_,
                                  [&](const Entry& each) { return of_case.contains(each.kind); });
}

Case ProofTrials::with(const Attempt& overlap) const {
    Case trial = trial_;
    trial.plan = overlap.plan;
    trial.seed = overlap.seed;
    return trial;
}

const Case& ProofTrials::with(const Entry& entry) {
    trial_.plan.faults = {entry.fault};
    trial_.scenario.faults.start_until = entry.fires_by;
    if (!entry.giving_up) return trial_;
    // A user notices a lost message only when the request times out, and faults must last so long.
    trial_.plan.faults.push_back(*entry.giving_up);
    trial_.scenario.faults.start_until = entry.fires_by + longest_variant(trial_.scenario);
    return trial_;
}

}  // namespace redeliver::explore

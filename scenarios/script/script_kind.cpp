// The SystemKind of one script with its settings.

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <ranges>
#include <utility>

#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/script_files.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/as_saved.h"
#include "scenarios/json/units.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/own/own_referee.h"
#include "scenarios/pipeline/faults.h"
#include "scenarios/pipeline/repairs.h"
#include "scenarios/script/kind.h"
#include "scenarios/script/trial/script.h"

namespace redeliver::script {

namespace {

namespace json = scenarios::json;
using scenarios::Scenario;

constexpr std::size_t largest_script = 100'000;

own::SystemContext::Make maker_of(std::shared_ptr<const Design> design,
                                  Observer* observer = nullptr) {
    return [design = std::move(design), observer] {
        return std::make_unique<Script>(*design, observer);
    };
}

void read_workload(const Design& design, Scenario& story) {
    if (!design.workload) return;
    json::Reader in(design.given->file.name, *design.workload, "/workload");
    json::workload_fields(in, story.workload, story.system);
    in.finish();
}

/// Runs the first messages without a fault, and adds to the design what that shows.
std::shared_ptr<const Design> observed(Design design) {
    constexpr std::size_t most_messages = 12;
    const auto shared = std::make_shared<Design>(std::move(design));
    Observer observer(*shared->program);
    for (const scenarios::Setting& each :
         shared->servers.settings | std::views::take(shared->own_settings))
        observer.note_setting(each.usual);
    {
        const own::OwnKind kind("script", maker_of(shared, &observer));
        Scenario story;
        story.kind = &kind;
        read_workload(*shared, story);
        scenarios::Plan plan{.messages = kind.messages(story, 1), .faults = {}};
        plan.messages.resize(std::min(plan.messages.size(), most_messages));
        sim::StackPool stacks;
        const auto deployment = kind.deploy(story, plan, 1, stacks, {});
        own::OwnReferee referee(kind);
        referee.watch(*deployment, story, plan, scenarios::Referee::Judges::yes);
        referee.judge(story, deployment->world().loop().run(referee));
        const std::string read =
            dynamic_cast<Script&>(dynamic_cast<own::SystemContext&>(*deployment).system())
                .settings_of_world();
        // A fix must not change the messages, the third parties or what is promised.
        for (scenarios::Setting& each :
             shared->servers.settings | std::views::take(shared->own_settings))
            if (read.contains(' ' + each.path + ' '))
                each.role = scenarios::Setting::Role::limit_of_promise;
    }
    shared->seen = observer.take();
    return shared;
}

/// The arguments of `--set` that switch the setting to another of its values.
std::vector<std::string> other_values(const scenarios::Setting& setting) {
    std::vector<std::string> all;
    for (const std::string& word : setting.words)
        if (word != setting.usual) all.push_back(setting.path + '=' + word);
    // Scripts often use 0 to switch something off.
    const bool is_off = setting.usual == "0" || json::parse_duration(setting.usual) == Duration{};
    if (setting.words.empty() && is_off) all.push_back(setting.path + "=1s");
    return all;
}

std::span<const scenarios::Setting> own_settings(const Design& design) {
    return std::span(design.servers.settings).first(design.own_settings);
}

/// A larger number would only dodge the timing of one fault, so only switches are tried.
std::vector<scenarios::Redesign> redesigns_of(const Design& design) {
    std::vector<scenarios::Redesign> all;
    for (const scenarios::Setting& each : own_settings(design))
        for (const std::string& other : other_values(each))
            if (each.role == scenarios::Setting::Role::choice)
                all.push_back({.settings = {other}, .says = "set " + other, .family = each.path});
    all.append_range(pipeline::durability_repairs(design.servers));
    return all;
}

/// The design must outlive the outline.
scenarios::DesignOutline outline_for(const Design& design,
                                     std::span<const properties::PromiseInfo> promises) {
    scenarios::DesignOutline outline{
        .handler_steps = steps_to_pin(design),
        .coverage_points = design.servers.coverage_points,
        .shared_operations = {design.seen.shared_operations.begin(),
                              design.seen.shared_operations.end()},
        .longest_timer = design.seen.longest_timer(design.longest_pause()),
        .warnings = design.seen.warnings,
        .script = &design.program->file,
        .redesigns = [&design](std::string_view) { return redesigns_of(design); }};
    for (const properties::PromiseInfo& each :
         promises | std::views::drop(1) | std::views::take(design.promises.size()))
        outline.declared_promises.emplace_back(each.name);
    for (const scenarios::Setting& each : own_settings(design))
        outline.alternative_settings.append_range(other_values(each));
    return outline;
}

class ScriptKind final : public own::OwnKind {
public:
    ScriptKind(const std::shared_ptr<const Design>& design, json::Value written)
        : OwnKind("script", maker_of(design),
                  {.summary = "A design in JavaScript.", .runs_in_threads = true}),
          design_(design),
          written_(std::move(written)),
          outline_(outline_for(*design, promises())) {}

    const Design& design() const { return *design_; }

    void fields(json::Fields& in, Scenario& scenario) const override {
        auto* const writer = dynamic_cast<json::Writer*>(&in);
        if (writer == nullptr) return kind().fields(in, scenario);
        for (const json::Value& member : written_.children) writer->add(member.key, member);
    }
    const std::vector<scenarios::Setting>& settings(const Scenario&) const override {
        return design_->servers.settings;
    }
    /// The few messages of a baseline may all draw one key, and then no fault would meet two keys.
    std::vector<scenarios::Message> messages(const Scenario& story,
                                             std::uint64_t seed) const override {
        std::vector<scenarios::Message> all = OwnKind::messages(story, seed);
        const scenarios::Workload& load = story.workload;
        if (all.size() > 2 && load.messages.empty() && load.hot_session_percent == 0 &&
            !load.arrivals.are_given() && std::ranges::all_of(all, [&](const auto& each) {
                return each.session == all.front().session;
            }))
            all.back().session = all.back().session % std::max(load.sessions, 1U) + 1;
        return all;
    }
    /// A script's values and races depend on its messages' numbers and keys, so a few are kept as
    /// they are.
    std::vector<std::string> smaller(const Scenario& story) const override {
        constexpr std::uint64_t few = 6;
        return message_count(story) <= few ? std::vector<std::string>() : OwnKind::smaller(story);
    }
    bool nests_settings() const override { return true; }
    const scenarios::DesignOutline& outline() const override { return outline_; }
    std::vector<std::string> worker_settings(const Scenario&) const override {
        std::vector<std::string> paths;
        for (const pipeline::Handler& handler : design_->servers.handlers)
            if (handler.trigger != pipeline::Trigger::request && handler.count > 0)
                paths.push_back("handlers." + handler.name + ".count");
        return paths;
    }
    std::span<const model::FaultInfo> faults() const override {
        return pipeline::pipeline_faults();
    }

private:
    std::shared_ptr<const Design> design_;
    /// The story's `system`, with the script's text and without `kind`.
    json::Value written_;
    scenarios::DesignOutline outline_;
};

/// The text as an editor shows it: without a byte order mark, and with plain line ends.
std::string plain_source(std::string text, const std::string& file) {
    if (text.size() > largest_script)
        throw scenarios::BadInput(
            {file}, fmt::format("found {} bytes, allowed is a script of up to {}", text.size(),
                                largest_script));
    if (const auto why = json::unreadable_as_a_whole(text)) throw scenarios::BadInput({file}, *why);
    if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
    std::erase(text, '\r');
    return text;
}

void read_script(json::Reader& system, Scenario& story) {
    static std::mutex mutex;
    static std::map<std::string, ScriptKind> known;
    const auto kind_for = [](const json::Value& written, const auto& read) -> const ScriptKind& {
        const std::string key = json::setting_text(written);
        if (const auto found = known.find(key); found != known.end()) return found->second;
        return known.try_emplace(key, observed(read()), written).first->second;
    };
    const std::string path = system.text("file").value_or("script.js");
    const auto from_file = system.text(json::script_file_text);
    const auto text = from_file ? from_file : system.text("source");
    if (!text)
        system.reject("file",
                      R"(found no script; name a file that ends in .js, as in "file": "lease.js")");
    const auto given = system.text("given");
    // A case must not depend on the folder in which it was found.
    const std::string file = std::filesystem::path(path).filename().string();
    const std::string source = plain_source(text.value(), file);
    json::Value written = json::object_value();
    const auto add = [&](std::string key, json::Value value) {
        value.key = std::move(key);
        written.children.push_back(std::move(value));
    };
    add("file", json::text_value(file));
    add("source", json::text_value(source));
    if (given) add("given", json::text_value(*given));

    const std::lock_guard lock(mutex);
    const ScriptKind& usual =
        kind_for(written, [&] { return read_design(file, source, given ? &*given : nullptr); });
    for (const scenarios::Setting& each : usual.design().servers.settings) {
        const std::string_view key = std::string_view(each.path).substr(0, each.path.find('.'));
        if (const json::Value* const value = system.take(key);
            value != nullptr && written.find(key) == nullptr)
            add(std::string(key), *value);
    }
    system.finish();
    story.kind = &kind_for(written, [&] { return read_design(usual.design(), system); });
    if (from_file) read_workload(usual.design(), story);
}

}  // namespace

void use_quickjs() { read_scripts_with(read_script); }

}  // namespace redeliver::script

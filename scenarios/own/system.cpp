#include "scenarios/own/system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <stdexcept>
#include <utility>

#include "scenarios/json/units.h"
#include "scenarios/own/backstage.h"

namespace redeliver {

namespace {

sim::Process& running_process(std::string_view call) {
    if (sim::Process* const self = sim::Process::current()) return *self;
    throw std::logic_error(fmt::format("{} was called outside of actors and services", call));
}

}  // namespace

System::System() : backstage_(own::Backstage::current()) {}

void System::actor(std::string name, std::function<void()> body) {
    const auto boot = [this, body = std::move(body)](sim::World& world, sim::NodeId node) {
        world.spawn(node, [this, &body](sim::Process& self) { backstage_.run(self, body); });
    };
    backstage_.add_node({.name = std::move(name), .boot = boot}, scenarios::Role::actor);
}

Duration System::setting(std::string_view name, Duration usual, const About& about) {
    const std::string value =
        backstage_.value_of({.kind = own::DeclaredSetting::Kind::duration,
                             .setting = {.path = std::string(name),
                                         .usual = scenarios::json::duration_text(usual),
                                         .allowed = "a duration",
                                         .meaning = std::string(about.says),
                                         .mistakes = {},
                                         .without = {}},
                             .least = about.least});
    return scenarios::json::parse_duration(value).value_or(usual);
}

int System::setting(std::string_view name, int usual, const About& about) {
    return std::stoi(
        backstage_.value_of({.kind = own::DeclaredSetting::Kind::number,
                             .setting = {.path = std::string(name),
                                         .usual = std::to_string(usual),
                                         .allowed = fmt::format("a number from {} on", about.least),
                                         .meaning = std::string(about.says),
                                         .mistakes = {},
                                         .without = {}},
                             .least = about.least}));
}

std::string System::setting(std::string_view name, std::string_view usual,
                            std::initializer_list<std::string_view> words, const About& about) {
    return backstage_.value_of({.kind = own::DeclaredSetting::Kind::word,
                                .setting = {.path = std::string(name),
                                            .usual = std::string(usual),
                                            .allowed = fmt::format("{}", fmt::join(words, ", ")),
                                            .meaning = std::string(about.says),
                                            .mistakes = about.mistakes,
                                            .without = {},
                                            .words = {words.begin(), words.end()}}});
}

void System::message(const std::string& about, std::function<void()> send) {
    backstage_.add_message(about, std::move(send));
}

void System::actors(const std::string& name, int count, const std::function<void(int)>& body) {
    for (int number = 1; number <= count; ++number)
        actor(fmt::format("{}-{}", name, number), [body, number] { body(number); });
}

void System::workload(std::string prefix, std::function<void(const Arrival&)> send) {
    backstage_.add_workload(std::move(prefix), std::move(send));
}

sim::World& System::world() { return backstage_.world(); }

sim::NodeId System::add_node(const model::Part& part, sim::NodeSpec node, model::Role role) {
    return backstage_.add_node(std::move(node), role, &part);
}

Counter System::total(std::string name) { return Counter(backstage_.add_total(std::move(name))); }

Counter System::rare_path(std::string name, std::string meaning) {
    return Counter(backstage_.add_rare_path(std::move(name), std::move(meaning)));
}

void System::decided(std::string_view setting, MessageId about) {
    backstage_.note_decision(setting, about);
}

std::string System::name_of(MessageId message) const { return backstage_.world().text(message); }

sim::WallTime System::now() { return running_process("now()").wall_now(); }

void System::sleep_for(Duration time) { running_process("sleep_for()").sleep_for(time); }

void System::in_the_end(std::string name, std::string sentence,
                        std::function<std::optional<std::string>()> found) {
    backstage_.promises().add(std::move(name), std::move(sentence), std::move(found));
}

void System::meet(std::string_view event, std::string_view type) { backstage_.meet(event, type); }

own::Moment System::note(std::string_view event, const std::optional<std::string>& about,
                         const std::string& says) {
    return backstage_.note(event, about, says);
}

own::Moment System::note(std::string_view event, std::string_view type, MessageId about,
                         const model::Stored& stored) {
    return backstage_.note(event, type, about, stored);
}

void System::tell(std::string_view event, const own::Moment& moment, const void* value) {
    backstage_.promises().on_event(event, moment, 1, value);
}

void System::promise(const own::PromiseTerms& terms) { backstage_.add_promise(terms); }

void System::promise(std::string name, std::string sentence, std::string_view event,
                     std::function<std::optional<std::string>(const void*)> found) {
    backstage_.promises().add(std::move(name), std::move(sentence), event, std::move(found));
}

}  // namespace redeliver

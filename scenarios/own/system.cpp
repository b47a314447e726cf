#include "scenarios/own/system.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <stdexcept>
#include <utility>

#include "scenarios/json/units.h"
#include "scenarios/own/system_context.h"

namespace redeliver {

namespace {

sim::Process& running_process(std::string_view call) {
    if (sim::Process* const self = sim::Process::current()) return *self;
    throw std::logic_error(fmt::format("{} was called outside of actors and services", call));
}

}  // namespace

std::size_t own::next_event_index() {
    static std::atomic<std::size_t> count = 0;
    return count++;
}

System::System() : system_context_(own::SystemContext::current()) {}

void System::actor(std::string name, std::function<void()> body) {
    const auto boot = [this, body = std::move(body)](sim::World& world, sim::NodeId node) {
        world.spawn(node, [this, &body](sim::Process& self) { system_context_.run(self, body); });
    };
    system_context_.add_node({.name = std::move(name), .boot = boot}, scenarios::Role::actor);
}

// A trial needs only the values of the settings. Their descriptions are built only when the system
// is constructed to collect its declarations (`is_declaring`).

Duration System::setting(std::string_view name, Duration usual, const About& about) {
    if (system_context_.is_declaring())
        system_context_.declare(own::duration_setting(name, usual, about));
    const std::string* const value = system_context_.value_of(name);
    return value == nullptr ? usual : scenarios::json::parse_duration(*value).value_or(usual);
}

int System::setting(std::string_view name, int usual, const About& about) {
    if (system_context_.is_declaring())
        system_context_.declare(own::number_setting(name, usual, about));
    const std::string* const value = system_context_.value_of(name);
    return value == nullptr ? usual : std::stoi(*value);
}

std::string System::setting(std::string_view name, std::string_view usual,
                            std::initializer_list<std::string_view> words, const About& about) {
    if (system_context_.is_declaring())
        system_context_.declare(own::word_setting(name, usual, words, about));
    const std::string* const value = system_context_.value_of(name);
    return value == nullptr ? std::string(usual) : *value;
}

Distribution System::setting(std::string_view name, const Distribution& usual, const About& about) {
    if (system_context_.is_declaring()) {
        own::DeclaredSetting declared = own::distribution_setting(name, usual, about);
        const std::string* const value = system_context_.value_of(name);
        if (value != nullptr) declared.distribution = own::parse_distribution(*value);
        system_context_.declare(std::move(declared));
    }
    return system_context_.distribution_of(name);
}

void System::limits_attempts_to(int attempts) {
    system_context_.retry_loops().set_limit(static_cast<std::uint32_t>(std::max(attempts, 1)));
}

void System::has_capacity(int at_a_time, Duration mean_work_time, std::string setting) {
    system_context_.declare_capacity(
        {static_cast<std::uint64_t>(std::max(at_a_time, 1)), mean_work_time, std::move(setting)});
}

void System::record_accepted(MessageId message) {
    const sim::World& trial = system_context_.world();
    system_context_.promises().on_accepted({trial.recorder().last(), trial.now(), message});
}

Duration System::time_for(MessageId message, const Distribution& time) {
    if (time.shape == Distribution::Shape::fixed) return time.low;
    return time.sample(world().choices().bits(sim::Label{"work time"}, world().key_of(message)));
}

Duration System::longest_work(const Distribution& time) const {
    return std::max(time.longest(), system_context_.longest_own_work());
}

bool System::is_ordinary(MessageId message) const {
    return system_context_.arrivals().special(message) == nullptr;
}

bool System::work_or_fail(MessageId message, const Distribution& time) {
    using model::Content;
    own::ArrivalFeed::Special* const special = system_context_.arrivals().special(message);
    const Content content = special == nullptr ? Content::healthy : special->content;
    const bool fails =
        content == Content::flaky ? special->failures_left > 0 : content != Content::healthy;
    work(message, time_for(message, time),
         fails ? model::WorkResult::failed : model::WorkResult::succeeded);
    if (content == Content::killer) crash();
    if (content == Content::flaky && special->failures_left > 0) --special->failures_left;
    return !fails;
}

void System::wait_for(Duration time) { system_context_.wait_for(time); }

void System::delays_work_by(Duration time) { system_context_.delays_work_by(time); }

void System::refuse(std::string_view setting, const std::string& why) {
    throw own::SystemContext::current().refusal(setting, why);
}

void System::message(const std::string& about, std::function<void()> send) {
    system_context_.add_message(about, std::move(send));
}

void System::actors(const std::string& name, int count, const std::function<void(int)>& body) {
    for (int number = 1; number <= count; ++number)
        actor(fmt::format("{}-{}", name, number), [body, number] { body(number); });
}

void System::workload(std::string prefix, std::function<void(const Arrival&)> send) {
    workload(std::move(prefix), std::string(own::outside), [this, send = std::move(send)] {
        while (const auto arrival = next_arrival()) send(*arrival);
    });
}

void System::workload(std::string prefix, std::string sender, std::function<void()> body) {
    system_context_.add_workload(std::move(prefix), std::move(sender), std::move(body));
}

std::optional<Arrival> System::next_arrival() {
    return system_context_.next_arrival(running_process("next_arrival()"));
}

sim::World& System::world() { return system_context_.world(); }

sim::NodeId System::add_node(const model::Part& part, sim::NodeSpec node, model::Role role) {
    return system_context_.add_node(std::move(node), role, &part);
}

Counter System::total(std::string name) {
    return Counter(system_context_.add_total(std::move(name)));
}

Counter System::rare_path(std::string name, std::string meaning) {
    return Counter(system_context_.add_rare_path(std::move(name), std::move(meaning)));
}

void System::decided(std::string_view setting, MessageId about) {
    system_context_.note_decision(setting, about);
}

std::string System::name_of(MessageId message) const {
    return system_context_.world().text(message);
}

std::optional<MessageId> System::message_named(std::string_view name) const {
    return system_context_.message(name);
}

bool System::had_fault_since(sim::Instant time) {
    return world().injector().last_fault_end() >= time;
}

sim::WallTime System::now() { return running_process("now()").wall_now(); }

void System::sleep_for(Duration time) { running_process("sleep_for()").sleep_for(time); }

void System::work(MessageId about, Duration time, model::WorkResult result) {
    sim::Process& self = running_process("work()");
    const sim::Subject subject = about == MessageId::none ? sim::subject_of(self.node()) : about;
    const std::uint32_t execution = self.world().performed(subject, model::work_operation) + 1;
    self.record(subject, model::WorkStarted{.consumer = sim::Name::none, .execution = execution});
    const auto* const special = own::SystemContext::of(self).arrivals().special(about);
    self.work(model::work_operation, subject,
              special == nullptr ? time : special->work_time.value_or(time));
    self.record(
        subject,
        model::WorkFinished{.consumer = sim::Name::none, .execution = execution, .result = result});
}

void System::spawn(std::function<void()> body) {
    running_process("spawn()");
    own::SystemContext::spawn(std::move(body));
}

void System::crash() { running_process("crash()").die({}); }

void System::in_the_end(std::string name, std::string sentence,
                        std::function<std::optional<std::string>()> found) {
    system_context_.promises().add(std::move(name), std::move(sentence), std::move(found));
}

void System::each_in_the_end(std::string name, std::string sentence,
                             std::function<std::optional<std::string>(MessageId)> found) {
    system_context_.promises().add(std::move(name), std::move(sentence), std::move(found));
}

void System::in_the_end(std::string name, std::string sentence,
                        std::function<std::optional<std::string>()> found,
                        std::function<bool()> was_tested) {
    const std::string promise = std::move(name);
    in_the_end(promise, std::move(sentence), std::move(found));
    system_context_.promises().is_tested_if(promise, std::move(was_tested));
}

void System::each_in_the_end(std::string name, std::string sentence,
                             std::function<std::optional<std::string>(MessageId)> found,
                             std::function<bool()> was_tested) {
    const std::string promise = std::move(name);
    each_in_the_end(promise, std::move(sentence), std::move(found));
    system_context_.promises().is_tested_if(promise, std::move(was_tested));
}

void System::counts_as_accepted(std::string_view table) { system_context_.accept_rows(table); }

void System::meet(const own::EventKind& kind) { system_context_.meet(kind); }

own::Moment System::note(std::string_view event, const std::optional<std::string>& about,
                         const std::string& says) {
    return system_context_.note(event, about, says);
}

void System::tell(const own::EventKind& kind, const own::Moment& moment, const void* value) {
    system_context_.promises().on_event(system_context_.meet(kind).channel, moment, 1, value);
}

void System::record_stored(const own::EventKind& kind, MessageId about, const model::Stored& stored,
                           const void* value) {
    system_context_.store(kind, about, stored, value);
}

void System::count_rows(std::string_view table, const own::EventKind& kind, const void* value) {
    system_context_.count_rows(table, kind, value);
}

void System::promise(const own::PromiseTerms& terms) { system_context_.add_promise(terms); }

void System::promise(std::string name, std::string sentence, std::string_view event,
                     std::function<std::optional<std::string>(const void*)> found) {
    system_context_.promises().add(std::move(name), std::move(sentence), event, std::move(found));
}

}  // namespace redeliver

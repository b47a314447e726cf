#include "scenarios/own/backstage.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "model/actor_steps.h"
#include "model/operations.h"
#include "model/subjects.h"
#include "scenarios/story/plan.h"
#include "sim/ensure.h"
#include "sim/process.h"

namespace redeliver::own {

namespace {

thread_local Backstage* being_made = nullptr;
thread_local Backstage* on_stage = nullptr;  // The one whose trial runs, or is to run next.

/// What an exception that nobody catches is noted as.
constexpr std::string_view thrown = "throws";

constexpr const char* one_source =
    "a system has either one workload() or messages that it names itself";

/// Who sends the messages from outside.
constexpr std::string_view outside = "outside";
constexpr Duration between_messages = std::chrono::milliseconds{10};

sim::World::Configuration world_of(const scenarios::Scenario& scenario, std::uint64_t seed,
                                   sim::World::Budget budget) {
    return {.seed = seed,
            .operations = model::operation_texts(),
            .series = {{.prefix = {}, .written = sim::Series::Written::by_text}},
            .network = {},
            .budget = budget,
            .absent = scenario.faults.absent};
}

}  // namespace

Backstage::Backstage(const Make& make, const scenarios::Scenario& scenario,
                     const scenarios::Plan& plan, std::uint64_t seed, sim::StackPool& stacks,
                     sim::World::Budget budget)
    : scenario_(scenario), plan_(plan), world_(world_of(scenario, seed, budget), stacks) {
    struct Making {
        explicit Making(Backstage& backstage) { being_made = &backstage; }
        ~Making() { being_made = nullptr; }
    };
    {
        const Making making(*this);
        system_ = make();
    }
    look_at_keys();
    declared_.operations = world_.operations();
    declared_.promises = promises_.infos();
    for (const model::Part* const part : parts_)
        for (const std::string& selector : part->selectors()) {
            declared_.selectors.push_back(selector);
            world_.add_selector(selector, [part, selector] { return part->select(selector); });
        }
    if (!messages_.empty() || send_) {
        const auto boot = [this](sim::World& world, sim::NodeId node) {
            world.spawn(node, [this](sim::Process& self) {
                run(self, [&] { send_ ? send_workload(self) : send_named_messages(self); });
            });
        };
        add_node({.name = std::string(outside), .boot = boot}, scenarios::Role::user);
    }
    plan_messages();
    world_.recorder().add_sink(*this);
    world_.arm(plan.faults, sim::at(faults_until(scenario)));
    world_.follow(plan.schedule);
    on_stage = this;
}

Backstage::~Backstage() {
    world_.stop();
    if (on_stage == this) on_stage = nullptr;
}

Backstage& Backstage::current() {
    if (being_made == nullptr)
        throw std::logic_error(
            "a redeliver::System is made by redeliver::check or redeliver::main");
    return *being_made;
}

sim::NodeId Backstage::add_node(sim::NodeSpec spec, scenarios::Role role, const model::Part* part) {
    if (world_.find_node(spec.name))
        throw std::logic_error(fmt::format("two nodes are called {}", spec.name));
    const model::PartInfo* const info = part == nullptr ? nullptr : &part->info();
    declared_.members.push_back({spec.name, role, info, info == nullptr ? nullptr : info->orders});
    if (part != nullptr && std::ranges::count(parts_, part) == 0) parts_.push_back(part);
    if (info != nullptr && std::ranges::count(declared_.parts, info) == 0) {
        declared_.parts.push_back(info);
        kinds_.add(info->steps);
    }
    return world_.add_node(std::move(spec));
}

Duration Backstage::longest_lag(std::string_view server) const {
    return scenarios::longest_lag(plan_, server);
}

void Backstage::run(sim::Process& self, const std::function<void()>& body) {
    std::string what;
    try {
        return body();
    } catch (const sim::Killed&) {
        throw;
    } catch (const sim::HarnessError&) {
        throw;
    } catch (const std::exception& error) {
        what = error.what();
    } catch (...) {
        what = "something that is no std::exception";
    }
    const Moment moment = note(thrown, {}, what);
    ++throws_;
    promises_.on_exception(moment, fmt::format("{} threw: {}", self.name(), what));
    self.die({});
}

void Backstage::spawn(std::function<void()> body) {
    Backstage* const backstage = on_stage;
    sim::Process::current()->spawn(
        [backstage, body = std::move(body)](sim::Process& self) { backstage->run(self, body); });
}

std::string Backstage::value_of(DeclaredSetting declared) {
    const auto set = scenario_.settings.find(declared.setting.path);
    declared_.settings.push_back(std::move(declared));
    return set == scenario_.settings.end() ? declared_.settings.back().setting.usual : set->second;
}

void Backstage::add_message(const std::string& about, std::function<void()> send,
                            std::string says) {
    if (send_) throw std::logic_error(one_source);
    if (!says.empty()) contents_.insert(std::move(says));
    messages_.push_back({world_.subject(about), std::move(send)});
    by_key_.emplace(about, messages_.back().subject);
    declared_.messages.push_back(world_.text(messages_.back().subject));
}

void Backstage::add_workload(std::string prefix, std::function<void(const Arrival&)> send) {
    if (send_ || !messages_.empty()) throw std::logic_error(one_source);
    declared_.workload = prefix;
    series_ = world_.add_series(std::move(prefix));
    send_ = std::move(send);
}

void Backstage::plan_messages() {
    for (const scenarios::Message& each : plan_.messages) {
        if (send_) arrivals_.push_back(&each);
        if (each.number >= 1 && each.number <= messages_.size())
            messages_[each.number - 1].is_planned = true;
    }
    for (const NamedMessage& message : messages_) {
        inputs_.messages[message.subject].is_known = true;
        if (message.is_planned) inputs_.planned.push_back(message.subject);
    }
    std::ranges::stable_sort(arrivals_, {}, &scenarios::Message::at);
    for (const scenarios::Message* const each : arrivals_) {
        const sim::Subject id =
            inputs_.planned.emplace_back(sim::subject_of(series_, each->number));
        inputs_.messages[id] = {.is_known = true,
                                .always_fails = each->content == model::Content::poison ||
                                                each->content == model::Content::killer,
                                .key = each->session,
                                .sent_at = each->at};
    }
}

std::uint64_t& Backstage::add_total(std::string name) {
    if (std::ranges::count(declared_.totals, name) > 0)
        throw std::logic_error(fmt::format("two totals are called {}", name));
    declared_.totals.push_back(forever(std::move(name)));
    return totals_.emplace_back();
}

std::uint64_t& Backstage::add_rare_path(std::string name, std::string meaning) {
    if (std::ranges::count(declared_.paths, name, &properties::RarePathInfo::name) > 0)
        throw std::logic_error(fmt::format("two rare paths are called {}", name));
    declared_.paths.push_back({forever(std::move(name)), forever(std::move(meaning))});
    return paths_.emplace_back();
}

/// The same message may well come again, but three that differ have names of their own.
void Backstage::look_at_keys() const {
    if (by_key_.size() != 1 || contents_.size() < 3) return;
    throw std::logic_error(
        fmt::format("all {} messages are called '{}', by their first field, though they differ: "
                    "begin with what tells them apart",
                    messages_.size(), by_key_.begin()->first));
}

void Backstage::meet(std::string_view event, std::string_view type) {
    const auto known = types_.find(event);
    if (known == types_.end())
        types_.emplace(event, type);
    else if (known->second != type)
        throw std::logic_error(fmt::format("two kinds of events are called {}: {} and {}", event,
                                           known->second, type));
}

void Backstage::add_promise(const PromiseTerms& terms) {
    if (!terms.table.empty() && !tables_.contains(terms.table))
        throw std::logic_error(
            fmt::format("a promise is about the table '{}', which no database has", terms.table));
    promises_.add(terms);
}

sim::Process* Backstage::recorder_of(std::string_view event) {
    sim::Process* const self = sim::Process::current();
    if (self == nullptr)
        throw std::logic_error(
            fmt::format("{} was recorded outside of actors and services", event));
    return self->is_dying() ? nullptr : self;
}

Moment Backstage::note(std::string_view event, const std::optional<std::string>& about,
                       const std::string& says) {
    sim::Process* const self = recorder_of(event);
    if (self == nullptr) return {};
    ++noted_;
    const sim::Subject whom = subject(about);
    const sim::StepNumber step =
        self->record(whom, model::Noted{.what = world_.intern(event), .how = world_.intern(says)});
    return {step, world_.now(), whom};
}

Moment Backstage::note(std::string_view event, std::string_view type, MessageId about,
                       model::Stored stored) {
    sim::Process* const self = recorder_of(event);
    if (self == nullptr) return {};
    stored.type = world_.intern(type);
    return {self->record(about, stored), world_.now(), about};
}

void Backstage::note_decision(std::string_view setting, MessageId about) {
    const auto declared = std::ranges::find_if(
        declared_.settings,
        [&](const DeclaredSetting& each) { return each.setting.path == setting; });
    if (declared == declared_.settings.end())
        throw std::logic_error(fmt::format("decided(\"{}\") names no setting", setting));
    sim::Process* const self = recorder_of("a decision");
    if (self == nullptr) return;
    const auto set = scenario_.settings.find(declared->setting.path);
    const bool is_default = set == scenario_.settings.end();
    self->record(about, model::Chose{.setting = world_.intern(setting),
                                     .value = world_.intern(is_default ? declared->setting.usual
                                                                       : set->second),
                                     .is_default = is_default ? 1U : 0U});
}

std::optional<sim::Subject> Backstage::message(std::string_view about) const {
    if (send_) {
        const std::uint32_t number =
            number_in(world_.series()[series_ - sim::first_free_series], about);
        return number == 0 ? std::nullopt : std::optional(sim::subject_of(series_, number));
    }
    const auto found = by_key_.find(about);
    if (found == by_key_.end()) return {};
    return found->second;
}

void Backstage::note_row(sim::NodeId server, const RowNote& row, sim::Subject about, int more) {
    ++noted_;
    const std::string event = fmt::format("row in {}", row.table);
    const sim::StepNumber step =
        world_.record(server, about,
                      model::Noted{.what = world_.intern(std::string(row.what) + event),
                                   .how = world_.intern(row.says)});
    if (more != 0) promises_.on_event(event, {step, world_.now(), about}, more, nullptr);
}

void Backstage::observe(const sim::Step& step) {
    if (!model::is_run(step.subject)) return;
    last_progress_ = step.at;
    if (const model::Meaning meaning = kinds_.meaning(step.kind); meaning != model::Meaning::none)
        promises_.on_broker(meaning, {step.number, step.at, step.subject});
}

// After a crash, the sender starts again with the message that it was sending, as a producer would.

void Backstage::send_named_messages(sim::Process& self) {
    for (; next_message_ < messages_.size(); ++next_message_) {
        const NamedMessage& message = messages_[next_message_];
        self.sleep_for(between_messages);
        if (!message.is_planned) continue;
        sim::Instant& sent_at = inputs_.messages[message.subject].sent_at;
        if (sent_at == sim::Instant{}) sent_at = self.now();
        message.send();
        ++sent_;
    }
}

void Backstage::send_workload(sim::Process& self) {
    for (; sent_ < arrivals_.size(); ++sent_) {
        const scenarios::Message& message = *arrivals_[sent_];
        if (message.at > self.now()) self.sleep_until(message.at);
        const Arrival arrival{.id = inputs_.planned[sent_],
                              .number = message.number,
                              .key = message.session,
                              .content = message.content,
                              .failures = message.failures};
        for (std::uint32_t time = 0; time < message.submissions; ++time) {
            self.record(arrival.id, model::MessageArrived{
                                        arrival.key, static_cast<std::uint32_t>(arrival.content)});
            send_(arrival);
        }
    }
}

scenarios::Judged Backstage::judge(sim::Ending ending) {
    const bool was_cut_off =
        ending == sim::Ending::out_of_steps || ending == sim::Ending::out_of_time;
    scenarios::Judged judged;
    judged.verdicts =
        promises_.conclude(was_cut_off, std::ranges::all_of(messages_, &NamedMessage::is_planned));
    judged.outcomes = promises_.outcomes(sent_);
    for (std::size_t i = 0; i < totals_.size(); ++i)
        judged.totals.push_back({declared_.totals[i], totals_[i]});
    for (std::size_t i = 0; i < paths_.size(); ++i)
        judged.reached.push_back({declared_.paths[i].name, paths_[i]});
    return judged;
}

}  // namespace redeliver::own

#include "scenarios/own/system_context.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <stdexcept>
#include <utility>

#include "model/actor_steps.h"
#include "model/operations.h"
#include "model/subjects.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/story/plan.h"
#include "sim/ensure.h"
#include "sim/process.h"

namespace redeliver::own {

namespace {

thread_local SystemContext* being_made = nullptr;
thread_local std::vector<SystemContext*> on_stage;  // The live trials of this thread.

/// The event name under which an uncaught exception is recorded.
constexpr std::string_view thrown = "throws";

constexpr const char* one_source =
    "a system has either one workload() or messages that it names itself";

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

SystemContext::SystemContext(const Make& make, const scenarios::Scenario& scenario,
                             const scenarios::Plan& plan, std::uint64_t seed,
                             sim::StackPool& stacks, sim::World::Budget budget,
                             const Declared* known)
    : scenario_(scenario),
      plan_(plan),
      world_(world_of(scenario, seed, budget), stacks),
      known_(known) {
    for (const scenarios::Message& message : plan.messages)
        longest_own_work_ = std::max(longest_own_work_, message.work_time.value_or(Duration{}));
    struct Making {
        explicit Making(SystemContext& system_context) { being_made = &system_context; }
        ~Making() { being_made = nullptr; }
    };
    {
        const Making making(*this);
        system_ = make();
    }
    check_message_ids();
    if (is_declaring()) {
        declared_.operations = world_.operations();
        declared_.promises = promises_.infos();
    }
    for (const model::Part* const part : parts_)
        for (const std::string& selector : part->selectors()) {
            declared_.selectors.push_back(selector);
            world_.add_selector(selector, [part, selector] { return part->select(selector); });
        }
    if (!messages_.empty() || has_workload()) add_sender();
    plan_messages();
    world_.recorder().add_sink(*this);
    scenarios::arm(world_, scenario, plan);
    world_.loop().follow(plan.schedule);
    on_stage.push_back(this);
}

SystemContext::~SystemContext() {
    world_.stop();
    std::erase(on_stage, this);
}

void SystemContext::annotate(model::Recording& recording) {
    annotated_ = &recording;
    recording.hidden_fields = hidden_fields_;
    promises_.annotate(recording);
    std::vector<model::Role> roles;
    std::ranges::transform(declared_.members, std::back_inserter(roles), &scenarios::Member::role);
    attribution_ = std::make_unique<Attribution>(recording, inputs_, kinds_, std::move(roles));
}

SystemContext& SystemContext::current() {
    if (being_made == nullptr)
        throw std::logic_error(
            "a redeliver::System is made by redeliver::check or redeliver::main");
    return *being_made;
}

sim::NodeId SystemContext::add_node(sim::NodeSpec spec, scenarios::Role role,
                                    const model::Part* part) {
    if (world_.find_node(spec.name))
        throw std::logic_error(fmt::format("two nodes are called {}", spec.name));
    const model::PartInfo* const info = part == nullptr ? nullptr : &part->info();
    if (info != nullptr && std::ranges::count(declared_.parts, info) == 0) {
        declared_.parts.push_back(info);
        kinds_.add(info->steps);
    }
    // A node without a name only declares a kind of broker, and is not added. See declare_part.
    if (part != nullptr && spec.name.empty()) return sim::NodeId::none;
    declared_.members.push_back({spec.name, role, info, info == nullptr ? nullptr : info->orders});
    if (part != nullptr && std::ranges::count(parts_, part) == 0) parts_.push_back(part);
    return world_.add_node(std::move(spec));
}

Duration SystemContext::longest_lag(std::string_view server) const {
    return scenarios::longest_lag(plan_, server);
}

namespace {

/// Runs `body`, and returns the text of the exception that it throws, if any. Not inlined:
/// WebAssembly would then count the caller's code as part of the `catch`, where no process may
/// block.
[[gnu::noinline]] std::optional<std::string> exception_of(const std::function<void()>& body) {
    try {
        body();
        return {};
    } catch (const sim::Killed&) {
        throw;
    } catch (const sim::HarnessError&) {
        throw;
    } catch (const scenarios::BadInput&) {
        throw;
    } catch (const std::exception& error) {
        return error.what();
    } catch (...) {
        return "something that is no std::exception";
    }
}

}  // namespace

void SystemContext::run(sim::Process& self, const std::function<void()>& body) {
    if (attribution_) attribution_->forget(self);
    const std::optional<std::string> what = exception_of(body);
    if (!what) return;
    const Moment moment = note(thrown, {}, *what);
    ++throws_;
    promises_.on_exception(moment, fmt::format("{} threw: {}", self.name(), *what));
    self.die({});
}

SystemContext& SystemContext::of(const sim::Process& process) {
    const auto found = std::ranges::find(on_stage, &process.world(),
                                         [](const SystemContext* each) { return &each->world_; });
    sim::ensure(found != on_stage.end(), "a trial runs on the thread that made it");
    return **found;
}

void SystemContext::spawn(std::function<void()> body) {
    sim::Process& parent = *sim::Process::current();
    parent.spawn([system_context = &of(parent), body = std::move(body)](sim::Process& self) {
        system_context->run(self, body);
    });
}

const Distribution& SystemContext::distribution_of(std::string_view setting) const {
    return declared().settings[setting_named(setting, "setting")].distribution;
}

const std::string* SystemContext::value_of(std::string_view setting) const {
    for (const auto& [name, value] : scenario_.settings)
        if (name == setting) return &value;
    return nullptr;
}

std::size_t SystemContext::setting_named(std::string_view name, std::string_view call) const {
    const std::vector<DeclaredSetting>& all = declared().settings;
    for (std::size_t index = 0; index < all.size(); ++index)
        if (all[index].setting.path == name) return index;
    throw std::logic_error(fmt::format("{}(\"{}\") names no setting", call, name));
}

Refusal SystemContext::refusal(std::string_view setting, std::string_view why) const {
    const DeclaredSetting& refused = declared().settings[setting_named(setting, "refuse")];
    return {setting, refused.value_in(scenario_.settings), why};
}

void SystemContext::delays_work_by(Duration time) {
    if (being_made != this)
        throw std::logic_error("call delays_work_by() in the system's constructor");
    declared_.work_delay = time;
}

void SystemContext::wait_for(Duration time) {
    if (being_made != this) throw std::logic_error("call wait_for() in the system's constructor");
    declared_.longest_wait = std::max(declared_.longest_wait, time);
}

void SystemContext::add_message(const std::string& about, std::function<void()> send,
                                std::string says) {
    if (has_workload()) throw std::logic_error(one_source);
    if (!says.empty()) contents_.insert(std::move(says));
    messages_.push_back({world_.subject(about), std::move(send)});
    by_key_.emplace(about, messages_.back().subject);
    declared_.messages.push_back(world_.text(messages_.back().subject));
}

void SystemContext::add_workload(std::string prefix, std::string sender,
                                 std::function<void()> body) {
    if (has_workload() || !messages_.empty()) throw std::logic_error(one_source);
    declared_.workload = prefix;
    series_ = world_.add_series(std::move(prefix));
    sender_ = std::move(sender);
    send_workload_ = std::move(body);
}

std::optional<Arrival> SystemContext::next_arrival(sim::Process& self) {
    return arrivals_.next(self);
}

void SystemContext::add_sender() {
    const auto boot = [this](sim::World& world, sim::NodeId node) {
        arrivals_.restart(node);
        world.spawn(node, [this](sim::Process& self) {
            run(self, [&] { has_workload() ? send_workload_() : send_named_messages(self); });
        });
    };
    // A sender with a name of its own is part of the system, so it gets the faults of any actor.
    add_node({.name = sender_, .boot = boot},
             sender_ == outside ? scenarios::Role::user : scenarios::Role::actor);
}

void SystemContext::plan_messages() {
    if (has_workload()) return arrivals_.plan(plan_.messages, series_, inputs_);
    for (const scenarios::Message& each : plan_.messages)
        if (each.number >= 1 && each.number <= messages_.size())
            messages_[each.number - 1].is_planned = true;
    for (const NamedMessage& message : messages_) {
        inputs_.messages[message.subject].is_known = true;
        if (message.is_planned) inputs_.planned.push_back(message.subject);
    }
}

std::uint64_t& SystemContext::add_total(std::string name) {
    if (std::ranges::count(declared_.totals, name) > 0)
        throw std::logic_error(fmt::format("two totals are called {}", name));
    declared_.totals.push_back(forever(std::move(name)));
    return totals_.emplace_back();
}

std::uint64_t& SystemContext::add_rare_path(std::string name, std::string meaning) {
    if (std::ranges::count(declared_.paths, name, &properties::RarePathInfo::name) > 0)
        throw std::logic_error(fmt::format("two rare paths are called {}", name));
    declared_.paths.push_back({forever(std::move(name)), forever(std::move(meaning))});
    return paths_.emplace_back();
}

/// Throws if three or more different messages all have the same name and there is no other name. A
/// repeated message is fine, but this pattern means that the first field is not an id.
void SystemContext::check_message_ids() const {
    if (by_key_.size() != 1 || contents_.size() < 3) return;
    throw std::logic_error(
        fmt::format("all {} messages are called '{}', by their first field, though they differ: "
                    "begin with what tells them apart",
                    messages_.size(), by_key_.begin()->first));
}

SystemContext::KnownEvent& SystemContext::meet(const EventKind& kind) {
    if (kind.index >= events_.size()) events_.resize(kind.index + 1);
    KnownEvent& event = events_[kind.index];
    if (event.is_met) return event;
    for (const EventKind* const other : met_)
        if (other->name == kind.name && other->full_name != kind.full_name)
            throw std::logic_error(fmt::format("two kinds of events are called {}: {} and {}",
                                               kind.name, other->full_name, kind.full_name));
    met_.push_back(&kind);
    return event = {.is_met = true, .channel = promises_.channel(kind.name)};
}

void SystemContext::add_table(const std::string& name) {
    tables_.push_back({name, promises_.channel("row in " + name)});
}

SystemContext::Table& SystemContext::table_named(std::string_view name, std::string_view use) {
    const auto found = std::ranges::find(tables_, name, &Table::name);
    if (found == tables_.end())
        throw std::logic_error(fmt::format("{} the table '{}', which no database has", use, name));
    return *found;
}

void SystemContext::count_rows(std::string_view table, const EventKind& kind, const void* value) {
    std::vector<RowEvent>& events = table_named(table, "counts_as() names").counts_as;
    const PromiseBook::Channel channel = meet(kind).channel;
    if (std::ranges::count(events, channel, &RowEvent::channel) == 0)
        events.push_back({channel, value, kind.name});
}

void SystemContext::accept_rows(std::string_view table) {
    table_named(table, "counts_as_accepted() names").accepts = true;
}

std::string_view SystemContext::event_of_rows(std::size_t table) const {
    const std::vector<RowEvent>& events = tables_[table].counts_as;
    return events.empty() ? std::string_view() : events.front().name;
}

void SystemContext::add_promise(const PromiseTerms& terms) {
    if (!terms.table.empty()) table_named(terms.table, "a promise is about");
    promises_.add(terms);
}

sim::Process* SystemContext::recorder_of(std::string_view event) {
    sim::Process* const self = sim::Process::current();
    if (self == nullptr)
        throw std::logic_error(
            fmt::format("{} was recorded outside of actors and services", event));
    return self->is_dying() ? nullptr : self;
}

Moment SystemContext::note(std::string_view event, const std::optional<std::string>& about,
                           const std::string& says) {
    sim::Process* const self = recorder_of(event);
    if (self == nullptr) return {};
    ++noted_;
    const sim::Subject whom = subject(about);
    const sim::StepNumber step =
        self->record(whom, model::Noted{.what = world_.intern(event), .how = world_.intern(says)});
    return {step, world_.now(), whom};
}

void SystemContext::store(const EventKind& kind, MessageId about, model::Stored stored,
                          const void* value) {
    KnownEvent& event = meet(kind);
    sim::Process* const self = recorder_of(kind.name);
    if (self == nullptr) return;
    if (event.type == sim::Name::none) event.type = world_.intern(kind.full_name);
    stored.type = event.type;
    const sim::StepNumber step = self->record(about, stored);
    if (step != sim::no_step)
        promises_.on_event(event.channel, {step, world_.now(), about}, 1, value);
}

void SystemContext::note_decision(std::string_view setting, MessageId about) {
    const std::size_t index = setting_named(setting, "decided");
    sim::Process* const self = recorder_of("a decision");
    if (self == nullptr) return;
    decisions_.resize(declared().settings.size());
    model::Chose& decision = decisions_[index];
    if (decision.setting == sim::Name::none)
        decision = {.setting = world_.intern(setting),
                    .value = world_.intern(declared().settings[index].value_in(scenario_.settings)),
                    .is_default = value_of(setting) == nullptr ? 1U : 0U};
    self->record(about, decision);
}

std::optional<sim::Subject> SystemContext::message(std::string_view about) const {
    if (has_workload()) {
        const std::uint32_t number =
            number_in(world_.series()[series_ - sim::first_free_series], about);
        return number == 0 ? std::nullopt : std::optional(sim::subject_of(series_, number));
    }
    const auto found = by_key_.find(about);
    if (found == by_key_.end()) return {};
    return found->second;
}

void SystemContext::note_row(std::size_t table, RowChange change, const Moment& moment) {
    using enum RowChange;
    ++noted_;
    if (change == updated || change == reverted) return;
    if (change == inserted && tables_[table].accepts &&
        inputs_.messages.get(moment.subject).is_known)
        promises_.on_accepted({moment.step, moment.at, moment.subject});
    const int more = change == inserted || change == restored ? 1 : -1;
    promises_.on_event(tables_[table].channel, moment, more, nullptr);
    // A DELETE does not undo an event: if it did, a cleanup job could hide a duplicate.
    if (change == deleted || change == restored) return;
    for (const RowEvent& event : tables_[table].counts_as)
        promises_.on_event(event.channel, moment, more, event.value);
}

void SystemContext::observe_work(const sim::Step& step) {
    Work& work = work_[step.subject];
    if (work == Work::repeated) return;
    if (const auto* const finished = step.as<model::WorkFinished>()) {
        if (finished->result == model::WorkResult::failed) work = Work::none_or_failed;
        return;
    }
    if (work == Work::started) ++worked_twice_;
    work = work == Work::started ? Work::repeated : Work::started;
}

void SystemContext::observe(const sim::Step& step) {
    if (attribution_) [[unlikely]]
        attribution_->observe(step);
    if (!model::is_run(step.subject)) return;
    const model::Meaning meaning = kinds_.meaning(step.kind);
    if (retry_loops_.is_progress(step, meaning)) last_progress_ = step.at;
    if (step.kind == model::WorkStarted::kind || step.kind == model::WorkFinished::kind)
        return observe_work(step);
    // The message has arrived at its sender. Reports label this step "accepted", but the promises
    // must not count it as accepted: no broker has the message yet.
    if (step.kind == model::MessageArrived::kind) return promises_.on_sent(step.subject);
    if (meaning != model::Meaning::none)
        promises_.on_broker(meaning, {step.number, step.at, step.subject});
}

// After a crash, the sender starts again with the message that it was sending, as a producer would.
void SystemContext::send_named_messages(sim::Process& self) {
    for (; next_message_ < messages_.size(); ++next_message_) {
        const NamedMessage& message = messages_[next_message_];
        self.sleep_for(between_messages);
        if (!message.is_planned) continue;
        sim::Instant& sent_at = inputs_.messages[message.subject].sent_at;
        if (sent_at == sim::Instant{}) sent_at = self.now();
        promises_.on_sent(message.subject);
        message.send();
        ++sent_;
    }
}

scenarios::Judged SystemContext::judge(sim::Ending ending) {
    const bool was_cut_off =
        ending == sim::Ending::out_of_steps || ending == sim::Ending::out_of_time;
    scenarios::Judged judged;
    judged.verdicts =
        promises_.conclude(was_cut_off, std::ranges::all_of(messages_, &NamedMessage::is_planned));
    judged.covered = covered_;
    judged.has_endless_retry = retry_loops_.last_retry() > last_progress_;
    judged.has_endless_healthy_retry = retry_loops_.last_healthy_retry() > last_progress_;
    if (judged.has_endless_retry)
        for (scenarios::PromiseVerdict& each : judged.verdicts)
            if (each.verdict.holds == properties::Holds::violated &&
                each.verdict.breach == properties::Breach::owed)
                each.verdict.evidence += retry_loops_.evidence(world_, each.verdict.subject);
    if (count_rebalances_) judged.rebalances = count_rebalances_();
    judged.outcomes = promises_.outcomes(sent());
    judged.outcomes.worked_twice = count_repeated_work_ ? count_repeated_work_() : worked_twice_;
    for (std::size_t i = 0; i < totals_.size(); ++i)
        judged.totals.push_back({declared_.totals[i], totals_[i]});
    for (std::size_t i = 0; i < paths_.size(); ++i)
        judged.reached.push_back({declared_.paths[i].name, paths_[i]});
    return judged;
}

}  // namespace redeliver::own

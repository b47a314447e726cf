#include "scenarios/script/trial/checks.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/redis/part/service.h"
#include "model/subjects.h"
#include "scenarios/json/printable.h"
#include "scenarios/own/database_server.h"
#include "scenarios/pipeline/effects.h"
#include "scenarios/script/trial/script.h"

namespace redeliver::script {

namespace {

using Kind = Promise::Kind;

constexpr std::string_view change_event = "change of the state";

std::string json_of(const std::string& text) {
    return scenarios::json::print(scenarios::json::text_value(text));
}

/// Joins what `text_of` gives for each item, between the two `brackets`.
template <class Items, class Text>
std::string json_of(std::string_view brackets, const Items& items, const Text& text_of) {
    std::string json(1, brackets.front());
    for (const auto& each : items) json.append(json.size() > 1 ? "," : "").append(text_of(each));
    return json + brackets.back();
}

/// The keys of Redis, apart from its streams, as one object.
std::string json_of(const model::redis::Snapshot& data) {
    const auto text = [](const std::string& each) { return json_of(each); };
    std::map<std::string, std::string> keys;
    for (const auto& [key, each] : data.strings) keys[key] = json_of(each.value);
    for (const auto* const all : {&data.lists, &data.sets})
        for (const auto& [key, each] : *all) keys[key] = json_of("[]", each.strings, text);
    for (const auto& [key, each] : data.hashes)
        keys[key] = json_of("{}", each.fields, [](const auto& field) {
            return json_of(field.first) + ':' + json_of(field.second);
        });
    for (const auto& [key, each] : data.sorted_sets)
        keys[key] = json_of("{}", each.set.members(), [](const auto& entry) {
            const auto& [score, member] = entry;
            // JSON has no infinity.
            return fmt::format("{}:{}", json_of(member), std::clamp<double>(score, -1e308, 1e308));
        });
    return json_of("{}", keys,
                   [](const auto& each) { return json_of(each.first) + ':' + each.second; });
}

}  // namespace

Interpreter& Checks::interpreter() {
    if (!interpreter_) interpreter_ = Interpreter::fresh(*script_.design.given);
    return *interpreter_;
}

bool Checks::has_code() const {
    return std::ranges::any_of(script_.design.promises,
                               [](const Promise& each) { return each.kind >= Kind::each; });
}

std::string Checks::name_for_prelude(MessageId message) const {
    return fmt::format("{}/{}", sim::number_of(message), script_.key_of(message));
}

std::string Checks::fields_of(MessageId message) {
    return interpreter().call(*this, "message", {name_for_prelude(message)});
}

std::string Checks::settings_read() { return interpreter().call(*this, "readSettings", {}); }

void Checks::add_all() {
    const Design& design = script_.design;
    own::SystemContext& context = script_.system_context();
    parts_ = design.has_redis ? "accepted abandoned notes redis" : "accepted abandoned notes";
    for (const pipeline::Table& table : design.servers.tables) {
        context.count_rows(table.name, pipeline::effect_of(table.name), nullptr);
        parts_ += ' ' + table.name;
    }
    for (const pipeline::Service& service : design.servers.services) parts_ += ' ' + service.name;
    if (script_.transport)
        dead_letters_.emplace(design.servers, script_.transport->dead_letter_owners, context);
    // A promise may say that a note never appears. If no setting reaches the call, coverage says
    // so.
    if (design.given == design.program &&
        std::ranges::contains(design.program->sites, "note", &Site::callee))
        changed_.insert("notes");
    for (const Promise& promise : design.promises)
        promise.kind < Kind::each ? add_counting(promise) : add_code(promise);
    // A dead letter satisfies the counting promises, so also check that no healthy message was
    // dead-lettered.
    if (std::ranges::contains(design.servers.handlers, pipeline::Trigger::queue,
                              &pipeline::Handler::trigger) ||
        std::ranges::any_of(design.servers.queues, &pipeline::Queue::is_final))
        context.add_promise({.wants = own::PromiseTerms::Wants::deserved_dead_letters,
                             .is_excused = [this](MessageId message) {
                                 return dead_letters_->is_given_up(message);
                             }});
}

void Checks::add_counting(const Promise& promise) {
    using enum own::PromiseTerms::Wants;
    constexpr std::array wants = {at_most_one, none_lost, accepted_exactly_one, in_sent_order};
    const pipeline::Design& servers = script_.design.servers;
    const bool is_table = find_named(servers.tables, promise.name) != nullptr;
    const bool is_note = !is_table && find_named(servers.services, promise.name) == nullptr;
    const std::string name = scenarios::printable(promise.name, 60);
    script_.system_context().promises().add(
        {.wants = wants.at(std::to_underlying(promise.kind)),
         .event = identifier_of(promise.name),
         .noun = is_note ? "note '" + name + "'" : (is_table ? "row in " : "call to ") + name,
         .orders_repeats = true,
         .is_excused = [this,
                        &promise](MessageId message) { return is_excused(message, promise.name); }},
        is_note ? "note " + promise.name : promise.name, {});
}

// Each consumer group gets its own copy of a message, so one group's dead letter does not excuse
// the work of another.
bool Checks::is_excused(MessageId message, const std::string& effect) const {
    if (!dead_letters_ || !dead_letters_->is_given_up(message)) return false;
    const Design& design = script_.design;
    const auto makers = design.seen.makers.find(effect);
    if (makers == design.seen.makers.end()) return true;
    const auto has_given_up = [&](const pipeline::Handler& each) {
        return script_.transport->dead_letter_owners.contains({message, owner_name(each)});
    };
    return std::ranges::any_of(makers->second, [&](std::size_t index) {
        const pipeline::Handler& maker = design.servers.handlers[index];
        return maker.trigger != pipeline::Trigger::queue || has_given_up(maker) ||
               std::ranges::none_of(design.servers.handlers, [&](const pipeline::Handler& other) {
                   return other.trigger == maker.trigger && other.queue == maker.queue &&
                          has_given_up(other);
               });
    });
}

void Checks::add_code(const Promise& promise) {
    own::PromiseBook& book = script_.system_context().promises();
    if (promise.kind == Kind::always) {
        changes_ = book.channel(change_event);
        book.add(promise.name, promise.sentence, change_event, [this, &promise](const void*) {
            // A report puts the message before the phrase, but this one is about the whole state.
            return evaluate(promise, "always").transform([this](const std::string& found) {
                return fmt::format("{}leads to the finding '{}'",
                                   has_message_ ? "" : "this change ", found);
            });
        });
    } else {
        book.add(promise.name, promise.sentence,
                 own::PromiseBook::MessageCheck([this, &promise](MessageId message) {
                     return std::ranges::contains(accepted_, message)
                                ? evaluate(promise, "each", message)
                                : std::nullopt;
                 }));
    }
    book.is_tested_if(
        promise.name,
        [this, &promise] {
            return std::ranges::any_of(
                read_[&promise], [&](const std::string& part) { return changed_.contains(part); });
        },
        "it must read a table, a service, a note or a key that a handler changes, so send a "
        "message that leads to such a change");
}

std::optional<std::string> Checks::evaluate(const Promise& promise, const char* entry,
                                            MessageId message) {
    running_ = &promise;
    const bool is_first =
        promise.kind == Kind::each && std::exchange(at_end_, &promise) != &promise;
    const std::string found = interpreter().call(
        *this, entry,
        {promise.body, parts_, message == MessageId::none ? "" : name_for_prelude(message),
         is_first ? "yes" : ""});
    running_ = nullptr;
    if (found.empty()) return {};
    constexpr std::size_t longest = 300;
    return scenarios::printable(found, longest);
}

Reply Checks::state(const std::string& part) {
    read_[running_].insert(part);
    // What led to a wrong row may be a command of Redis, which the promise has not read.
    if (model::Recording* const recording = script_.system_context().annotated())
        recording->counted[running_->name].may_read_all = true;
    const auto name = [&](MessageId message) { return '"' + name_for_prelude(message) + '"'; };
    if (part == "accepted") return JsonText{json_of("[]", accepted_, name)};
    if (part == "abandoned") {
        // In the end, that includes the messages of a user who has crashed.
        std::vector<MessageId> unanswered = running_->kind == Kind::each ? sent_ : abandoned_;
        std::erase_if(unanswered,
                      [&](MessageId each) { return std::ranges::contains(accepted_, each); });
        return JsonText{json_of("[]", unanswered, name)};
    }
    if (part == "redis") return JsonText{json_of(script_.redis->service().snapshot())};
    if (part == "notes")
        return JsonText{json_of("[]", notes_, [&](const auto& each) {
            return fmt::format(R"({{"message":"{}","what":{}}})", script_.name_of(each.first),
                               json_of(each.second));
        })};
    const pipeline::Design& servers = script_.design.servers;
    if (const pipeline::Service* const service = find_named(servers.services, part))
        return JsonText{
            script_.services.state_of(static_cast<std::size_t>(service - servers.services.data()))};
    auto form = std::make_shared<own::QueryForm>();
    const auto table =
        static_cast<std::size_t>(find_named(servers.tables, part) - servers.tables.data());
    for (const own::ColumnTraits& column : script_.database->server().tables().traits[table])
        form->types.push_back(column.type);
    return SqlResult{script_.database->committed(part), std::move(form), "TABLE", true};
}

Reply Checks::answer(const Call& call) {
    if (call.verb == Verb::state) return state(call.text(0));
    if (call.verb == Verb::now && running_ != nullptr) return script_.answer_anywhere(call);
    throw std::logic_error(running_ == nullptr
                               ? "found a call, the time or a random value in messages(); compute "
                                 "the fields from the message's number"
                               : "found a call in a promise; a promise can only read its state");
}

void Checks::begin(Call call) { answer(call); }

void Checks::note_answer(MessageId message, bool is_accepted) {
    if (std::ranges::contains(accepted_, message)) return;
    std::erase(abandoned_, message);
    (is_accepted ? accepted_ : abandoned_).push_back(message);
    // Without deliveries, dead_letters_are_deserved would count as untested. So report the accepted
    // message as delivered.
    const pipeline::Design& servers = script_.design.servers;
    if (is_accepted && std::ranges::any_of(servers.queues, &pipeline::Queue::is_final) &&
        !std::ranges::contains(servers.handlers, pipeline::Trigger::queue,
                               &pipeline::Handler::trigger))
        script_.system_context().promises().on_broker(
            model::Meaning::delivered,
            {script_.world().recorder().last(), script_.world().now(), message});
}

void Checks::note_change(const std::string& part, const own::Moment& moment) {
    changed_.insert(part);
    ++change_count_;
    has_message_ = moment.subject != MessageId::none;
    if (changes_) script_.system_context().promises().on_event(*changes_, moment, 1, nullptr);
    // An explanation finds a table's writes by itself.
    model::Recording* const recording = script_.system_context().annotated();
    if (recording == nullptr || find_named(script_.design.servers.tables, part) != nullptr) return;
    for (const Promise& promise : script_.design.promises)
        if (promise.kind == Kind::each) recording->counted[promise.name].steps.insert(moment.step);
}

void Checks::note_row(const std::string& table, own::RowChange change, const own::Moment& moment) {
    if (model::Recording* const recording = script_.system_context().annotated();
        recording != nullptr && model::is_run(moment.subject)) {
        std::vector<model::Recording::Effect>& effects = recording->effects[moment.subject];
        if (change == own::RowChange::inserted)
            effects.push_back({table, "row in " + table, false, moment.at});
        if (change == own::RowChange::deleted || change == own::RowChange::lost)
            std::erase_if(
                effects, [&](const model::Recording::Effect& each) { return each.place == table; });
    }
    note_change(table, moment);
}

void Checks::note_call(const std::string& service, bool has_effect, const own::Moment& moment) {
    if (model::Recording* const recording = script_.system_context().annotated();
        recording != nullptr && has_effect && model::is_run(moment.subject))
        recording->effects[moment.subject].push_back(
            {service, "call to " + service, true, moment.at});
    note_change(service, moment);
}

void Checks::add_note(MessageId message, const std::string& what) {
    own::SystemContext& context = script_.system_context();
    const std::string shown = scenarios::printable(what, 100);
    const own::Moment moment = context.note("note", script_.name_of(message), shown);
    if (model::Recording* const recording = context.annotated())
        recording->remarks[moment.step].sentence =
            fmt::format("{} notes '{}' for {}", sim::Process::current()->name(), shown,
                        script_.name_of(message));
    // A student could write any note, so a grader counts none.
    if (script_.design.given != script_.design.program) return;
    notes_.emplace_back(message, what);
    if (script_.design.counts(what))
        context.promises().on_event(context.promises().channel("note " + what), moment, 1, nullptr);
    note_change("notes", moment);
}

}  // namespace redeliver::script

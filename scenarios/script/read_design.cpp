// Turns the declarations of a script, and the settings of its story, into a Design.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <ranges>
#include <utility>

#include "scenarios/json/nearest.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/pointer.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"
#include "scenarios/own/promise_book.h"
#include "scenarios/own/sql_cache.h"
#include "scenarios/pipeline/read_servers.h"
#include "scenarios/script/trial/design.h"
#include "scenarios/script/trial/redis_calls.h"
#include "sim/ascii.h"

namespace redeliver::script {

namespace {

using namespace std::chrono_literals;
namespace json = scenarios::json;
using json::Value;
using pipeline::BrokerKind;
using pipeline::Section;
using pipeline::Trigger;

constexpr auto sections = std::to_array<std::string_view>(
    {"broker", "queues", "database", "services", "users", "handlers"});
/// The other keys that `--set` takes. No setting may have such a name.
constexpr auto story_keys = std::to_array<std::string_view>(
    {"kind", "file", "source", "given", "name", "story", "system", "workload", "faults", "schedule",
     "expect", "seeds", "repaired_by", "quiet", "stream_bound"});
constexpr auto parts_of_state =
    std::to_array<std::string_view>({"accepted", "abandoned", "notes", "redis"});
/// In the order of Promise::Kind.
constexpr auto promise_calls = std::to_array<std::string_view>(
    {"promise.atMostOnce", "promise.noneLost", "promise.exactlyOnce", "promise.inOrder",
     "promise.each", "promise.always"});

struct Declaration {
    const Program* program = nullptr;
    std::string what;
    std::string name;
    std::uint32_t line = 0;
    Value value;
    BodyIndex body;

    bool is_handler() const { return what == "onRequest" || what == "consume" || what == "loop"; }
    [[noreturn]] void refuse(const std::string& message) const {
        program->refuse_at(line, message);
    }
};

void set_lines(Value& value, std::uint32_t line) {
    value.line = line;
    for (Value& child : value.children) set_lines(child, line);
}

std::vector<Declaration> declarations_of(const Program& program) {
    std::vector<Declaration> all;
    for (const Value& each : json::parse(program.declarations, program.file.name).children) {
        Declaration& added =
            all.emplace_back(&program, each.find("what")->text, each.find("name")->text,
                             static_cast<std::uint32_t>(std::stoul(each.find("line")->text)),
                             *each.find("value"), std::to_string(all.size()));
        set_lines(added.value, added.line);
    }
    return all;
}

/// Returns the object's member, which is added as an empty object if it is absent.
Value& member_of(Value& object, const std::string& key) {
    const auto found = std::ranges::find(object.children, key, &Value::key);
    return found != object.children.end()
               ? *found
               : object.children.emplace_back(Value{.kind = Value::Kind::object, .key = key});
}

/// Copies `changes` over `value`. Objects are merged, and other values replaced.
void overlay(Value& value, const Value& changes) {
    if (value.kind != Value::Kind::object || changes.kind != Value::Kind::object) {
        value = {changes.kind, changes.line, value.key, changes.text, changes.children};
        return;
    }
    value.line = changes.line;
    for (const Value& each : changes.children) overlay(member_of(value, each.key), each);
}

/// Reads a setting's value from the story, or else takes its default. Returns it as JSON.
std::string read_setting(const Declaration& setting, Section& in, pipeline::Design& servers) {
    const Value& usual = setting.value;
    const std::string_view says = "a setting of the script";
    if (std::ranges::contains(sections, setting.name) ||
        std::ranges::contains(story_keys, setting.name) || setting.name.empty() ||
        setting.name.find_first_of(".= ") != std::string::npos)
        setting.refuse(
            fmt::format("found the setting '{}', but a story needs that name, or --set cannot "
                        "spell it; rename it",
                        scenarios::printable(setting.name, 60)));
    // The reader keeps a view of each key.
    const std::string_view key = own::forever(setting.name);
    if (usual.kind == Value::Kind::boolean)
        return in.flag(key, usual.text == "true", says) ? "true" : "false";
    if (const auto time =
            usual.kind == Value::Kind::text ? json::parse_duration(usual.text) : std::nullopt)
        return fmt::format("{}e-3", in.duration(key, *time, {}, says).count());
    constexpr std::size_t most_digits = 9;
    if (usual.kind == Value::Kind::number && usual.text.size() <= most_digits &&
        usual.text.find_first_not_of("0123456789") == std::string::npos) {
        // A number may stand for milliseconds, so `--set lease=5s` works too.
        const Value* const given = in.take(key);
        if (given != nullptr && given->kind == Value::Kind::text &&
            json::parse_duration(given->text))
            return std::to_string(in.duration(key, {}, {}, says) / 1ms);
        return std::to_string(in.number(key, static_cast<std::uint32_t>(std::stoul(usual.text)),
                                        {0, 999'999'999}, says));
    }
    const auto is_text = [](const Value& each) { return each.kind == Value::Kind::text; };
    if (usual.kind != Value::Kind::list || usual.children.empty() ||
        !std::ranges::all_of(usual.children, is_text))
        setting.refuse(
            fmt::format("found {} for the setting {}; allowed are true, false, a whole number from "
                        "0, a time such "
                        R"(as "30s", or a list of words that starts with the default)",
                        json::describe(usual), setting.name));
    std::vector<std::string_view> words;
    words.reserve(usual.children.size());
    for (const Value& each : usual.children) words.emplace_back(each.text);
    const Value& chosen = usual.children[in.reader().choose(key, 0, words)];
    servers.settings.push_back({setting.name,
                                chosen.text,
                                json::joined(words, ", "),
                                std::string(says),
                                {},
                                {},
                                {words.begin(), words.end()}});
    return json::print(chosen);
}

/// Builds the Design from the declarations, once the settings have their values.
class DesignReader {
public:
    explicit DesignReader(Design& design) : design_(design), servers_(design.servers) {
        for (Declaration& each : declarations_of(*design.given))
            if (!each.is_handler() && each.what != "setting") add(std::move(each));
        for (Declaration& each : declarations_of(*design.program))
            if (each.is_handler()) add(std::move(each));
    }

    /// `story` has the settings of the servers, or is null.
    void read(json::Reader* story) {
        Value system = system_;
        if (story != nullptr) {
            set_lines(system, 0);
            for (const std::string_view key : sections)
                if (const Value* const changes = story->take(key))
                    overlay(member_of(system, changes->key),
                            key == "broker" ? pipeline::broker_object(*changes) : *changes);
        }
        const std::string file =
            story == nullptr ? design_.program->file.name : story->place("").file;
        json::Reader reader(file, system, story == nullptr ? "" : story->place("").pointer);
        Section in(reader, servers_, "");
        read_schema();
        read_servers(in);
        in.object("handlers", [&](Section& all) {
            for (const Declaration& each : handlers_)
                all.object(own::forever(handler_name(each)),
                           [&](Section& inner) { read_handler(inner, each); });
        });
        reader.finish();
        for (const std::string& path : servers_.ignored) {
            const Value* const value = json::resolve(system, "/" + pointer_of(path));
            throw scenarios::BadInput(
                {file, value == nullptr ? 0 : value->line},
                fmt::format(
                    "found {}, which has no effect with this broker or service; the table in "
                    "docs/guides/script.md shows what each has",
                    path));
        }
        add_default_api();
        read_promises();
        find_uses();
    }

private:
    static std::string pointer_of(std::string path) {
        std::ranges::replace(path, '.', '/');
        return path;
    }

    static std::string handler_name(const Declaration& handler) {
        if (handler.what != "consume") return handler.name;
        const Value* const group = handler.value.find("group");
        return group == nullptr ? handler.name + "_worker" : group->text;
    }

    void add(Declaration each) {
        const auto set = [&](Value& parent, const std::string& key) {
            if (parent.find(key) != nullptr)
                each.refuse(fmt::format("found a second {} called {}; declare it once", each.what,
                                        scenarios::printable(key, 60)));
            parent.line = each.line;
            overlay(member_of(parent, key), each.value);
        };
        if (each.is_handler()) {
            set(member_of(system_, "handlers"), handler_name(each));
            handlers_.push_back(std::move(each));
        } else if (each.what.ends_with("service")) {
            set(member_of(system_, "services"), each.name);
            service_bodies_[each.name] = each.what == "service" ? each.body : "";
        } else if (each.what == "broker" || each.what == "queues" || each.what == "database") {
            overlay(member_of(system_, each.what), each.value);
        } else if (each.what == "workload") {
            design_.workload = each.value;
        } else if (each.what == "schema") {
            schemas_.push_back(std::move(each));
        } else if (each.what.starts_with("promise.")) {
            promises_.push_back(std::move(each));
        }
    }

    void read_schema() {
        for (const Declaration& each : schemas_) try {
                const std::string& sql = each.value.text;
                const bool is_closed = sql.find_last_of(';') == sql.find_last_not_of(" \t\r\n");
                design_.schema += sql + (is_closed ? "\n" : "\n;");
                servers_.tables.clear();
                const auto cache = own::SqlCache::of(design_.schema, own::SqlClient::script);
                for (const model::database::Table& table : cache->tables().schema.tables) {
                    if (std::ranges::contains(parts_of_state, table.name))
                        throw std::logic_error(fmt::format(
                            "found the table {}, but a promise's state needs that name; rename it",
                            table.name));
                    servers_.tables.push_back({table.name});
                }
            } catch (const std::logic_error& mistake) {
                each.refuse(mistake.what());
            }
    }

    void read_servers(Section& in) {
        if (in.take("broker") != nullptr)
            in.object("broker",
                      [&](Section& inner) { pipeline::read_broker(inner, servers_.broker); });
        else if (in.take("queues") != nullptr)
            in.reject("queues",
                      R"(found queues without a broker; declare one, such as broker("sqs"))");
        pipeline::read_queues(in, servers_);
        for (pipeline::Queue& dead : std::exchange(servers_.unused_queues, {}))
            servers_.queues.push_back(std::move(dead));
        if (!servers_.tables.empty())
            in.object("database",
                      [&](Section& inner) { pipeline::read_database(inner, servers_); });
        else if (in.take("database") != nullptr)
            in.reject("database", "found a database without tables; declare them with schema()");
        pipeline::read_users(in, servers_);
        in.each_named("services", [&](Section& all, const std::string& name) {
            if (!service_bodies_.contains(name))
                all.reject(name, "found a service that the script does not declare");
            if (pipeline::is_server_name(name) || std::ranges::contains(parts_of_state, name) ||
                find_named(servers_.tables, name) != nullptr)
                all.reject(name, "found a name that a table or a server has; choose another");
            all.object(name, [&](Section& inner) {
                pipeline::Service& service =
                    servers_.services.emplace_back(name, pipeline::read_performance(inner, 10ms));
                service.honours_keys = inner.flag(
                    "honours_keys", true, "whether it repeats its reply to a key that it has seen");
                inner.set_applies(service.honours_keys);
                service.key_lifetime = inner.duration(
                    "key_lifetime", {}, {}, "how long it remembers a key; 0s means for ever");
            });
            design_.services.push_back(service_bodies_[name]);
        });
    }

    void read_handler(Section& in, const Declaration& declared) {
        pipeline::Handler handler{.name = handler_name(declared),
                                  .trigger = declared.what == "loop"      ? Trigger::rows
                                             : declared.what == "consume" ? Trigger::queue
                                                                          : Trigger::request};
        constexpr std::size_t longest_name = 40;
        if (handler.name.empty() || handler.name.size() > longest_name || handler.name == "kafka" ||
            handler.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") !=
                std::string::npos)
            declared.refuse(
                fmt::format("found the name '{}'; allowed are up to {} letters a-z, digits and "
                            "'_', but not kafka",
                            scenarios::printable(handler.name, 60), longest_name));
        constexpr std::uint32_t most_processes = 50;
        handler.count =
            in.number("count", 1, {handler.trigger == Trigger::request ? 1U : 0U, most_processes},
                      "its processes");
        HandlerCode code{declared.body};
        if (handler.trigger == Trigger::rows)
            code.pause = in.duration("pause", 1s, {}, "the time between two rounds");
        if (handler.trigger == Trigger::queue) {
            if (find_named(servers_.queues, declared.name) == nullptr)
                declared.refuse(
                    fmt::format("found the queue {0}, which is not declared; add queues({{{0}: "
                                "{{}}}}) and a broker",
                                scenarios::printable(declared.name, 60)));
            in.set_applies(servers_.broker.kind != BrokerKind::rocketmq);
            handler.batch =
                in.number("batch", 1, {1, 10'000}, "the messages that it fetches at once");
            in.set_applies(true);
            pipeline::join_group(in, servers_, handler, declared.name);
        }
        servers_.handlers.push_back(std::move(handler));
        design_.handlers.push_back(std::move(code));
    }

    void add_default_api() {
        if (std::ranges::contains(servers_.handlers, Trigger::request, &pipeline::Handler::trigger))
            return;
        // A scheduler needs no messages.
        const bool needs_no_messages = servers_.queues.empty() && !handlers_.empty() &&
                                       std::ranges::all_of(promises_, [](const Declaration& each) {
                                           return each.what == "promise.always";
                                       });
        const bool has_queue =
            !servers_.queues.empty() && !servers_.queues.front().is_dead_letter_queue;
        if (!(has_queue || needs_no_messages) || find_named(servers_.handlers, "api") != nullptr)
            design_.program->refuse_at(0,
                                       "found no onRequest and no queue, so no message would come; "
                                       "add one, or use only loop and promise.always");
        if (needs_no_messages && !design_.workload)
            design_.workload = json::parse(R"({"runs": 0})", "");
        servers_.handlers.push_back({.name = "api"});
        design_.handlers.emplace_back();
    }

    void read_promises() {
        std::vector<std::string_view> effects;
        effects.reserve(servers_.tables.size() + servers_.services.size());
        for (const pipeline::Table& table : servers_.tables) effects.emplace_back(table.name);
        for (const pipeline::Service& service : servers_.services)
            effects.emplace_back(service.name);
        for (const Declaration& each : promises_) {
            Promise promise{static_cast<Promise::Kind>(std::ranges::find(promise_calls, each.what) -
                                                       promise_calls.begin()),
                            each.name};
            if (promise.kind >= Promise::Kind::each) {
                promise = {promise.kind, identifier_of(each.name),
                           scenarios::printable(each.name, 200), each.body};
                if (!promise.sentence.ends_with('.')) promise.sentence += '.';
            } else if (!std::ranges::contains(effects, each.name) &&
                       !std::ranges::contains(design_.given->sites, "note", &Site::callee)) {
                each.refuse(fmt::format("found '{}', which is no table, service or note{}",
                                        scenarios::printable(each.name, 60),
                                        json::advice(each.name, effects)));
            }
            const auto is_same = [&](const Promise& other) {
                return other.name == promise.name &&
                       (other.kind == promise.kind ||
                        std::min(other.kind, promise.kind) >= Promise::Kind::each);
            };
            if (identifier_of(promise.name).empty() ||
                std::ranges::any_of(design_.promises, is_same))
                each.refuse("found a promise whose name is empty or taken; give each its own");
            design_.promises.push_back(std::move(promise));
        }
    }

    /// Finds what the script's text may need, before any of it has run.
    void find_uses() {
        const Program& program = *design_.program;
        const bool is_on_redis =
            !servers_.queues.empty() && servers_.broker.kind == BrokerKind::redis;
        design_.has_redis = program.uses_redis || is_on_redis;
        if (program.uses_redis) design_.redis_operations = redis_operations_in(program);
        design_.reads_attempts = program.mentions("attempt");
        for (pipeline::Queue& queue : servers_.queues) {
            queue.is_final = queue.is_dead_letter_queue && queue.groups.empty();
            // The broker needs to know only that there are delays, and not how long they are.
            if (!queue.is_dead_letter_queue && program.mentions("after") &&
                program.mentions("publish"))
                queue.delays = {1s};
        }
        for (pipeline::Handler& handler : servers_.handlers)
            if (program.mentions("extend")) handler.extends_every = 1s;
        for (const Site& site : program.sites) design_.points.push_back(add_point(site));
        if (design_.promises.empty())
            servers_.coverage_points.push_back(
                {"promise",
                 "the script declares no promise, so nothing was checked; add one, "
                 R"(such as promise.exactlyOnce("payments"))"});
    }

    /// Gives a coverage point to each call that has an effect.
    std::optional<std::size_t> add_point(const Site& site) {
        const std::string& callee = site.callee;
        const bool has_effect = site.is_api
                                    ? callee.starts_with("db.") || callee.starts_with("redis.") ||
                                          callee == "publish" || callee == "http" ||
                                          callee == "work" || callee == "note"
                                    : callee.ends_with(".ack") || callee.ends_with(".nack") ||
                                          callee.ends_with(".extend") ||
                                          callee.ends_with(".query") || callee.contains("redis.");
        if (!has_effect) return {};
        std::vector<scenarios::CoveragePoint>& points = servers_.coverage_points;
        std::string path = fmt::format("line {}", site.line);
        for (int number = 2; std::ranges::contains(points, path, &scenarios::CoveragePoint::path);
             ++number)
            path = fmt::format("line {}, call {}", site.line, number);
        points.push_back(
            {path, fmt::format("{}() at {} never ran", callee, design_.program->place(site.line))});
        return points.size() - 1;
    }

    Design& design_;
    pipeline::Design& servers_;
    /// The declarations in the form of a pipeline's `system`.
    Value system_ = json::object_value();
    std::vector<Declaration> handlers_;
    std::vector<Declaration> schemas_;
    std::vector<Declaration> promises_;
    std::map<std::string, BodyIndex> service_bodies_;
};

/// Reads the script's own settings into `design`, and returns their values as a JSON object.
std::string read_settings(const Program& usual, json::Reader& story, Design& design) {
    Section in(story, design.servers, "");
    std::string values;
    for (const Declaration& each : declarations_of(usual)) {
        if (each.what != "setting") continue;
        if (std::ranges::contains(design.servers.settings, each.name, &scenarios::Setting::path))
            each.refuse(
                fmt::format("found a second setting called {}; declare it once", each.name));
        const std::string value = read_setting(each, in, design.servers);
        values += fmt::format("{}{}:{}", values.empty() ? "" : ",",
                              json::print(json::text_value(each.name)), value);
    }
    design.own_settings = design.servers.settings.size();
    return "{" + values + "}";
}

}  // namespace

std::string identifier_of(std::string_view text) {
    std::string name;
    for (const char each : sim::lower_case(text)) {
        const bool is_plain = (each >= 'a' && each <= 'z') || (each >= '0' && each <= '9');
        if (is_plain || (!name.empty() && name.back() != '_')) name += is_plain ? each : '_';
    }
    constexpr std::size_t longest = 50;
    name.resize(std::min(name.size(), longest));
    if (name.ends_with('_')) name.pop_back();
    return name;
}

Design read_design(const std::string& file, const std::string& source, const std::string* given) {
    Design design;
    design.program = std::make_shared<const Program>(file, source, "{}");
    design.given = given == nullptr ? design.program
                                    : std::make_shared<const Program>("the exercise", *given, "{}");
    const Value nothing = json::object_value();
    json::Reader no_story(file, nothing);
    read_settings(*design.program, no_story, design);
    DesignReader(design).read(nullptr);
    return design;
}

Design read_design(const Design& usual, json::Reader& system) {
    Design design;
    std::string values = read_settings(*usual.program, system, design);
    design.program = std::make_shared<const Program>(usual.program->file.name, usual.program->text,
                                                     std::move(values));
    design.given = usual.given == usual.program ? design.program : usual.given;
    DesignReader(design).read(&system);
    if (design.workload && usual.workload &&
        json::print(*design.workload) != json::print(*usual.workload))
        design.program->refuse_at(design.workload->line,
                                  "found a workload that depends on a setting; change it with "
                                  "--set workload.runs=5 and the like");
    return design;
}

}  // namespace redeliver::script

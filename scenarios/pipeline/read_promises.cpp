#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "scenarios/json/nearest.h"
#include "scenarios/json/units.h"
#include "scenarios/pipeline/reading.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;
using enum Promise::Kind;
using Kind = json::Value::Kind;

// `words` are the promises written as a string, and `keys` those written as an object. `words`
// followed by `keys` must match the order of Promise::Kind.
constexpr auto words = std::to_array<std::string_view>(
    {"at_most_once", "at_least_once", "exactly_once", "in_order", "newest_wins", "never_negative"});
constexpr auto keys = std::to_array<std::string_view>(
    {"between", "only_if", "only_after", "never_with", "ends_as", "adds", "recovers_within"});

void check_effect(Section& in, std::string_view key, const std::string& name,
                  const Design& design) {
    std::vector<Table> all = design.tables;
    for (const Service& service : design.services) all.push_back({service.name});
    index_named(in, key, name, all, "table or service");
}

/// Rejects a status that no step sets. A misspelled status would make a promise pass or fail for
/// the wrong reason.
void check_status(Section& in, std::string_view key, const Design& design, const std::string& name,
                  const std::string& status) {
    const Table* const table = find_named(design.tables, name);
    std::vector<std::string_view> known;
    if (table != nullptr && table->is_keyed) known.emplace_back("new");
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) {
            if (is_write(step) && step.name == name && !step.status.empty() &&
                std::ranges::count(known, step.status) == 0)
                known.emplace_back(step.status);
        });
    if (std::ranges::count(known, status) == 0)
        in.reject(key, fmt::format("found {}, which no step gives a row of {}{}",
                                   json::describe(json::text_value(status)), name,
                                   known.empty() ? "" : json::advice(status, known)));
}

void read_status(Section& in, std::string_view key, const Design& design, Effect& effect) {
    effect.status = in.name(key);
    if (effect.status.empty()) return;
    const Table* const table = find_named(design.tables, effect.name);
    if (table == nullptr || table->is_keyed)
        in.reject(key, "found a status, which needs a plain or unique table");
    check_status(in, key, design, effect.name, effect.status);
}

void read_other(Section& in, std::string_view key, const Design& design, Promise& promise) {
    promise.other.name = in.name(key);
    if (promise.other.name.empty()) return;
    check_effect(in, key, promise.other.name, design);
    read_status(in, "status", design, promise.other);
}

void read_between(Section& in, Promise& promise) {
    const std::vector<std::string> times = in.reader().text_list("between");
    const auto earliest = times.size() == 2 ? json::parse_duration(times[0]) : std::nullopt;
    const auto latest = times.size() == 2 ? json::parse_duration(times[1]) : std::nullopt;
    if (!earliest || !latest || *earliest > *latest)
        in.reject("between",
                  R"(wanted are two durations, the shorter first, such as ["0s", "2s"])");
    promise.earliest = *earliest;
    promise.latest = *latest;
}

void read_object(Section& in, const Design& design, Promise& promise) {
    const std::size_t index = in.reader().alternative(keys, 0);
    const std::string_view key = keys[index];
    promise.kind = static_cast<Promise::Kind>(words.size() + index);
    if (promise.kind == between) {
        read_between(in, promise);
    } else if (promise.kind == ends_as) {
        promise.statuses = in.take(key)->kind == Kind::text ? std::vector{in.name(key)}
                                                            : in.reader().text_list(key);
        if (promise.statuses.empty()) in.reject(key, "found no status; list at least one");
        for (const std::string& status : promise.statuses)
            check_status(in, key, design, promise.effect.name, status);
    } else if (promise.kind == adds) {
        promise.amount = in.amount(key, {});
        read_other(in, "for", design, promise);
    } else if (promise.kind == recovers) {
        promise.earliest = in.duration(key, {}, 1ms, {});
        promise.latest = in.duration("latency", promise.earliest, 1ms, {});
        promise.from = in.duration("from", {}, {}, {});
        if (in.take("share") != nullptr) promise.share = in.share("share", {});
    } else {
        read_other(in, key, design, promise);
        read_status(in, "when", design, promise.effect);
    }
}

/// Explains why the promise does not apply to its table or service. Empty if it does apply.
std::string_view objection_to(const Promise& promise, const Design& design) {
    const Table* const table = find_named(design.tables, promise.effect.name);
    const Promise::Kind kind = promise.kind;
    if ((kind == newest_wins || kind == never_negative || kind == adds) &&
        (table == nullptr || !table->is_keyed))
        return "found a promise about a version or a counter, which needs a \"keyed\" table";
    if (kind == ends_as && table == nullptr) return "found ends_as, which needs a table";
    if (kind == in_order && children_at(design, promise.effect.name) > 0)
        return "found in_order, but the children of a message have no order";
    if (promise.effect.name == promise.other.name && promise.effect.status == promise.other.status)
        return "found the same effect on both sides; name another table or service";
    return {};
}

/// Builds a name such as `card_only_if`. If an earlier promise has that name, the other effect and
/// then the statuses are appended until it is unique.
std::string name_of(const Promise& promise, const Design& design) {
    const auto index = static_cast<std::size_t>(promise.kind);
    const std::string_view ending = promise.kind == adds       ? "counter_is_right"
                                    : promise.kind == recovers ? "recovers"
                                    : index < words.size()     ? words[index]
                                                               : keys[index - words.size()];
    std::string name = fmt::format("{}_{}", promise.effect.name, ending);
    for (const std::string& more :
         {promise.other.name, promise.other.status, promise.effect.status})
        if (!more.empty() && find_named(design.promises, name) != nullptr) name += "_" + more;
    return name;
}

void read_list(Section& in, Design& design, const std::string& name) {
    check_effect(in, name, name, design);
    const json::Value& written = *in.take(name);
    const bool is_list = written.kind == Kind::list;
    std::size_t position = 0;
    for (const json::Value& item : is_list ? written.children : std::vector{written}) {
        Promise promise{.effect = {name}};
        const auto word = std::ranges::find(words, item.text);
        if (item.kind == Kind::object)
            in.stand_in(is_list ? fmt::format("{}/{}", name, position) : name, item, false,
                        [&](Section& inner) { read_object(inner, design, promise); });
        else if (word != words.end())
            promise.kind = static_cast<Promise::Kind>(word - words.begin());
        else
            in.reject(name,
                      fmt::format("found {}{}, and an object with one of {}", json::describe(item),
                                  json::advice(item.text, words), json::joined(keys, ", ")));
        if (const std::string_view objection = objection_to(promise, design); !objection.empty())
            in.reject(name, std::string(objection));
        promise.name = name_of(promise, design);
        if (find_named(design.promises, promise.name) != nullptr)
            in.reject(name, "found the same kind of promise twice");
        design.promises.push_back(std::move(promise));
        ++position;
    }
}

}  // namespace

void read_promises(Section& in, Design& design) {
    in.each_named("promises",
                  [&](Section& all, const std::string& name) { read_list(all, design, name); });
    if (design.promises.empty())
        in.reject("promises", R"(found no "promises"; write, for example, "promises": )"
                              R"({"payments": "exactly_once"})");
}

}  // namespace redeliver::pipeline

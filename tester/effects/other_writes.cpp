#include "tester/effects/other_writes.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/redis/wire/command_access.h"
#include "model/redis/wire/protocol.h"
#include "sim/ascii.h"
#include "tester/durations.h"
#include "tester/endings/best_effort.h"
#include "tester/endings/job_libraries.h"
#include "tester/endings/questions.h"
#include "tester/messages/request_history.h"
#include "tester/messages/statements.h"
#include "tester/stores/store.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view redis_mark = "Redis ";

std::string redis_place(const std::string& key) { return std::string(redis_mark) + masked(key); }

/// `Redis rq` of `Redis rq:queue:default`
std::string_view namespace_of(std::string_view place) {
    return place.substr(0, place.find_first_of(":."));
}

/// A script's own commands are seen too, and those of a consumer group are about its queue.
bool changes_own_key(const model::redis::wire::Words& command) {
    const std::string& name = command.front();
    return model::redis::wire::access_of(command) == model::Access::writes &&
           !name.starts_with("EVAL") && name != "FCALL" && name != "XREADGROUP";
}

}  // namespace

/// Has the commands of the last request, also those of a script or a transaction.
class OtherWrites::RedisCommands final : public model::redis::wire::DataObserver {
public:
    explicit RedisCommands(const model::redis::wire::RedisProtocol& redis) : server(redis) {}

    void executed(const std::vector<model::redis::wire::ExecutedCommand>& commands,
                  bool /*changed_data*/) override {
        last = commands;
    }

    const model::redis::wire::RedisProtocol& server;
    std::vector<model::redis::wire::ExecutedCommand> last;
};

std::int64_t OtherWrites::Count::total() const {
    auto sum = static_cast<std::int64_t>(values.size());
    for (const auto& [key, count] : by_key) sum += count;
    return sum;
}

OtherWrites::OtherWrites(const Setup& setup, const EffectCounter& effects,
                         const std::vector<model::Server*>& servers)
    : setup_(setup), effects_(effects) {
    for (model::Server* const server : servers)
        if (auto* const redis = dynamic_cast<model::redis::wire::RedisProtocol*>(server);
            redis != nullptr && !setup.is_application())
            redis->add_observer(redis_[server] = std::make_shared<RedisCommands>(*redis));
}

void OtherWrites::next_trial() {
    counts_.clear();
    postgres_.clear();
}

void OtherWrites::note(const model::Server& server, model::ConnectionId connection,
                       const model::Request& request, const model::Response& reply,
                       const MessageTracker& tracker, const Messages& messages,
                       bool is_background) {
    if (server.name() == "PostgreSQL") {
        const model::Request without_statements;
        for (const CommittedWrite& write :
             postgres_[connection].after(is_background ? without_statements : request, reply))
            add(write.key, write, messages);
        // The first part of the shape is the name of the step.
        for (std::size_t i = 1; i < request.shape.size() && !is_background && !usual_.is_final; ++i)
            for (std::string& name : uncounted_writes(request.shape[i]))
                usual_.uncounted.emplace("", std::move(name));
    }
    const auto redis = redis_.find(&server);
    if (redis == redis_.end()) return;
    for (const auto& command : std::exchange(redis->second->last, {})) {
        if (command.words.size() < 2) continue;
        if (!usual_.is_final) usual_.touched.insert(redis_place(command.words[1]));
        if (is_background || !reply.changed_data) continue;
        if (const std::string& key = model::redis::wire::written_key(command.words);
            !usual_.is_final && changes_own_key(command.words) &&
            !redis->second->server.is_queue(command.database, key))
            usual_.written.insert(redis_place(tracker.generalised(key)));
        for (const CommittedWrite& write : writes_of(command))
            if (!redis->second->server.is_queue(command.database, write.key))
                add(redis_place(tracker.generalised(write.key)), write, messages);
    }
}

void OtherWrites::add(const std::string& place, const CommittedWrite& write,
                      const Messages& messages) {
    using Kind = CommittedWrite::Kind;
    if (!usual_.is_final) usual_.touched.insert(place);
    const Source source = {place, write.command, write.columns};
    if (write.kind == Kind::adds) {
        counts_[source].by_key[write.key] += write.count;
    } else if (write.kind == Kind::overwrites) {
        counts_[source].values.insert(
            fmt::format("{} {} {}", write.key, fmt::join(messages, ","), write.numbers));
    } else if (write.kind == Kind::uncounted) {
        if (!usual_.is_final)
            usual_.uncounted.emplace(place, fmt::format("{} in {}", write.command, place));
    } else {
        if (!usual_.is_final) usual_.written.insert(place);
        // Deleting what an earlier attempt has added, and adding it again, is idempotent.
        for (auto& [other, count] : counts_)
            if (const auto added = count.by_key.find(write.key);
                added != count.by_key.end() && other.place == place && other.columns.empty())
                added->second -= write.kind == Kind::clears ? added->second
                                                            : std::min(write.count, added->second);
    }
}

void OtherWrites::learn(std::size_t messages) {
    if (usual_.is_final || messages == 0) return;
    const auto published = static_cast<std::int64_t>(messages);
    for (const auto& [source, count] : counts_)
        if (count.total() > 0) {
            std::int64_t& most = usual_.per_message[source];
            most = std::max(most, (count.total() + published - 1) / published);
        }
}

void OtherWrites::end_baseline() {
    if (!usual_.is_final) copy_baseline(*this);
}

void OtherWrites::copy_baseline(const OtherWrites& other) {
    Usual usual = other.usual_;
    usual.per_message = other.watched();
    usual.is_final = true;
    usual_ = std::move(usual);
    if (std::ranges::none_of(usual_.per_message, [](const auto& each) {
            return each.first.place.starts_with(redis_mark);
        }))
        redis_.clear();
}

std::function<bool(const std::string&)> OtherWrites::known_place_test() const {
    ColumnRoles roles;
    recognise_libraries(usual_.touched, roles);
    std::set<std::string> known;
    for (const EffectPlace& place : effects_.chosen()) known.insert(redis_place(place.name));
    IgnoreList overwritten;
    for (const std::string& key : effects_.overwritten())
        overwritten.push_back(std::string(redis_mark) + replaced(key, "{}", "*"));
    std::set<std::string> library_namespaces;
    for (const std::string& queue : effects_.queues()) {
        known.insert(redis_place(queue));
        // A queue library keeps its own records beside its queue.
        if (setup_.publish) library_namespaces.emplace(namespace_of(redis_place(queue)));
    }
    return [=](const std::string& place) {
        return known.contains(place) || is_ignored(overwritten, place) ||
               library_of(roles, place) != nullptr ||
               library_namespaces.contains(std::string(namespace_of(place)));
    };
}

std::map<OtherWrites::Source, std::int64_t> OtherWrites::watched() const {
    const auto is_known = known_place_test();
    std::map<Source, std::int64_t> sources = usual_.per_message;
    std::erase_if(sources, [&](const auto& each) { return is_known(each.first.place); });
    return sources;
}

std::set<std::string> OtherWrites::places() const {
    const std::vector<std::string> named = words_outside_texts(setup_.effects.value_or(""));
    std::set<std::string> places;
    for (const auto& [source, count] : watched())
        if (std::ranges::count(named, source.place) == 0) places.insert(source.place);
    return places;
}

std::set<std::string> OtherWrites::written_places() const {
    const auto is_known = known_place_test();
    std::set<std::string> all = places();
    for (const std::string& place : usual_.written)
        if (!is_known(place)) all.insert(place);
    return all;
}

std::set<std::string> OtherWrites::uncounted() const {
    const auto is_known = known_place_test();
    std::set<std::string> names;
    for (const auto& [place, name] : usual_.uncounted)
        if (place.empty() || !is_known(place)) names.insert(name);
    return names;
}

void OtherWrites::find_triggers(Store& database) {
    std::set<std::string> tables;
    for (const std::string& place : usual_.touched)
        if (!place.starts_with(redis_mark)) tables.insert(place);
    if (tables.empty()) return;
    const std::vector<std::string> with_triggers =
        database
            .select(
                "select relname from pg_class where relhasrules or oid in "
                "(select tgrelid from pg_trigger where not tgisinternal)")
            .value_or(std::vector<std::string>());
    for (const std::string& table : tables)
        if (std::ranges::count(with_triggers, sim::lower_case(table.substr(table.rfind('.') + 1)),
                               sim::lower_case) > 0)
            usual_.uncounted.emplace(table, "the triggers of " + table);
}

void OtherWrites::check(std::size_t messages, std::uint32_t suspect, Record& record) const {
    // If the effect itself is repeated, then so is all that goes with it.
    if (std::ranges::any_of(record.effects, [](const auto& each) { return each.second > 1; }))
        return;
    for (const auto& [source, per_message] : usual_.per_message) {
        const std::int64_t total = counts_.contains(source) ? counts_.at(source).total() : 0;
        const std::int64_t usual = per_message * static_cast<std::int64_t>(messages);
        if (total <= usual) continue;
        const std::string claim =
            best_effort_answer(setup_.claims, source.place)
                .value_or(Assumption{.claim = claim_text(Claim::written_twice, source.place)})
                .claim;
        const std::string_view key =
            std::string_view(source.place)
                .substr(source.place.starts_with(redis_mark) ? redis_mark.size() : 0);
        if (const auto answer = setup_.claims.find(claim);
            answer != setup_.claims.end() && !answer->second)
            record.repeated_writes.emplace(suspect, source.place);
        else
            record.assumptions.insert(
                {.table = source.place,
                 .claim = claim,
                 .seen = fmt::format("{} {} is committed {} times instead of {}", source.command,
                                     key, total, usual)});
    }
}

}  // namespace redeliver::tester

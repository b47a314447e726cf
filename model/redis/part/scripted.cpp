#include "model/redis/part/scripted.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/redis/part/tables.h"

namespace redeliver::model {

namespace {

void key_command_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<KeyCommand>();
    line.what = context.text(what.command);
    line.detail = context.text(what.detail);
}

std::string key_command_sentence(const StepContext& context) {
    return fmt::format("{} {}", context.who(),
                       context.text(context.payload<KeyCommand>().predicate));
}

template <class Head>
void head_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Head>();
    line.what = Head::kind == HeadRead::kind ? "XREAD" : "XDEL";
    line.detail = fmt::format("{} in {}", context.text(what.id), context.text(what.stream));
}

template <class Head>
std::string head_sentence(const StepContext& context) {
    return fmt::format("{} {} {} from the stream {}", context.who(),
                       Head::kind == HeadRead::kind ? "reads" : "deletes", context.subject(),
                       context.text(context.payload<Head>().stream));
}

template <class Head>
Delivery head_delivery(const StepContext& context) {
    return {.id = context.text(context.payload<Head>().id), .consumer = context.who()};
}

std::vector<StepInfo> all_steps() {
    std::vector<StepInfo> steps(redis_steps().begin(), redis_steps().end());
    const auto in_redis = steps.front().node;
    steps.push_back({.kind = KeyCommand::kind,
                     .name = "KeyCommand",
                     .line = key_command_line,
                     .sentence = key_command_sentence,
                     .weight = 65,
                     .node = in_redis});
    steps.push_back({.kind = HeadRead::kind,
                     .name = "HeadRead",
                     .line = head_line<HeadRead>,
                     .sentence = head_sentence<HeadRead>,
                     .weight = 55,
                     .meaning = Meaning::delivered,
                     .delivery = head_delivery<HeadRead>});
    steps.push_back({.kind = HeadDeleted::kind,
                     .name = "HeadDeleted",
                     .line = head_line<HeadDeleted>,
                     .sentence = head_sentence<HeadDeleted>,
                     .weight = 80,
                     .meaning = Meaning::settled,
                     .node = in_redis,
                     .delivery = head_delivery<HeadDeleted>});
    return steps;
}

}  // namespace

void ScriptContext::show(std::string_view command, std::string_view detail,
                         std::string_view predicate) {
    world_.record(
        client_, subject_,
        KeyCommand{world_.intern(command), world_.intern(detail), world_.intern(predicate)});
}

void ScriptContext::show_deleted(std::string_view stream, std::string_view id) {
    world_.record(client_, subject_, HeadDeleted{world_.intern(stream), world_.intern(id)});
}

void ScriptedRedis::attach_script(const RedisRequest& slot, sim::Subject subject, Script script) {
    // Request objects are reused. Drop the script of an earlier request that never arrived.
    std::erase_if(scripts_, [&](const Attached& each) { return each.slot == &slot; });
    if (script) scripts_.push_back({&slot, subject, std::move(script)});
}

void ScriptedRedis::on_request(sim::ExchangeId exchange) {
    auto& [request, reply] = service_.exchanges()[exchange];
    const auto found = std::ranges::find(scripts_, &request, &Attached::slot);
    if (found == scripts_.end()) return service_.on_request(exchange);
    const Attached attached = std::move(*found);
    scripts_.erase(found);
    const sim::NodeId client = world_.network().client_of(exchange);
    ScriptContext context(
        world_, service_, exchange, client,
        attached.subject == sim::Subject::none ? sim::subject_of(client) : attached.subject);
    reply = attached.script(context);
    world_.network().reply(exchange, redis::hash(reply));
}

const PartInfo& scripted_redis_part() {
    static const std::vector<StepInfo> steps = all_steps();
    static const PartInfo info = [] {
        PartInfo extended = redis_part();
        extended.steps = steps;
        return extended;
    }();
    return info;
}

const PartInfo& ScriptedRedis::info() const { return scripted_redis_part(); }

void ScriptedRedis::tables(std::vector<Table>& all) const {
    const redis::Snapshot data = service_.snapshot();
    std::vector<Table> tables = redis::tables_of(data);
    for (const auto& [key, sorted] : data.sorted_sets) {
        Table table{fmt::format("sorted set {}", key), {{"member"}, {"score"}}};
        for (const auto& [score, member] : sorted.set.members())
            table.rows.push_back({member, fmt::format("{}", score)});
        tables.push_back(std::move(table));
    }
    for (Table& table : tables) {
        table.node = redis_node_name;
        all.push_back(std::move(table));
    }
}

std::optional<Backlog> ScriptedRedis::backlog() const {
    const redis::Snapshot data = service_.snapshot();
    Backlog backlog = RedisService::backlog_of(data);
    for (const auto& [key, sorted] : data.sorted_sets)
        for (const auto& [score, member] : sorted.set.members())
            backlog.unread += is_message_(member) ? 1U : 0U;
    return backlog;
}

}  // namespace redeliver::model

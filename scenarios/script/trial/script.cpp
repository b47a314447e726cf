// Sets up the servers, the handlers and the users of a script for one trial.

#include "scenarios/script/trial/script.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "model/subjects.h"
#include "scenarios/own/database_server.h"
#include "scenarios/script/trial/worker.h"

namespace redeliver::script {

namespace {

using namespace std::chrono_literals;

constexpr std::string_view message_prefix = "message-";
/// A number or a time further from the present than this is not taken for a timer.
constexpr Duration farthest_time = 30 * 24h;

/// The time that a text stands for, if it has milliseconds or seconds since 1970, or an ISO date.
std::optional<sim::WallTime> time_in(const std::string& text) {
    constexpr std::size_t digits_of_seconds = 10;
    constexpr std::size_t digits_of_milliseconds = 13;
    constexpr std::size_t size_of_date = 24;
    if (text.size() == size_of_date && text.starts_with("20") && text.ends_with('Z') &&
        text[digits_of_seconds] == 'T')
        return sim::WallTime(Duration{own::fitting(text, own::SqlType::time, "a time").integer()});
    std::int64_t number = 0;
    if ((text.size() != digits_of_milliseconds && text.size() != digits_of_seconds) ||
        std::from_chars(text.data(), text.data() + text.size(), number).ptr !=
            text.data() + text.size())
        return {};
    return sim::WallTime(text.size() == digits_of_seconds ? number * 1000ms : number * 1ms);
}

}  // namespace

Script::Script(const Design& of, Observer* watcher) : design(of), observer(watcher) {
    add_servers();
    services.add_all();
    for (std::size_t index = 0; index < design.handlers.size(); ++index) add_handler(index);
    workload(std::string(message_prefix), [this](const Arrival& arrival) {
        keys_[arrival.id] = arrival.key;
        checks.note_sent(arrival.id);
        users_.send(arrival);
    });
    checks.add_all();
    if (std::ranges::contains(design.promises, Promise::Kind::in_order, &Promise::kind))
        users_.keep_order();
    declare_times();
    failed_calls.find();
    users_.find_give_ups();
    system_context().covered().resize(design.servers.coverage_points.size());
}

void Script::add_servers() {
    if (design.has_redis) redis = std::make_unique<Redis>(*this, Redis::Commands::all);
    for (const std::string& operation : design.redis_operations) world().operation(operation);
    if (!design.servers.queues.empty())
        transport = pipeline::make_transport(*this, design.servers, redis.get());
    if (design.schema.empty()) return;
    // Scripts have no setting for the connection limit, so it is high enough never to be reached.
    constexpr int connections = 100'000;
    try {
        database = std::make_unique<Database>(
            *this, design.schema,
            DatabaseOptions{connections, design.servers.replicates_synchronously},
            own::SqlClient::script);
    } catch (const std::logic_error& mistake) {
        const auto call = std::ranges::find(design.given->sites, "schema", &Site::callee);
        design.given->refuse_at(call == design.given->sites.end() ? 0 : call->line, mistake.what());
    }
    database->server().watch(
        [this](std::size_t table, own::RowChange change, model::database::RowView row,
               const own::Moment& moment) { watch_row(table, change, row, moment); });
}

void Script::watch_row(std::size_t table, own::RowChange change, model::database::RowView row,
                       const own::Moment& moment) {
    const sim::WallTime present = world().wall_now(database->server().node());
    // A time in a message's row may be when something is due, such as the end of a lease.
    for (std::size_t column = 0; column < row.size() && model::is_run(moment.subject); ++column) {
        const bool is_time =
            database->server().tables().traits[table][column].type == own::SqlType::time;
        if (is_time && row[column].is_integer() && change <= own::RowChange::updated)
            note_due(Duration{row[column].integer()} - present.time_since_epoch(), 0);
    }
    lines.note_row(table, moment.step);
    checks.note_row(design.servers.tables[table].name, change, moment);
}

void Script::add_handler(std::size_t index) {
    const pipeline::Handler& handler = design.servers.handlers[index];
    if (handler.trigger != pipeline::Trigger::request)
        return actors(handler.name, static_cast<int>(handler.count),
                      [this, index](int) { run_process(*this, index); });
    for (std::uint32_t number = 1; number <= handler.count; ++number)
        users_.add_api(make_api(*this, index, number));
}

void Script::declare_times() {
    // A message with more attempts than this counts as retried forever.
    std::uint32_t attempts = 100;
    Duration wait = transport ? transport->longest_wait() : 0s;
    for (const pipeline::Queue& queue : design.servers.queues) {
        attempts += queue.attempts;
        wait = std::max(wait, queue.retry_delay.value_or(0s));
    }
    limits_attempts_to(static_cast<int>(attempts));
    wait_for(wait + design.servers.user_timeout);
    delays_work_by(design.seen.work_delay);
    if (!system_context().is_declaring()) return;
    int count = 0;
    const auto declare = [&](Duration time, About::Timer kind) {
        setting(fmt::format("time {}", ++count), time, {.timer = kind});
    };
    for (const pipeline::Queue& queue : design.servers.queues)
        declare(queue.timeout, About::Timer::threshold);
    for (const Duration time : design.seen.thresholds) declare(time, About::Timer::threshold);
    if (!std::ranges::contains(design.servers.handlers, pipeline::Trigger::rows,
                               &pipeline::Handler::trigger))
        return;
    // A loop acts on a timer in its next round. It may also compare times that no call shows.
    const Duration longest = design.seen.timers.empty() ? 0s : *design.seen.timers.rbegin();
    declare(longest + design.longest_pause(), About::Timer::yes);
    declare(1min, About::Timer::yes);
}

sim::WallTime Script::wall_time() {
    const sim::Process* const self = sim::Process::current();
    return self == nullptr ? sim::wall_start + world().now().time_since_epoch() : self->wall_now();
}

Reply Script::answer_anywhere(const Call& call) {
    const sim::Process* const self = sim::Process::current();
    const sim::NodeId node = self == nullptr ? sim::NodeId::none : self->node();
    if (call.verb == Verb::now) return static_cast<double>(wall_time().time_since_epoch() / 1ms);
    if (call.verb == Verb::random) {
        constexpr int spare_bits = 11;
        const std::uint64_t bits = world().choices().bits(
            sim::Label{"script random"}, sim::SubjectKey{static_cast<std::uint64_t>(node)},
            ++draws_[node]);
        return static_cast<double>(bits >> spare_bits) * 0x1p-53;
    }
    if (call.verb != Verb::uuid)
        throw std::logic_error("found a call that only a handler can make");
    // Multiplying by an odd number scrambles the count, and never gives one id twice.
    const auto start = static_cast<std::uint32_t>(
        world().choices().bits(sim::Label{"script uuid"}, sim::SubjectKey{0}));
    return fmt::format("{:08x}", (start + ++uuids_) * 0x9e37'79b1U);
}

MessageId Script::message_called(std::string_view name) const {
    const auto message = message_named(name);
    return message && key_of(*message) != 0 ? *message : MessageId::none;
}

MessageId Script::message_in(std::span<const std::optional<std::string>> texts,
                             MessageId preferred) const {
    MessageId first = MessageId::none;
    for (const std::optional<std::string>& each : texts) {
        const std::string_view text = each ? std::string_view(*each) : "";
        for (std::size_t at = 0; (at = text.find(message_prefix, at)) != std::string_view::npos;
             ++at) {
            const std::size_t end =
                text.find_first_not_of("0123456789", at + message_prefix.size());
            const MessageId message = message_called(text.substr(at, end - at));
            if (message != MessageId::none && message == preferred) return message;
            if (first == MessageId::none) first = message;
        }
    }
    return first;
}

void Script::note_due(Duration delay, SiteIndex site) {
    if (delay <= 0s || delay > farthest_time) return;
    if (observer != nullptr) observer->note_timer(delay, site);
    await_loops(delay);
}

void Script::await_loops(Duration delay) {
    // A message that is put off again and again must not keep the trial going.
    constexpr std::uint64_t most_for_a_message = 200;
    if (++dues_ > most_for_a_message * system_context().sent()) return;
    // A clock that a fault has set ahead, or the loop's own request, may make it a little later.
    if (delay <= longest_awaited)
        system_context().note_due(world().now() + delay + design.longest_pause() + 3s);
}

void Script::note_times(const Call& call, std::span<const std::optional<std::string>> arguments,
                        MessageId subject) {
    if (subject == MessageId::none && observer == nullptr) return;
    for (const std::optional<std::string>& each : arguments) {
        const auto time = each ? time_in(*each) : std::nullopt;
        if (!time) continue;
        const Duration ahead = *time - std::chrono::floor<std::chrono::milliseconds>(wall_time());
        // Without a message, this is a heartbeat or a lease of the process, which never ends.
        if (subject != MessageId::none) note_due(ahead, call.site);
        if (observer == nullptr || std::chrono::abs(ahead) > farthest_time) continue;
        if (ahead > 0s)
            observer->note_timer(ahead, call.site);
        else
            observer->note_age(-ahead, call.site);
    }
}

}  // namespace redeliver::script

#include "tester/trial/state/timeline.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "tester/durations.h"
#include "tester/world/servers/http_stub.h"

namespace redeliver::tester {

/// Much happens while the clock stands still, and a page orders events and output by their times.
std::chrono::microseconds Timeline::next_moment() const {
    const std::vector<Event>& events = trial_.record.events;
    if (events.empty()) return trial_.time();
    return std::max(trial_.time(), events.back().at + timing::event_gap);
}

Event& Timeline::log(Event::Kind kind, const std::string& who, std::uint32_t message,
                     std::string what) {
    const auto at = next_moment();
    if (kind == Event::Kind::published)
        trial_.progress.skipped_at_publish = trial_.progress.skipped;
    // Time is skipped in many small jumps, which become one event.
    if (kind != Event::Kind::time_passed) page_.flush_output(trial_.record, at);
    Event& event = trial_.record.events.emplace_back(Event{.kind = kind,
                                                           .at = at,
                                                           .who = who,
                                                           .message = message,
                                                           .what = std::move(what),
                                                           .broker_time = trial_.server_time});
    for (const Worker& worker : trial_.pool.workers())
        if (worker.name == who) event.service = worker.service;
    log_tables();
    return event;
}

void Timeline::add_request(Event& event, ConnectionId id) const {
    using State = Gate::Connection::State;
    const Gate::Connection& connection = trial_.gate.at(id);
    const auto line_of = [](const auto& part) {
        return part.line.empty() ? model::line_of_words(part.texts) : part.line;
    };
    event.server = connection.server->name();
    event.connection = static_cast<std::uint64_t>(id);
    const model::Request* const request =
        connection.state == State::reading ? connection.server->request(id) : &connection.request;
    if (request) event.request = line_of(*request);
    event.headers = last_headers_at(*connection.server, id);
    if (connection.state != State::answered || event.fault) return;
    event.reply = line_of(connection.reply);
    event.changed_nothing = !connection.reply.changed_data;
}

void Timeline::log_jump(Milliseconds time) {
    std::vector<Event>& events = trial_.record.events;
    const bool continues = jump_event_ > 0 && jump_event_ == events.size();
    const auto tables = continues ? events.back().tables : nullptr;
    if (continues) events.pop_back();
    logged_time_ = continues ? logged_time_ + time : time;
    log(Event::Kind::time_passed, "", 0, time_text(logged_time_) + " pass");
    if (!events.back().tables) events.back().tables = tables;
    jump_event_ = events.size();
}

void Timeline::note_change(std::size_t items) {
    item_count_ = items;
    are_tables_stale_ = true;
}

void Timeline::log_tables() {
    if (!std::exchange(are_tables_stale_, false)) return;
    Record& record = trial_.record;
    if (item_count_ > PageRecorder::most_items || !page_.has_room_for_tables())
        record.items_left_out = std::max<std::size_t>(item_count_, 1);
    if (record.items_left_out > 0) {
        record.events.back().tables = std::make_shared<const std::vector<model::Table>>();
        return;
    }
    std::vector<model::Table> tables;
    for (model::Server* const broker : trial_.servers.brokers())
        for (model::Table& table : broker->tables()) {
            table.node = broker->name();
            tables.push_back(std::move(table));
        }
    record.events.back().tables = page_.keep(std::move(tables), record.keys);
}

}  // namespace redeliver::tester

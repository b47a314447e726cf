#include "tester/trial/state/worker_writes.h"

#include <algorithm>
#include <iterator>
#include <ranges>

#include "tester/evidence/call_names.h"
#include "tester/evidence/messages/cells.h"
#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

constexpr const char* url_column = "@url";

/// The evidence keeps the writes of every trial, so it cannot keep large values.
void shorten_cells(std::optional<Row>& row) {
    constexpr std::size_t longest = 16 * 1024UZ;
    if (!row) return;
    for (std::string& value : *row | std::views::values)
        if (value.size() > longest) value = digest_of_bytes(value);
}

/// A row that all messages share may hold the key of the last one, so only its identity counts. A
/// new row of a table may have a generated key, so there every cell counts.
Messages messages_named_by(const Write& write, const std::vector<std::string>& keys) {
    const Row& row = write.before ? *write.before : write.after.value();
    const bool has_identity = !write.key.empty() && (write.before || !write.columns);
    std::vector<std::string> texts;
    for (const auto& [column, value] : row)
        if (!has_identity || std::ranges::contains(write.key, column)) texts.push_back(value);
    if (!has_identity) texts.append_range(write.headers | std::views::values);
    return tally_lines(texts, keys).effects | std::views::keys | std::ranges::to<Messages>();
}

}  // namespace

void WorkerWrites::begin() {
    take_logged();
    in_servers_.begin();
    trial_ = {.began = time_.time_of_day(), .machine_began = std::chrono::system_clock::now()};
    has_work_.clear();
    contents_.clear();
    checked_at_ = {};
}

std::vector<Write> WorkerWrites::take_logged() {
    std::vector<Write> writes;
    for (Store* const store : servers_.stores())
        std::ranges::move(store->take_writes(), std::back_inserter(writes));
    return writes;
}

void WorkerWrites::note(const TrialState& trial, const MessageTracker& tracker, ConnectionId id,
                        const Sender& sender) {
    const Gate::Connection& connection = trial.gate.at(id);
    const model::Request& request = connection.request;
    // A COMMIT looks like background if an idle worker sends it too.
    bool& has_work = has_work_[id];
    has_work = (has_work && request.continues_transaction) || !sender.is_background;
    std::vector<Write> writes;
    // The reply to a function call does not show that it has written.
    if (!servers_.is_broker(*connection.server) && request.access != model::Access::reads)
        writes = take_logged();
    if (connection.reply.changed_data)
        std::ranges::move(in_servers_.after(*connection.server, request),
                          std::back_inserter(writes));
    for (Write& write : writes) {
        write.clock = time_.time_of_day();
        write.cause = has_work ? Write::Cause::step : Write::Cause::timer;
        write.process = sender.process;
        write.step = trial.record.steps.size();
        write.call = sender.published;
        add(std::move(write), trial, tracker);
    }
}

void WorkerWrites::add(Write write, const TrialState& trial, const MessageTracker& tracker) {
    shorten_cells(write.before);
    shorten_cells(write.after);
    if (write.kind == Write::Kind::call) {
        const std::string url = url_of(write);
        write.place = trial.effects.place_name(tracker.generalised(name_of_call(write)));
        if (replaces_content(write.place)) {
            write.after.value()[url_column] = url;
            write.key = {url_column};
            if (Row held = std::exchange(contents_[{write.place, url}], *write.after);
                !held.empty())
                write.before = std::move(held);
        }
    } else {
        rename_by_key(write,
                      [&](const std::string& key) { return masked(tracker.generalised(key)); });
    }
    write.messages = messages_named_by(write, trial.record.keys);
    trial_.writes.push_back(std::move(write));
}

void WorkerWrites::stamp_end() {
    trial_.ended = time_.time_of_day();
    trial_.machine_ended = std::chrono::system_clock::now();
}

std::optional<std::uint32_t> WorkerWrites::lacking_message(const Record& record) {
    if (!lacking_) return {};
    if (const std::pair now(trial_.writes.size(), record.keys.size());
        std::exchange(checked_at_, now) != now) {
        stamp_end();
        lacking_message_ = lacking_(record, trial_);
    }
    return lacking_message_;
}

TrialWrites WorkerWrites::finish(const TrialState& trial, const MessageTracker& tracker) {
    for (Write& write : take_logged()) add(std::move(write), trial, tracker);
    for (Write& write : in_servers_.rest()) add(std::move(write), trial, tracker);
    for (std::string place : in_servers_.left_out()) {
        for (const std::string& key : trial.record.keys)
            if (masked(key) != "*") place = replaced(place, masked(key), "{}");
        trial_.temporary_places.insert(std::move(place));
    }
    stamp_end();
    return std::exchange(trial_, {});
}

}  // namespace redeliver::tester

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "scenarios/own/database.h"
#include "scenarios/pipeline/failed_sends.h"
#include "scenarios/pipeline/users.h"
#include "scenarios/script/trial/checks.h"
#include "scenarios/script/trial/design.h"
#include "scenarios/script/trial/failed_calls.h"
#include "scenarios/script/trial/script_lines.h"
#include "scenarios/script/trial/services.h"

namespace redeliver::script {

/// One trial of a script. Its members survive crashes, so they hold only state that lives outside
/// the handlers' processes.
class Script final : public System {
public:
    /// The design must outlive the trial. `watcher` is null, except in the trial that collects
    /// Design::seen.
    Script(const Design& of, Observer* watcher);

    /// Answers what every function of a script may ask: the time, and random values.
    Reply answer_anywhere(const Call& call);
    std::uint32_t key_of(MessageId message) const { return keys_.get(message); }
    /// The message of this trial that has this name, or none.
    MessageId message_called(std::string_view name) const;
    /// The first message whose name occurs anywhere in the texts, but `preferred` if its name does.
    MessageId message_in(std::span<const std::optional<std::string>> texts,
                         MessageId preferred) const;
    /// Looks for times among the arguments of a call, so that the trial waits for them.
    void note_times(const Call& call, std::span<const std::optional<std::string>> arguments,
                    MessageId subject);
    /// Makes the trial wait until a loop can have acted on something that is due after `delay`.
    void await_loops(Duration delay);
    /// Like `await_loops`, for a time that is one of the design's timers.
    void note_due(Duration delay, SiteIndex site);
    /// The names of the settings that messages, services and promises have read, between spaces.
    std::string settings_of_world() { return checks.settings_read() + services.settings_read(); }
    std::uint64_t next_run() { return ++runs_; }

    const Design& design;
    Observer* const observer;
    // Only the servers that the design needs exist.
    std::unique_ptr<Redis> redis;
    std::unique_ptr<pipeline::Transport> transport;
    std::unique_ptr<Database> database;
    pipeline::FailedSends failed_sends{world(), design.servers.broker.kind};
    FailedCalls failed_calls{design, system_context()};
    ScriptLines lines{*design.program, system_context()};
    Services services{*this};
    Checks checks{*this};
    /// The message of each stream entry that was read, by the stream's name and the entry's id.
    std::map<std::pair<std::string, std::string>, MessageId> entries;
    /// The last step that changed each Redis key. Filled only if the trial is recorded.
    std::map<std::string, sim::StepNumber> key_writes;
    std::uint32_t keyless_publishes = 0;

private:
    /// The clock of the current process. Code that runs on a server, or in a promise, has none.
    sim::WallTime wall_time();
    void add_servers();
    void watch_row(std::size_t table, own::RowChange change, model::database::RowView row,
                   const own::Moment& moment);
    void add_handler(std::size_t index);
    void declare_times();

    pipeline::Users users_{*this, design.servers, [this](MessageId message, bool is_accepted) {
                               checks.note_answer(message, is_accepted);
                           }};
    properties::MessageTable<std::uint32_t> keys_;
    /// How many random values each node has drawn.
    std::map<sim::NodeId, std::uint32_t> draws_;
    std::uint32_t uuids_ = 0;
    std::uint64_t dues_ = 0;
    std::uint64_t runs_ = 0;
};

}  // namespace redeliver::script

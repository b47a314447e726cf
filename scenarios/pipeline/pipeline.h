#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "scenarios/own/database.h"
#include "scenarios/own/waiting_line.h"
#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/endpoint.h"
#include "scenarios/pipeline/failed_sends.h"
#include "scenarios/pipeline/history.h"
#include "scenarios/pipeline/pinned_steps.h"
#include "scenarios/pipeline/server_load.h"
#include "scenarios/pipeline/transport.h"
#include "scenarios/pipeline/users.h"

namespace redeliver::pipeline {

/// One trial of a design. Its members survive crashes, so they hold only state that lives outside
/// the handlers' processes: the servers, and what users and services know.
class Pipeline final : public System {
public:
    struct RunningService {
        ServerLoad load;
        sim::OperationKind operation = 0;
        const own::EventKind& effect;
        /// When the service last executed a call, by message and idempotency key. Empty unless the
        /// service honours keys.
        std::map<std::pair<Item, std::uint64_t>, Duration> keys = {};
        std::unique_ptr<Endpoint> endpoint = {};
    };

    /// The design must outlive the trial.
    explicit Pipeline(const Design& of);

    /// The true time since the trial began, unaffected by any node's clock skew.
    Duration elapsed() { return world().now().time_since_epoch(); }
    std::uint32_t key_of(MessageId message) const { return arrivals_.get(message).key; }
    Duration arrival_of(MessageId message) const { return arrivals_.get(message).at; }
    /// The message's sequence number within its session, from 1. Always 0 if the design has no
    /// keyed table.
    std::uint32_t version_of(MessageId message) const { return arrivals_.get(message).version; }
    /// Returns a new, unused idempotency key. Key 1 is reserved for `"key": "message"`.
    std::uint64_t fresh_key() { return ++last_key_; }

    /// Appends text to the description of the last recorded step about the message. `text` is
    /// called only if the trial is recorded.
    template <class Text>
    void remark(MessageId message, const Text& text) {
        model::Recording::Remark* const added = last_remark(message);
        if (added == nullptr) return;
        if (const std::string more = text(); !added->text.ends_with(more)) added->text += more;
    }
    /// The remark on the last step about the message. Null unless the trial is recorded.
    model::Recording::Remark* last_remark(MessageId message) {
        model::Recording* const recording = system_context().annotated();
        return recording == nullptr
                   ? nullptr
                   : &recording->remarks[world().recorder().last_about(message).number];
    }
    void cover(PointIndex point) {
        if (point) system_context().covered()[*point] = 1;
    }
    /// These two detect repeated work. Call `note_work` before each piece of work, and
    /// `note_failed_work` if it fails. Handlers of one consumer group share the same record.
    void note_work(const Handler& handler, std::size_t piece, Item item);
    void note_failed_work(const Handler& handler, std::size_t piece, Item item);

    const Design& design;
    PinnedSteps pinned_steps{design, system_context()};
    FailedSends failed_sends{world(), design.broker.kind};
    History history{design, system_context()};
    /// For each Redis key that a `mark` step has set, and no `unmark` has deleted since: the trace
    /// step in which the handler got the reply to its `mark`. Filled only if the trial is recorded.
    std::map<std::string, sim::StepNumber> held_marks;
    // Only the servers that the design needs exist.
    std::unique_ptr<Redis> redis;
    std::unique_ptr<Transport> transport;
    std::unique_ptr<Database> database;
    ServerLoad database_load{world(), design.database, "postgres"};
    std::deque<RunningService> services;

    const Counter failed_steps = total("failed_steps");
    const Counter overload_refusals = total("overload_refusals");
    const Counter skipped = total("skipped");
    const Counter duplicate_absorbed = rare_path(
        "duplicate_absorbed", "A unique row, a mark or an idempotency key stopped a repetition.");

private:
    struct Arrived {
        std::uint32_t key = 0;
        std::uint32_t version = 0;
        Duration at{};
    };

    void add_stores();
    void load_keyed_rows();
    void add_service(const Service& service);
    Answer carry_out(const Service& service, RunningService& running, const Request& request);
    void remark_on_call(const Service& service, const Request& request, bool has_key_expired);
    void add_handler(std::size_t index);
    void add_promises();
    /// Declares the design's longest waits and its attempt limit. They determine how long a trial
    /// waits before it counts as stuck, and how faults are timed.
    void declare_times();
    void declare_capacity();

    std::uint64_t& pieces_of(const Handler& handler, Item item);
    void send(const Arrival& arrival);
    void note_answer(MessageId message, bool is_accepted);

    Users users_{*this, design, [this](MessageId message, bool is_accepted) {
                     note_answer(message, is_accepted);
                 }};
    properties::MessageTable<Arrived> arrivals_;
    /// The last sequence number given out in each session. Set only if the design has keyed tables.
    std::optional<std::map<std::uint32_t, std::uint32_t>> versions_;
    std::optional<DeadLetters> dead_letters_;
    struct Work {
        /// A bit mask of the pieces of work that were started and have not failed.
        std::uint64_t pieces = 0;
    };
    /// The work done on each message, keyed by consumer group (or handler name) and child number.
    std::map<std::pair<std::string_view, std::uint32_t>, properties::MessageTable<Work>> work_;
    std::set<MessageId> worked_twice_;
    /// The calls that each service has carried out. It stays empty unless the trial is recorded.
    std::set<std::pair<const Service*, Item>> calls_;
    std::uint64_t last_key_ = 1;
};

// These two start a process of a handler: `make_api` for the request handler, and `run_handler` for
// the others. `number` is the process's number, from 1.
std::unique_ptr<Endpoint> make_api(Pipeline& system, const Handler& handler, std::uint32_t number);
void run_handler(Pipeline& system, std::size_t index, std::uint32_t number);

}  // namespace redeliver::pipeline

#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/own/arrival_feed.h"
#include "scenarios/own/attribution.h"
#include "scenarios/own/declared_setting.h"
#include "scenarios/own/promise_book.h"
#include "scenarios/own/retry_loops.h"
#include "scenarios/own/system.h"
#include "scenarios/story/system_kind.h"
#include "sim/world.h"

namespace redeliver::own {

/// The node that sends the messages, unless the system names another.
inline constexpr std::string_view outside = "outside";

/// Everything that the constructor of a system has declared.
struct Declared {
    std::vector<scenarios::Member> members;
    std::vector<const model::PartInfo*> parts;
    std::vector<std::string> selectors;
    std::vector<DeclaredSetting> settings;
    std::vector<std::string> messages;  ///< The names of the messages. Message 1 is at index 0.
    /// Set instead of `messages` if the story's workload supplies them: the prefix of their names.
    std::optional<std::string> workload;
    std::vector<properties::PromiseInfo> promises;
    std::vector<std::string_view> totals;
    std::vector<properties::RarePathInfo> paths;
    std::vector<std::string> operations;
    Duration longest_wait{};  ///< See System::wait_for.
    Duration work_delay{};    ///< See System::delays_work_by.
    /// When the last action of an operator is over. A trial does not end before.
    Duration last_operation{};
    std::optional<scenarios::Capacity> capacity;
};

/// How a committed row of the database has changed.
enum class RowChange : std::uint8_t {
    inserted,
    updated,
    deleted,
    lost,      ///< The database has lost the row's INSERT.
    reverted,  ///< The database has lost an UPDATE, so the row has an older value again.
    restored   ///< The database has lost the row's DELETE, so the row is back.
};

/// The context of one trial of a redeliver::System. It owns the simulated world, the user's System
/// object, the messages and the promises. Most methods of System forward to this class.
class SystemContext final : public scenarios::Deployment, private sim::StepSink {
public:
    using Make = std::function<std::unique_ptr<System>()>;

    /// A type of event in this trial.
    struct KnownEvent {
        bool is_met = false;
        PromiseBook::Channel channel = 0;
        /// Interned when the first event of this type is stored.
        sim::Name type = sim::Name::none;
    };

    /// Keeps the trial from settling for its lifetime. The referee takes a process that polls to be
    /// idle, so code that may poll in the middle of a message needs this.
    class WorkInHand {
    public:
        explicit WorkInHand(SystemContext& of) : count_(++of.work_in_hand_) {}
        WorkInHand(const WorkInHand&) = delete;
        WorkInHand& operator=(const WorkInHand&) = delete;
        ~WorkInHand() { --count_; }

    private:
        std::uint32_t& count_;
    };

    /// `known` is what the system declares under the scenario's settings. Pass null to construct
    /// the system only to collect those declarations. The scenario, the plan and `known` must
    /// outlive this object.
    SystemContext(const Make& make, const scenarios::Scenario& scenario,
                  const scenarios::Plan& plan, std::uint64_t seed, sim::StackPool& stacks,
                  sim::World::Budget budget, const Declared* known);
    ~SystemContext() override;

    /// The SystemContext whose System is being constructed. Throws std::logic_error at any other
    /// time.
    static SystemContext& current();
    /// The SystemContext of the trial in which this process runs.
    static SystemContext& of(const sim::Process& process);

    sim::World& world() override { return world_; }
    std::span<const model::Part* const> parts() const override { return parts_; }
    System& system() { return *system_; }

    void annotate(model::Recording& recording) override;

    const Declared& declared() const { return known_ != nullptr ? *known_ : declared_; }
    bool is_declaring() const { return known_ == nullptr; }

    // For the System, and for its brokers and stores.

    /// Runs the user's code. An uncaught exception crashes the process's node, as it would in
    /// production, and violates the promise `nobody_throws`, which every system has.
    void run(sim::Process& self, const std::function<void()>& body);
    /// Starts another process on the caller's node, and passes `body` to `run` there.
    static void spawn(std::function<void()> body);

    sim::NodeId add_node(sim::NodeSpec spec, scenarios::Role role,
                         const model::Part* part = nullptr);
    /// Registers a table, so that promises can count its rows. Tables are numbered from 0, in the
    /// order of these calls.
    void add_table(const std::string& name);
    /// See System::counts_as. `value` is the event object that `at_every` checks get for each row.
    void count_rows(std::string_view table, const EventKind& kind, const void* value);
    /// A new row of this table means that its message is accepted.
    void accept_rows(std::string_view table);
    /// The event that a new row of this table counts as. Empty if there is none.
    std::string_view event_of_rows(std::size_t table) const;
    /// The longest replica lag among this trial's planned failovers of `server`.
    Duration longest_lag(std::string_view server) const;
    void declare(DeclaredSetting setting) { declared_.settings.push_back(std::move(setting)); }
    /// The setting's value in this trial, as text. Null if the setting has its default.
    const std::string* value_of(std::string_view setting) const;
    const Distribution& distribution_of(std::string_view setting) const;
    void declare_capacity(scenarios::Capacity capacity) {
        declared_.capacity = std::move(capacity);
    }
    void declare_operation(Duration over_at) {
        declared_.last_operation = std::max(declared_.last_operation, over_at);
    }
    void count_rebalances_with(std::function<std::uint64_t()> count) {
        count_rebalances_ = std::move(count);
    }
    /// Replaces the built-in count of repeated work, which assumes one piece of work per message.
    void count_repeated_work_with(std::function<std::uint64_t()> count) {
        count_repeated_work_ = std::move(count);
    }
    /// One flag for each coverage point; see Judged::covered. The system must resize the vector.
    std::vector<std::uint8_t>& covered() { return covered_; }
    /// From now on, the promises treat the message as one that can never succeed.
    void count_as_poison(MessageId message) { inputs_.messages[message].always_fails = true; }
    void hide_fields(std::vector<std::string> fields) { hidden_fields_ = std::move(fields); }
    /// The recording to add remarks to. Null unless the steps of this trial are recorded.
    model::Recording* annotated() { return annotated_; }
    const scenarios::Plan& plan() const { return plan_; }
    /// The longest `work_time` of a message in the plan.
    Duration longest_own_work() const { return longest_own_work_; }
    ArrivalFeed& arrivals() { return arrivals_; }
    RetryLoops& retry_loops() { return retry_loops_; }
    model::Meaning meaning_of(const sim::Step& step) const { return kinds_.meaning(step.kind); }
    Refusal refusal(std::string_view setting, std::string_view why) const;
    void wait_for(Duration time);
    void delays_work_by(Duration time);
    /// Declares a message called `about`. `says` is its full content, if the caller knows it.
    void add_message(const std::string& about, std::function<void()> send, std::string says = {});
    void add_workload(std::string prefix, std::string sender, std::function<void()> body);
    bool has_workload() const { return static_cast<bool>(send_workload_); }
    std::optional<Arrival> next_arrival(sim::Process& self);
    std::uint64_t& add_total(std::string name);
    std::uint64_t& add_rare_path(std::string name, std::string meaning);
    /// Registers an event type. Throws std::logic_error if another type has the same unqualified
    /// name.
    KnownEvent& meet(const EventKind& kind);
    /// Notes that an actor claims messages once they have been idle for `patience`. OwnReferee
    /// waits for such claims before it ends the trial.
    void note_patience(Duration patience) {
        longest_patience_ = std::max(longest_patience_, patience);
    }
    /// Notes that something is due for a message at this time, such as a delayed job. The trial
    /// does not end before.
    void note_due(sim::Instant time) { last_due_ = std::max(last_due_, time); }
    void add_promise(const PromiseTerms& terms);
    PromiseBook& promises() { return promises_; }
    const properties::Inputs& inputs() const { return inputs_; }

    /// Records an event as a step of the current process. If that process is dying, nothing is
    /// recorded and the result has no step.
    Moment note(std::string_view event, const std::optional<std::string>& about,
                const std::string& says);
    /// Like `note`, for an event that is stored as raw bytes. Also passes `value` to the promises.
    void store(const EventKind& kind, MessageId about, model::Stored stored, const void* value);
    void note_decision(std::string_view setting, MessageId about);
    /// The id for this name, usually a message's (see World::subject). Subject::none for no name.
    sim::Subject subject(const std::optional<std::string>& about) {
        return about ? world_.subject(*about) : sim::Subject::none;
    }
    /// The message of this name, if any. With a workload, this checks only that the name is the
    /// workload's prefix plus a number, not that the trial has that message.
    std::optional<sim::Subject> message(std::string_view about) const;
    /// Passes a row change to the promises. The caller has already recorded it, at `moment`.
    void note_row(std::size_t table, RowChange change, const Moment& moment);

    // For OwnReferee, which decides when the trial ends.

    /// The time of the last step about any message. Steps of an endless retry do not count.
    sim::Instant last_progress() const { return last_progress_; }
    std::uint64_t sent() const { return has_workload() ? arrivals_.sent() : sent_; }
    bool has_work_in_hand() const { return work_in_hand_ > 0; }
    Duration longest_patience() const { return longest_patience_; }
    sim::Instant last_due() const { return last_due_; }
    /// How many processes have ended with an exception.
    std::uint64_t throws() const { return throws_; }
    scenarios::Judged judge(sim::Ending ending);

    std::uint64_t changes() const override { return noted_ + Deployment::changes(); }

private:
    struct NamedMessage {
        sim::Subject subject = sim::Subject::none;
        std::function<void()> send;
        bool is_planned = false;
    };

    struct RowEvent {
        PromiseBook::Channel channel = 0;
        const void* value = nullptr;
        std::string_view name = {};
    };
    struct Table {
        std::string name;
        PromiseBook::Channel channel = 0;
        std::vector<RowEvent> counts_as = {};
        bool accepts = false;
    };

    void check_message_ids() const;
    void add_sender();
    /// Throws if there is no such table. `use` starts the error message, and says what needs the
    /// table.
    Table& table_named(std::string_view name, std::string_view use);
    /// The index of a declared setting. Throws if there is none, and mentions `call` in the error.
    std::size_t setting_named(std::string_view name, std::string_view call) const;
    void plan_messages();
    void observe(const sim::Step& step) override;
    void observe_work(const sim::Step& step);
    void send_named_messages(sim::Process& self);
    /// The current process, or null if it is dying. Throws if no process is running.
    static sim::Process* recorder_of(std::string_view event);

    const scenarios::Scenario& scenario_;
    const scenarios::Plan& plan_;
    sim::World world_;
    const Declared* known_;
    Declared declared_;
    std::vector<const model::Part*> parts_;
    model::StepTable kinds_;
    std::vector<Table> tables_;
    std::vector<model::Chose> decisions_;  // By setting index. Filled in at the first decision.

    std::vector<NamedMessage> messages_;
    std::map<std::string, sim::Subject, std::less<>> by_key_;  // Named messages only.
    std::set<std::string> contents_;                           // Known contents of named messages.
    std::string sender_{outside};
    std::function<void()> send_workload_;
    std::uint32_t series_ = 0;  // The sim::Series of the workload's message ids.
    ArrivalFeed arrivals_;
    Duration longest_own_work_{};
    RetryLoops retry_loops_{arrivals_, world_.injector().repair_time()};
    model::Recording* annotated_ = nullptr;
    std::unique_ptr<Attribution> attribution_;  // Only if the trial is recorded.
    std::vector<std::string> hidden_fields_;
    std::function<std::uint64_t()> count_repeated_work_;
    std::function<std::uint64_t()> count_rebalances_;
    std::size_t next_message_ = 0;
    properties::Inputs inputs_;

    std::vector<const EventKind*> met_;
    std::vector<KnownEvent> events_;  // By EventKind::index.
    PromiseBook promises_{world_, inputs_};
    std::deque<std::uint64_t> totals_;
    std::deque<std::uint64_t> paths_;
    std::vector<std::uint8_t> covered_;
    std::uint64_t noted_ = 0;
    std::uint64_t sent_ = 0;  // Named messages only.
    std::uint64_t throws_ = 0;
    std::uint32_t work_in_hand_ = 0;
    Duration longest_patience_{};
    sim::Instant last_due_{};
    sim::Instant last_progress_{};
    enum class Work : std::uint8_t { none_or_failed, started, repeated };
    properties::MessageTable<Work> work_;
    std::uint64_t worked_twice_ = 0;
    std::unique_ptr<System> system_;
};

}  // namespace redeliver::own

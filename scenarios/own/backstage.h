#pragma once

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
#include "scenarios/own/declared_setting.h"
#include "scenarios/own/promise_book.h"
#include "scenarios/own/retry_loops.h"
#include "scenarios/own/system.h"
#include "scenarios/story/system_kind.h"
#include "sim/world.h"

namespace redeliver::own {

/// The node that sends the messages, unless the system names another.
inline constexpr std::string_view outside = "outside";

/// What the constructor of a system said.
struct Declared {
    std::vector<scenarios::Member> members;
    std::vector<const model::PartInfo*> parts;
    std::vector<std::string> selectors;
    std::vector<DeclaredSetting> settings;
    std::vector<std::string> messages;  ///< What each is about, from number 1 on.
    /// Instead of those: the prefix of the messages of the story's workload.
    std::optional<std::string> workload;
    std::vector<properties::PromiseInfo> promises;
    std::vector<std::string_view> totals;
    std::vector<properties::RarePathInfo> paths;
    std::vector<std::string> operations;
    Duration longest_wait{};  ///< See System::wait_for.
    Duration work_delay{};    ///< See System::delays_work_by.
    std::optional<scenarios::Capacity> capacity;
};

/// What became of a row of the database.
enum class RowChange : std::uint8_t {
    inserted,
    updated,
    deleted,
    lost,      ///< The database has lost its INSERT,
    reverted,  ///< its UPDATE,
    restored   ///< or its DELETE.
};

/// One trial of a redeliver::System: the world that it is made in, and what it is promised.
class Backstage final : public scenarios::Deployment, private sim::StepSink {
public:
    using Make = std::function<std::unique_ptr<System>()>;

    /// A type of event in this trial.
    struct KnownEvent {
        bool is_met = false;
        PromiseBook::Channel channel = 0;
        sim::Name type = sim::Name::none;  ///< Interned when the first is stored.
    };

    /// The scenario and the plan must outlive it, and so must `known`: what the system declares
    /// with the scenario's settings. Without that it is only made to find this out.
    Backstage(const Make& make, const scenarios::Scenario& scenario, const scenarios::Plan& plan,
              std::uint64_t seed, sim::StackPool& stacks, sim::World::Budget budget,
              const Declared* known);
    ~Backstage() override;

    /// The one whose system is being made; throws std::logic_error outside of that.
    static Backstage& current();
    /// The one in whose trial this process runs.
    static Backstage& of(const sim::Process& process);

    sim::World& world() override { return world_; }
    std::span<const model::Part* const> parts() const override { return parts_; }

    void annotate(model::Recording& recording) override {
        annotated_ = &recording;
        recording.hidden_fields = hidden_fields_;
        promises_.annotate(recording);
    }

    const Declared& declared() const { return known_ != nullptr ? *known_ : declared_; }
    bool is_declaring() const { return known_ == nullptr; }

    // For the system and its parts.

    /// Runs code of the system. An exception that nobody catches ends its process, as it would in
    /// life, and breaks a promise that every system makes.
    void run(sim::Process& self, const std::function<void()>& body);
    /// Another process of the node that calls this, which runs such code.
    static void spawn(std::function<void()> body);

    sim::NodeId add_node(sim::NodeSpec spec, scenarios::Role role,
                         const model::Part* part = nullptr);
    /// Promises may be about the rows of this table. Tables are numbered in this order, from 0.
    void add_table(const std::string& name);
    /// `value` stands for the event in promises that look at it.
    void count_rows(std::string_view table, const EventKind& kind, const void* value);
    /// A new row of this table means that its message is accepted.
    void accept_rows(std::string_view table);
    /// The event that a new row of this table counts as. Empty if there is none.
    std::string_view event_of_rows(std::size_t table) const;
    /// Of the failovers that this trial may have.
    Duration longest_lag(std::string_view server) const;
    void declare(DeclaredSetting setting) { declared_.settings.push_back(std::move(setting)); }
    /// Null if the setting has its default.
    const std::string* value_of(std::string_view setting) const;
    const Distribution& distribution_of(std::string_view setting) const;
    void declare_capacity(scenarios::Capacity capacity) {
        declared_.capacity = std::move(capacity);
    }
    void count_rebalances_with(std::function<std::uint64_t()> count) {
        count_rebalances_ = std::move(count);
    }
    /// For a system in which a message has several pieces of work.
    void count_repeated_work_with(std::function<std::uint64_t()> count) {
        count_repeated_work_ = std::move(count);
    }
    /// See Judged::covered. The system gives it its size.
    std::vector<std::uint8_t>& covered() { return covered_; }
    /// From now on, the promises treat the message as one that can never succeed.
    void count_as_poison(MessageId message) { inputs_.messages[message].always_fails = true; }
    void hide_fields(std::vector<std::string> fields) { hidden_fields_ = std::move(fields); }
    /// Null unless the steps of this trial are kept.
    model::Recording* annotated() { return annotated_; }
    const scenarios::Plan& plan() const { return plan_; }
    /// The longest `work_time` of a message in the plan.
    Duration longest_own_work() const { return longest_own_work_; }
    ArrivalFeed& arrivals() { return arrivals_; }
    RetryLoops& retry_loops() { return retry_loops_; }
    Refusal refusal(std::string_view setting, std::string_view why) const;
    void wait_for(Duration time);
    void delays_work_by(Duration time);
    /// `says` is all that is in it, where that is known.
    void add_message(const std::string& about, std::function<void()> send, std::string says = {});
    void add_workload(std::string prefix, std::string sender, std::function<void()> body);
    bool has_workload() const { return static_cast<bool>(send_workload_); }
    std::optional<Arrival> next_arrival(sim::Process& self);
    std::uint64_t& add_total(std::string name);
    std::uint64_t& add_rare_path(std::string name, std::string meaning);
    /// Throws std::logic_error if another type has the same name, without its scope.
    KnownEvent& meet(const EventKind& kind);
    /// An actor claims messages that have been idle for so long.
    void note_patience(Duration patience) { claim_thresholds_.insert(patience); }
    void add_promise(const PromiseTerms& terms);
    PromiseBook& promises() { return promises_; }
    const properties::Inputs& inputs() const { return inputs_; }

    /// Records a step of the process that runs. The moment has no step if that process is dying.
    Moment note(std::string_view event, const std::optional<std::string>& about,
                const std::string& says);
    /// The same for an event that is kept as its bytes. It also shows `value` to the promises.
    void store(const EventKind& kind, MessageId about, model::Stored stored, const void* value);
    void note_decision(std::string_view setting, MessageId about);
    /// Of what is about nothing, none.
    sim::Subject subject(const std::optional<std::string>& about) {
        return about ? world_.subject(*about) : sim::Subject::none;
    }
    /// The message of this name, if there is one.
    std::optional<sim::Subject> message(std::string_view about) const;
    /// Shows the promises a change of a row, which has been recorded as this step.
    void note_row(std::size_t table, RowChange change, const Moment& moment);

    // For the referee.

    /// When anything last happened about a message, other than an endless retry.
    sim::Instant last_progress() const { return last_progress_; }
    std::uint64_t sent() const { return has_workload() ? arrivals_.sent() : sent_; }
    bool is_claim_threshold(Duration time) const { return claim_thresholds_.contains(time); }
    Duration longest_patience() const {
        return claim_thresholds_.empty() ? Duration{} : *claim_thresholds_.rbegin();
    }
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

    void look_at_keys() const;
    void add_sender();
    /// `use` says what names the table, for the error if there is none.
    Table& table_named(std::string_view name, std::string_view use);
    /// Its place among the declared settings. `call` is for the error if there is none.
    std::size_t setting_named(std::string_view name, std::string_view call) const;
    void plan_messages();
    void observe(const sim::Step& step) override;
    void observe_work(const sim::Step& step);
    void send_named_messages(sim::Process& self);
    /// Null if the process that runs is dying.
    static sim::Process* recorder_of(std::string_view event);

    const scenarios::Scenario& scenario_;
    const scenarios::Plan& plan_;
    sim::World world_;
    const Declared* known_;
    Declared declared_;
    std::vector<const model::Part*> parts_;
    model::StepTable kinds_;
    std::vector<Table> tables_;
    std::vector<model::Chose> decisions_;  // By setting, from its first decision on.

    std::vector<NamedMessage> messages_;
    std::map<std::string, sim::Subject, std::less<>> by_key_;  // Named messages only.
    std::set<std::string> contents_;                           // Known contents of named messages.
    std::string sender_{outside};
    std::function<void()> send_workload_;
    std::uint32_t series_ = 0;  // The workload series.
    ArrivalFeed arrivals_;
    Duration longest_own_work_{};
    RetryLoops retry_loops_{arrivals_, world_.injector().repair_time()};
    model::Recording* annotated_ = nullptr;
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
    std::set<Duration> claim_thresholds_;
    sim::Instant last_progress_{};
    enum class Work : std::uint8_t { none_or_failed, started, repeated };
    properties::MessageTable<Work> work_;
    std::uint64_t worked_twice_ = 0;
    std::unique_ptr<System> system_;
};

}  // namespace redeliver::own

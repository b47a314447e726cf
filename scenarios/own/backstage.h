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

#include "scenarios/own/promise_book.h"
#include "scenarios/own/system.h"
#include "scenarios/story/system_kind.h"
#include "sim/world.h"

namespace redeliver::own {

/// A value that the constructor of a system asked for.
struct DeclaredSetting {
    enum class Kind : std::uint8_t { duration, number, word } kind = Kind::duration;
    scenarios::Setting setting;
    std::int64_t least = 0;
};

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
};

/// What became of a row of the database.
struct RowNote {
    std::string_view what;  ///< `deleted `; nothing of a new one.
    std::string_view table;
    std::string_view says;
};

/// One trial of a redeliver::System: the world that it is made in, and what it is promised.
class Backstage final : public scenarios::Deployment, private sim::StepSink {
public:
    using Make = std::function<std::unique_ptr<System>()>;

    /// The scenario and the plan must outlive it.
    Backstage(const Make& make, const scenarios::Scenario& scenario, const scenarios::Plan& plan,
              std::uint64_t seed, sim::StackPool& stacks, sim::World::Budget budget);
    ~Backstage() override;

    /// The one whose system is being made; throws std::logic_error outside of that.
    static Backstage& current();

    sim::World& world() override { return world_; }
    std::span<const model::Part* const> parts() const override { return parts_; }

    const Declared& declared() const { return declared_; }

    // For the system and its parts.

    /// Runs code of the system. An exception that nobody catches ends its process, as it would in
    /// life, and breaks a promise that every system makes.
    void run(sim::Process& self, const std::function<void()>& body);
    /// Another process of the node that calls this, which runs such code.
    static void spawn(std::function<void()> body);

    sim::NodeId add_node(sim::NodeSpec spec, scenarios::Role role,
                         const model::Part* part = nullptr);
    /// Promises may be about the rows of this table.
    void add_table(std::string name) { tables_.insert(std::move(name)); }
    /// Of the failovers that this trial may have.
    Duration longest_lag(std::string_view server) const;
    std::string value_of(DeclaredSetting declared);
    /// `says` is all that is in it, where that is known.
    void add_message(const std::string& about, std::function<void()> send, std::string says = {});
    void add_workload(std::string prefix, std::function<void(const Arrival&)> send);
    std::uint64_t& add_total(std::string name);
    std::uint64_t& add_rare_path(std::string name, std::string meaning);
    void meet(std::string_view event, std::string_view type);
    /// An actor claims messages that have been idle for so long.
    void note_patience(Duration patience) { claim_thresholds_.insert(patience); }
    void add_promise(const PromiseTerms& terms);
    PromiseBook& promises() { return promises_; }

    /// Records a step of the process that runs. The moment has no step if that process is dying.
    Moment note(std::string_view event, const std::optional<std::string>& about,
                const std::string& says);
    Moment note(std::string_view event, std::string_view type, MessageId about,
                model::Stored stored);
    void note_decision(std::string_view setting, MessageId about);
    /// Of what is about nothing, none.
    sim::Subject subject(const std::optional<std::string>& about) {
        return about ? world_.subject(*about) : sim::Subject::none;
    }
    /// The message of this name, if there is one.
    std::optional<sim::Subject> message(std::string_view about) const;
    /// Of the table there are `more` rows about this now than there were.
    void note_row(sim::NodeId server, const RowNote& row, sim::Subject about, int more);

    // For the referee.

    /// When anything last happened about a message.
    sim::Instant last_progress() const { return last_progress_; }
    std::uint64_t sent() const { return sent_; }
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

    void look_at_keys() const;
    void plan_messages();
    void observe(const sim::Step& step) override;
    void send_named_messages(sim::Process& self);
    void send_workload(sim::Process& self);
    /// Null if the process that runs is dying.
    static sim::Process* recorder_of(std::string_view event);

    const scenarios::Scenario& scenario_;
    const scenarios::Plan& plan_;
    sim::World world_;
    Declared declared_;
    std::vector<const model::Part*> parts_;
    model::StepTable kinds_;
    std::set<std::string, std::less<>> tables_;

    std::vector<NamedMessage> messages_;
    std::map<std::string, sim::Subject, std::less<>> by_key_;  // Named messages only.
    std::set<std::string> contents_;                           // Known contents of named messages.
    std::function<void(const Arrival&)> send_;
    std::uint32_t series_ = 0;                         // The workload series.
    std::vector<const scenarios::Message*> arrivals_;  // In the order of their instants.
    std::size_t next_message_ = 0;
    properties::Inputs inputs_;

    std::map<std::string, std::string, std::less<>> types_;  // Of the events, by their names.
    PromiseBook promises_{world_, inputs_};
    std::deque<std::uint64_t> totals_;
    std::deque<std::uint64_t> paths_;
    std::uint64_t noted_ = 0;
    std::uint64_t sent_ = 0;
    std::uint64_t throws_ = 0;
    std::set<Duration> claim_thresholds_;
    sim::Instant last_progress_{};
    std::unique_ptr<System> system_;
};

}  // namespace redeliver::own

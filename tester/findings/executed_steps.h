#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tester/history/record.h"

namespace redeliver::tester {

/// What one step of a trial has done, in terms that fit every broker and store.
struct Action {
    enum class Kind : std::uint8_t {
        fetch,
        ack,
        /// It gives a message back, or sends it to the dead letters.
        reject,
        publish,
        read,
        write,
        /// An HTTP call or a mail, which no transaction takes back.
        call,
        commit,
        rollback,
        /// Such as the bookkeeping of a job library.
        other,
        /// No cause depends on it: a metric, the load of a script, or a resend that does nothing.
        harmless
    };

    const Event* event = nullptr;
    Step step = {};
    StepTraits traits = {};
    Kind kind = Kind::other;
    /// The table, key or topic, as the request names it.
    std::string target = {};
    /// Its place among the trial's actions.
    std::size_t index = 0;
    /// Equal for what one process does for one delivery, poll or request.
    std::size_t attempt = 0;
    /// As `Write::step`.
    std::size_t steps_begun = 0;
    /// The index of the action that has made it last, which may be its own. Nothing if it has
    /// changed nothing, or was rolled back.
    std::optional<std::size_t> commit = {};
    /// Only in an application.
    std::vector<const Write*> rows = {};
    /// The client has sent it again at once, which has changed nothing.
    bool was_resent = false;
    /// Those of a statement.
    std::vector<std::string> columns = {};
    /// A job library sends it to add a job.
    bool is_enqueue = false;

    /// It only marks where a fault fired. If the step was executed, it has another action too.
    bool is_fault() const { return event->fault.has_value(); }
    bool is(Kind wanted) const { return kind == wanted && !is_fault(); }
    /// A write, call or publish that has lasted.
    bool is_effect() const { return commit.has_value(); }
    /// A query for waiting rows that has found one.
    bool is_poll() const;
    bool found_nothing() const;
    /// The first word of its name, in capitals.
    std::string verb() const;
    /// The request in lower case. SQL comes without its parameters.
    std::string statement() const;
    /// Two updates of one table are different work if they set different columns.
    bool is_like(const Action& other) const {
        return step.command == other.step.command && step.service == other.step.service &&
               (columns == other.columns || !step.command.starts_with("UPDATE "));
    }
    bool shares_target(const Action& other) const {
        return !target.empty() && target == other.target && event->server == other.event->server;
    }
    /// True if the rows or their keys are not known.
    bool may_share_row(const Action& other) const;
    /// Whether it works on this table of a comparison.
    bool touches(std::string_view table) const;
};

/// What all trials of a test have in common.
struct KnownPlaces {
    /// The tables whose rows are compared.
    std::set<std::string> compared = {};
    /// The Redis keys from which services pop, each with its service.
    std::set<std::pair<std::string, std::string>> queues = {};
    /// The names of the steps with which a job library adds a job.
    std::set<std::string> enqueues = {};
    /// The tables that are wrong after the trial, and those that it has left out as best effort.
    std::set<std::string> damaged = {};
    std::vector<std::string> best_effort = {};
    /// False if every effect of the work is named like bookkeeping.
    bool has_other_work = true;
};
KnownPlaces places_in(const Record& baseline, const Record& trial);

/// Later steps of a trial are left out.
inline constexpr std::size_t most_actions = 2000;

/// The steps for one message in the order in which they were executed, and the faults among them.
/// They point into the record, and have neither a kind nor a commit.
std::vector<Action> executed_steps(const Record& record, std::uint32_t message);
/// The same with all members.
std::vector<Action> actions_of(const Record& record, std::uint32_t message,
                               const KnownPlaces& places);

bool contains_text(std::string_view text, std::string_view part);
bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words);

}  // namespace redeliver::tester

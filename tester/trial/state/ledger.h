#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/trial/state/query_results.h"
#include "tester/trial/state/timeline.h"

namespace redeliver::tester {

/// The messages of a trial: where each is, who has had it, and how often it has taken effect.
class Ledger {
public:
    using Role = MessageState::Role;

    struct Entry {
        /// For `{n}` in its template.
        std::uint64_t number = 0;
        Role role = Role::expected;
        /// As `input_of` gives it.
        std::size_t input = 0;
        bool is_published = false;
        /// A request has named it. A heartbeat can pass for an inferred step, so those do not
        /// count.
        bool has_named_step = false;
        /// Any process has had a step for it.
        bool was_touched = false;
    };

    Ledger(TrialState& trial, Timeline& timeline) : trial_(trial), timeline_(timeline) {}

    /// Adds the messages of the plan, and returns those that are to be published.
    Messages name_messages();
    /// Adds a probe or a nudge, and returns its number.
    std::uint32_t add_extra(Role role);
    /// Adds the key of an overlapping request, of which no effect is expected.
    void add_other_key();
    Entry& at(std::uint32_t message) { return entries_.at(message - 1); }
    MessageTemplate template_of(std::uint32_t message) const;
    Messages with_role(Role role) const;
    Messages published() const;
    bool has_messages() const;
    /// Whether every request that is not background belongs to the trial's only message.
    bool is_single() const { return is_single_; }
    bool is_with_live_worker(std::uint32_t message) const;
    MessageTracker& tracker() { return tracker_; }

    /// Whether `relocate` must follow the request that the connection has executed.
    bool needs_look_after(const Gate::Connection& connection, bool is_step) const;
    /// Looks at the brokers again, and returns the messages that have moved.
    Messages relocate();
    const Locations& locations() const { return locations_; }
    std::vector<Location> locations_of(std::uint32_t message) const;
    /// Whether the brokers hold too much to look at after every write.
    bool has_much_data() const { return has_much_data_; }
    /// The messages and groups as `relocate` last found them.
    Backlog backlog() const;
    /// The places of each broker that still hold this trial's messages.
    std::map<std::size_t, std::vector<model::Place>> used_places();

    /// `meanwhile` is called while a command counts. Without it, a count that fails is ignored.
    void count_effects(const std::function<void()>& meanwhile = {});
    QueryResults& query_results() { return query_results_; }
    /// Effects that only a command or the output shows are counted now and then. These two count
    /// them where that decides a delay: before a step that follows a jump, and when a message has
    /// become older than --within.
    void count_before_step();
    void count_at_limit();
    /// At the end of the trial: records the workers' writes, and the questions about their calls.
    void finish_writes();
    /// Where the baseline leaves its finished messages, any finished message may stay.
    void learn_resting_places();
    /// Ends a trial in which this message comes again and again, and gets no further.
    void end_in_loop(std::uint32_t message);

private:
    std::uint32_t add(std::uint64_t number, Role role, bool is_poison);
    void log_new_effects(const Effects& before);
    /// When it was first published, on the scale of `TrialState::time`.
    std::optional<std::chrono::microseconds> published_at(std::uint32_t message) const;

    TrialState& trial_;
    QueryResults query_results_{trial_};
    Timeline& timeline_;
    MessageTracker tracker_;
    std::vector<Entry> entries_;
    Locations locations_;
    /// The patterns of the places that each message has been in, and has left again.
    std::map<std::uint32_t, std::set<std::string>> left_places_;
    std::map<std::size_t, model::ConsumerGroups> groups_;
    std::chrono::microseconds counted_at_{0};
    bool is_single_ = false;
    bool has_much_data_ = false;
};

/// The locations of a message that only a request can change, and that still matter.
std::vector<Location> lasting(const Locations& locations, std::uint32_t message);
/// The worker that has resumed with this message since the message's last step. It needs no further
/// step to process it.
std::optional<std::string> last_resumed_with(std::uint32_t message,
                                             const std::vector<Event>& events);

}  // namespace redeliver::tester

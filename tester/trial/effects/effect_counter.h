#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <regex>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "model/server.h"
#include "tester/setup/setup.h"
#include "tester/trial/effects/effects.h"
#include "tester/trial/effects/last_value.h"
#include "tester/trial/effects/shared_total.h"
#include "tester/world/process/shell_command.h"

namespace redeliver::tester {

/// Counts how often each message took effect: in the output of a command or of the workers, or in
/// the places of their servers.
class EffectCounter {
public:
    /// `command` is the one for --effects. Throws NotTestable for a malformed --effects-output.
    EffectCounter(Setup setup, std::optional<ShellCommand> command,
                  std::vector<model::Server*> servers);

    /// What the command prints before any trial. Throws NotTestable if a query fails.
    std::string existing_effects(const std::function<void()>& attend);

    void next_trial();
    /// Adds the next message of the trial. One that is not `expected`, like poison, has no effect.
    void add_message(std::string key, bool is_expected, std::size_t input);
    void add_output_line(std::string_view line);
    /// With `{k}`: the word that all messages of the trial share.
    void set_shared_word(std::string word) { shared_word_ = std::move(word); }
    /// Marks a place that carries messages to the workers, by its `Location::pattern`.
    void add_queue(const std::string& pattern) { queues_.insert(pattern); }
    const std::set<std::string>& queues() const { return queues_; }

    /// Fills in the record's effects and their order. `attend` is called while a command runs.
    /// Returns why the count cannot be trusted, or nothing.
    std::string count(Record& record, const std::function<void()>& attend);
    /// The same with what the command printed last.
    std::string count_again(Record& record);
    /// Whether counting after every step would disturb the trial.
    bool is_slow() const { return is_slow_; }
    bool runs_a_command() const { return command_.has_value(); }
    /// Whether a value may be overwritten, so that only a count at every step shows it.
    bool needs_every_count() const { return is_chosen_ ? overwrites_ : !shared_word_.empty(); }
    /// Calls `skip`, and keeps counting the effects that expire meanwhile.
    void keep_expiring(const std::function<void()>& skip);

    /// Whether the effect is a call or a total in which no key can be seen. It can be counted only
    /// in trials with a single message.
    bool needs_single_messages(const Record& first);
    /// Call it before a trial publishes anything.
    void read_total(const std::function<void()>& attend);
    /// After a baseline. Throws NotTestable if its message has added another amount than the first.
    void check_total(const Record& baseline) const;
    /// Decides after the first trial which places are checked. Throws NotTestable if there is none,
    /// or if the user must choose.
    void choose(Record& first);

    /// Takes over what another counter for the same workers has chosen and learnt.
    void copy_choice(const EffectCounter& other);

    /// Where effects are counted: `the stream 'done'`.
    std::string source() const;
    /// Sentences about an application's places that may show effects and are not checked.
    const std::vector<std::string>& unchecked() const { return unchecked_; }
    /// See `PlaceCounter::place_name`.
    std::string place_name(std::string name) const { return counter_.place_name(std::move(name)); }
    const std::vector<EffectPlace>& chosen() const { return chosen_; }
    /// The keys whose last value is the effect.
    std::set<std::string> overwritten() const {
        return overwrites_ ? overwritten_ : std::set<std::string>();
    }
    /// The places that are named like failures, and that got every message of the first trial.
    const std::set<std::string>& places_of_failures() const { return places_of_failures_; }

private:
    using Places = std::vector<EffectPlace>;
    using Group = std::set<std::uint32_t>;
    enum class Names : std::uint8_t { count, ignored };

    std::vector<std::string> new_lines() const;
    void run_command(const std::function<void()>& attend);
    /// What --effects or --effects-in shows, if that is a number.
    std::optional<double> present_total();
    std::string count_total(Record& record);
    void follow_last_value(Record& record);
    void choose_last_value(Record& first);
    Tallies tally_places();
    /// For the messages of all inputs, and for those of one.
    Places candidates(const Tallies& tallies, Names names = Names::count) const;
    Places candidates_for(const Group& messages, const Tallies& tallies, Names names) const;
    void find_optional_places(const Tallies& tallies);
    bool is_named_by_user(const std::string& place) const;
    void fill_in(const Tallies& tallies, const Places& places, Record& record);
    void refuse_ambiguity(const Tallies& tallies, const Places& places) const;
    void list_unchecked(const Tallies& tallies);
    std::set<std::string> calls_without_key();
    [[noreturn]] void refuse_missing_effects(const Tallies& tallies, const std::string& key);

    Setup setup_;
    std::optional<ShellCommand> command_;
    std::optional<std::regex> pattern_;
    std::vector<model::Server*> servers_;
    PlaceCounter counter_;
    /// Null if no place that counts needs it.
    std::shared_ptr<Increments> increments_;
    std::set<std::string> queues_;
    /// Set if the effect is such a total.
    std::optional<SharedTotal> total_;

    std::vector<std::string> keys_;
    Group expected_;
    /// The same by their input.
    std::map<std::size_t, Group> inputs_;
    std::vector<std::string> output_lines_;
    std::map<EffectPlace, Effects> expired_;

    bool is_chosen_ = false;
    Places chosen_;
    /// Chosen places that only some messages of an input reach, with that input. They can show
    /// only its duplicates.
    std::set<std::pair<EffectPlace, std::size_t>> optional_;
    /// What one effect adds to a counter, or 0 if its value is not a count.
    std::map<EffectPlace, std::uint32_t> units_;
    std::set<std::string> places_of_failures_;
    std::vector<std::string> unchecked_;
    bool shows_order_ = true;
    std::string shared_word_;
    LastValue last_value_;
    /// The effect is a `LastValue`, in these places unless a command shows it.
    bool overwrites_ = false;
    std::set<std::string> overwritten_;
    bool may_expire_ = true;
    bool is_slow_ = false;
    Printed last_printed_;
    std::unordered_set<std::string> old_lines_;
};

}  // namespace redeliver::tester

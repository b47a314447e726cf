#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <regex>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "bridge/system/shell_command.h"
#include "explore/processes/effects.h"
#include "explore/processes/setup.h"
#include "model/protocol.h"

namespace redeliver::bridge {

/// Counts how often each message took effect: in the output of a command or of the workers, or in
/// the places of their servers.
class EffectCounter {
public:
    /// `command` is the one for --effects. Throws NotTestable for a malformed --effects-output.
    EffectCounter(processes::Setup setup, std::optional<ShellCommand> command,
                  std::vector<model::Protocol*> protocols);

    /// What the command prints before any trial. Throws NotTestable if a query fails.
    std::string existing_effects(const std::function<void()>& attend);

    void next_trial();
    /// Adds the next message of the trial. One that is not `expected`, like poison, has no effect.
    void add_message(std::string key, bool is_expected);
    void add_output_line(std::string_view line);
    /// Marks a place that carries messages to the workers, by its `Location::pattern`.
    void add_queue(const std::string& pattern) { queues_.insert(pattern); }
    bool is_queue(const std::string& pattern) const { return queues_.contains(pattern); }

    /// Fills in the record's effects and their order. `attend` is called while a command runs.
    /// Returns why the count cannot be trusted, or nothing.
    std::string count(processes::Record& record, const std::function<void()>& attend);
    /// Whether counting after every step would disturb the trial.
    bool is_slow() const { return is_slow_; }
    bool runs_a_command() const { return command_.has_value(); }
    /// Calls `skip`, and keeps counting the effects that expire meanwhile.
    void keep_expiring(const std::function<void()>& skip);

    /// Whether --effects-in names calls in which no key can be seen. They can be counted only in
    /// trials with a single message.
    bool needs_single_messages();
    /// Decides after the first trial which places are checked. Throws NotTestable if there is none,
    /// or if the user must choose.
    void choose(processes::Record& first);

    /// Takes over what another counter for the same workers has chosen and learnt.
    void copy_choice(const EffectCounter& other);

    /// Where effects are counted: `the stream 'done'`.
    std::string source() const;
    /// Sentences about places that may show effects and are not checked.
    const std::vector<std::string>& unchecked() const { return unchecked_; }
    /// Places that were left out because of their name, and that showed a duplicate or a loss at
    /// the last count.
    const std::set<processes::EffectPlace>& disputed() const { return disputed_; }
    /// The --effects-in that checks the place with this text, or the only place for an empty text.
    std::optional<std::string> option_for(const std::string& place) const;

private:
    using Places = std::vector<processes::EffectPlace>;
    enum class Names : std::uint8_t { count, ignored };
    /// What the first trial showed in a place that was left out only because of its name.
    struct Watched {
        std::uint32_t most = 0;
        bool has_all = false;
    };

    std::vector<std::string> new_lines() const;
    processes::Tallies tally_places();
    Places candidates(const processes::Tallies& tallies, Names names = Names::count) const;
    void compare_watched(const processes::Tallies& tallies, const processes::Record& record);
    std::size_t expected_in(const processes::Tally& tally) const;
    void fill_in(const processes::Tallies& tallies, const Places& places,
                 processes::Record& record);
    void refuse_ambiguity(const processes::Tallies& tallies) const;
    void list_unchecked(const processes::Tallies& tallies);
    std::set<std::string> calls_without_key();
    [[noreturn]] void refuse_missing_effects(const processes::Tallies& tallies);

    processes::Setup setup_;
    std::optional<ShellCommand> command_;
    std::optional<std::regex> pattern_;
    std::vector<model::Protocol*> protocols_;
    processes::PlaceCounter counter_;
    std::set<std::string> queues_;

    std::vector<std::string> keys_;
    std::set<std::uint32_t> expected_;
    std::vector<std::string> output_lines_;
    std::map<processes::EffectPlace, processes::Effects> expired_;

    bool is_chosen_ = false;
    Places chosen_;
    /// Chosen places that only some messages reach. They can show only duplicates.
    std::set<processes::EffectPlace> optional_;
    /// What one effect adds to a counter, or 0 if its value is not a count.
    std::map<processes::EffectPlace, std::uint32_t> units_;
    std::map<processes::EffectPlace, Watched> watched_;
    std::set<processes::EffectPlace> disputed_;
    std::vector<std::string> unchecked_;
    bool shows_order_ = true;
    bool may_expire_ = true;
    bool is_slow_ = false;
    Printed last_printed_;
    std::unordered_set<std::string> old_lines_;
};

}  // namespace redeliver::bridge

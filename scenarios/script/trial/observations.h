#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/script/engine/program.h"

namespace redeliver::script {

/// The longest timer that a trial waits for. Simulating its idle polls takes real time.
inline constexpr Duration longest_awaited = std::chrono::hours{1};

/// What a pipeline declares, but a script shows only when it runs. It comes from one trial without
/// faults.
struct Observations {
    /// After such a time, the script may do something for a message, as when a lease ends.
    std::set<Duration> timers;
    /// The lifetimes of Redis keys, and the idle times of claims. Only a fault outlasts them.
    std::set<Duration> thresholds;
    /// How long after the first message every call has been made at least once for some message.
    Duration work_delay{};
    /// See DesignOutline::shared_operations.
    std::set<std::string> shared_operations;
    /// For each table, service or note, the indexes of the handlers that have added to it.
    std::map<std::string, std::set<std::size_t>> makers;
    std::vector<std::string> warnings;

    /// How long a message must be held up until a loop with this pause has acted on every timer.
    Duration longest_timer(Duration pause) const;
};

class Observer {
public:
    explicit Observer(const Program& program) : program_(program) {}

    /// A setting may be a time that the script compares by itself, which no call shows.
    void note_setting(const std::string& value);
    /// A call has stored a time that lies this far ahead.
    void note_timer(Duration time, SiteIndex site);
    /// A call has passed a time that lies this far back. That is a timer if the call does so again
    /// and again, as in `updated_at < now() - lease`.
    void note_age(Duration age, SiteIndex site);
    void note_threshold(Duration time, SiteIndex site);
    /// A call is made for a message, at this time of the trial.
    void note_call(SiteIndex site, Duration time);
    void note_shared(const std::string& operation) { seen_.shared_operations.insert(operation); }
    void note_maker(const std::string& effect, std::size_t handler) {
        seen_.makers[effect].insert(handler);
    }

    Observations take() { return std::move(seen_); }

private:
    void warn(SiteIndex site, const std::string& text);

    const Program& program_;
    Observations seen_;
    std::map<std::pair<SiteIndex, Duration>, int> ages_;
    std::set<SiteIndex> warned_;
    std::set<SiteIndex> called_;
    Duration first_call_{};
};

}  // namespace redeliver::script

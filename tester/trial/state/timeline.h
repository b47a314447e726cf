#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include "tester/trial/state/page_recorder.h"
#include "tester/trial/state/trial_state.h"

namespace redeliver::tester {

/// Writes the events of a trial into its record, with the brokers' tables and the workers' output.
class Timeline {
public:
    explicit Timeline(TrialState& trial) : trial_(trial) {}

    /// `who` is the name of a worker, `producer`, or empty.
    Event& log(Event::Kind kind, const std::string& who, std::uint32_t message, std::string what);
    /// Adds the request of a connection to an event, and its reply if it has one.
    void add_request(Event& event, ConnectionId id) const;
    /// Jumps of all clocks that follow each other become one event.
    void log_jump(Milliseconds time);

    /// The brokers' data may have changed, and now has so many items.
    void note_change(std::size_t items);
    /// Attaches their tables to the last event, if they may have changed.
    void log_tables();

    void skip_output() { page_.skip_output(trial_.record); }
    void read_output() { page_.read_output(trial_.record, next_moment()); }
    void flush_output() { page_.flush_output(trial_.record, next_moment()); }

private:
    std::chrono::microseconds next_moment() const;

    TrialState& trial_;
    PageRecorder page_;
    std::size_t item_count_ = 0;
    bool are_tables_stale_ = false;
    /// How many events there were after the last one about a jump, and what time that shows.
    std::size_t jump_event_ = 0;
    Milliseconds logged_time_{0};
};

}  // namespace redeliver::tester

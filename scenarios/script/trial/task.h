#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/own/waiting_line.h"
#include "scenarios/pipeline/transport.h"
#include "scenarios/script/engine/call.h"

namespace redeliver::script {

/// One execution of a handler's function: for a request, for a delivery, or as a round of a loop.
struct Run {
    /// None for a loop.
    MessageId message = MessageId::none;
    /// Set while a consumer holds the message, at `position` in its batch.
    pipeline::Consumer* consumer = nullptr;
    std::size_t position = 0;

    /// Differs for all runs of a trial.
    std::uint64_t number = 0;
    bool is_over = false;
    /// Not empty if the function has ended with a failed call: the error's code, or `failed`.
    std::string failure = {};
    enum class Answer : std::uint8_t { none, ack, nack } answer = Answer::none;
    bool has_published = false;
    /// The calls that have not ended, without timers.
    std::uint32_t open_calls = 0;
    std::uint32_t open_timers = 0;
    own::WaitingLine changed = {};
    /// For a loop: hashes of the requests that it sent before it had a message.
    std::vector<std::uint64_t> polls = {};
};

struct SqlConnection;

/// What a call inherits from the code that makes it. It follows that code through each `await`.
struct Context {
    std::shared_ptr<Run> run;
    /// The message that the code is handling.
    MessageId about = MessageId::none;
    /// The loop has polled again since it named that message, so it is probably done with it.
    bool is_stale = false;
    /// The connection on which the code has sent BEGIN.
    std::shared_ptr<SqlConnection> transaction = {};
};

/// A call that is being carried out. The script goes on with `context` afterwards.
struct Task {
    Call call;
    Context context;
    /// The message that a loop has named in the call's arguments.
    MessageId named = MessageId::none;
};

/// The messages to which a request belongs.
struct Whose {
    /// For faults and timelines. None for a poll.
    MessageId subject = MessageId::none;
    /// For promises, which count the request's effect for this message.
    MessageId owner = MessageId::none;
};

inline Duration duration_in(const Call& call, std::size_t argument) {
    return Duration{std::stoll(call.text(argument))};
}

}  // namespace redeliver::script

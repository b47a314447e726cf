#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/server.h"

/// The input of a protocol's target is a list of turns. A turn is a line feed, `@@`, a digit for
/// the client, a letter for the action, and then one frame that the client sends.
namespace redeliver::fuzz {

/// What happens before the frame is sent. Any other letter does nothing.
enum class Action : char {
    damage = 'd',  ///< The frame's length and checksum are not repaired.
    hang_up = 'x',
    second = 's',
    minute = 'm',
    publish = 'p',
    fault = 'f',
    next_trial = 'n'
};

struct Turn {
    unsigned client = 0;
    Action action = {};
    std::string_view frame = {};
};
std::vector<Turn> turns_in(std::string_view input);

/// Makes a frame's length and checksum right. Otherwise few mutations would get past them.
using Repair = void (*)(std::string& frame);

/// Repairs the frame unless the action forbids that.
std::string frame_of(const Turn& turn, Repair repair);

/// Calls the server as the trial loop does. Returns whether a request was a step.
bool converse(model::Server& server, std::string_view input, Repair repair);

}  // namespace redeliver::fuzz

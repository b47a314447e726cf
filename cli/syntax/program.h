#pragma once

#include <string>
#include <string_view>

namespace redeliver::scenarios {
class SystemKind;
}

/// The name and help texts of the running program. This is either `redeliver`, or a program that a
/// user has built around their own system, with the same commands.
namespace redeliver::cli {

/// Returns the user's system if the program was built for exactly one. Otherwise, and in
/// `redeliver` itself, returns nullptr.
const scenarios::SystemKind* own_system();

/// The program's name, as the user types it.
std::string program_name();

/// The help texts that say what the program does, and which commands to try first.
std::string program_purpose();
std::string program_examples();

/// Adapts a help text written for `redeliver` to this program. A user's own program gets no
/// examples, because they use the built-in stories.
std::string for_this_program(std::string_view help);

}  // namespace redeliver::cli

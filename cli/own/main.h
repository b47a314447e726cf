#pragma once

#include "cli/command_line.h"
#include "cli/own/check.h"

namespace redeliver {

/// Gives your program redeliver's command line (`run`, `explore`, `explain`, `replay`, `report`)
/// for the systems S:
/// `int main(int argc, char** argv) { return redeliver::main<Payments>(argc, argv); }`
template <class... S>
int main(int argc, const char* const* argv) {
    (own::kind_for<S>().set_program(argv[0]), ...);
    return cli::run_command_line(argc, argv);
}

}  // namespace redeliver

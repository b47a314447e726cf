#include "bridge/cryptography.h"
#include "cli/command_line.h"
#include "scenarios/script/kind.h"

int main(int argc, char** argv) {
#ifdef REDELIVER_HAS_OPENSSL
    redeliver::bridge::use_openssl();
#endif
#ifdef REDELIVER_HAS_QUICKJS
    redeliver::script::use_quickjs();
#endif
    return redeliver::cli::run_command_line(argc, argv);
}

#include "bridge/cryptography.h"
#include "cli/command_line.h"

int main(int argc, char** argv) {
#ifdef REDELIVER_HAS_OPENSSL
    redeliver::bridge::use_openssl();
#endif
    return redeliver::cli::run_command_line(argc, argv);
}

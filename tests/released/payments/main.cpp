// The command line of redeliver for this system: ./payments run, explore, explain, replay, report.
#include "payments.h"

int main(int argc, char* argv[]) { return redeliver::main<Payments>(argc, argv); }

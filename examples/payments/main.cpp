// Gives the Payments system redeliver's command line: ./payments run, explore, explain, replay or
// report.
#include "payments.h"

int main(int argc, char* argv[]) { return redeliver::main<Payments>(argc, argv); }

// redeliver's command line for this system: ./four-promises run, explore, explain, replay, report.
#include "chat.h"

int main(int argc, char* argv[]) { return redeliver::main<ChatApp>(argc, argv); }

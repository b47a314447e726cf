// A worker that is linked statically, so that no clock can be preloaded. It prints each order and
// then acknowledges it. After a restart, it first reads the messages that it had before.

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

static int broker;
static FILE* replies;
static char strings[4][256];  // For an entry: the stream, the id, the field and its value.
static int string_count;

static void read_reply(void) {
    char line[256];
    if (!fgets(line, sizeof line, replies)) exit(1);
    const int size = atoi(line + 1);
    for (int i = 0; line[0] == '*' && i < size; ++i) read_reply();
    if (line[0] != '$' || size < 0) return;
    char* const text = strings[string_count++ % 4];
    if (!fgets(text, sizeof line, replies)) exit(1);
    text[strcspn(text, "\r")] = 0;
}

static void ask(const char* command, const char* argument) {
    dprintf(broker, "%s %s\r\n", command, argument);
    string_count = 0;
    read_reply();
}

int main(void) {
    struct sockaddr_in address = {.sin_family = AF_INET};
    address.sin_port = htons(atoi(getenv("REDIS_PORT")));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    broker = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(broker, (struct sockaddr*)&address, sizeof address) != 0) return 1;
    replies = fdopen(broker, "r");
    ask("XGROUP CREATE orders billing 0", "MKSTREAM");
    for (const char* from = "0";;) {
        ask("XREADGROUP GROUP billing static COUNT 1 BLOCK 2000 STREAMS orders", from);
        if (string_count < 4) {
            from = ">";
            continue;
        }
        dprintf(1, "charged %s\n", strings[3]);
        ask("XACK orders billing", strings[1]);
    }
}

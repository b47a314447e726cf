// A correct worker: waiting_worker HOW. After a broken connection it waits 3 s in the way that HOW
// names, and then connects again. Compile it with -O2 -D_FORTIFY_SOURCE=2.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

enum { seconds = 3 };

static FILE* in;
static int broker;
/// The last strings of a reply. For one entry, they are the stream, the id, the field and the order.
static char texts[4][256];
static int count;

static int read_reply(void) {
    char line[256];
    if (!fgets(line, sizeof line, in)) return 0;
    const int size = atoi(line + 1);
    for (int i = 0; line[0] == '*' && i < size; ++i)
        if (!read_reply()) return 0;
    if (line[0] != '$' || size < 0) return 1;
    char* const text = texts[count++ % 4];
    if (!fgets(text, sizeof texts[0], in)) return 0;
    text[strcspn(text, "\r")] = 0;
    return 1;
}

static int ask(const char* format, const char* word) {
    count = 0;
    return dprintf(broker, format, word) > 0 && read_reply();
}

static void ignore(int signal) { (void)signal; }

static void back_off(const char* how) {
    const struct timespec length = {seconds, 0};
    const struct itimerspec once = {.it_value = length};
    char bytes[8];
    signal(SIGALRM, ignore);
    if (!strcmp(how, "fortified_poll")) {
        struct pollfd files[4] = {{.fd = -1}};
        volatile int size = 1;
        poll(files, size, seconds * 1000);
    } else if (!strcmp(how, "sigtimedwait")) {
        sigset_t none;
        sigemptyset(&none);
        sigtimedwait(&none, NULL, &length);
    } else if (!strcmp(how, "setitimer")) {
        setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {seconds, 0}}, NULL);
        pause();
    } else if (!strcmp(how, "timer_settime")) {
        timer_t timer;
        timer_create(CLOCK_MONOTONIC, NULL, &timer);
        timer_settime(timer, 0, &once, NULL);
        pause();
        timer_delete(timer);
    } else if (!strcmp(how, "raw_timerfd")) {
        const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
        syscall(SYS_timerfd_settime, timer, 0, &once, NULL);
        if (read(timer, bytes, sizeof bytes) < 0) exit(1);
        close(timer);
    } else if (!strcmp(how, "SO_RCVTIMEO")) {
        int pair[2];
        socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
        setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){seconds, 0},
                   sizeof(struct timeval));
        recv(pair[0], bytes, 1, 0);
    } else if (!strcmp(how, "pthread_mutex_timedlock")) {
        pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
        struct timespec end;
        clock_gettime(CLOCK_REALTIME, &end);
        end.tv_sec += seconds;
        pthread_mutex_lock(&mutex);
        pthread_mutex_timedlock(&mutex, &end);
    } else if (!strcmp(how, "epoll_pwait2")) {
        epoll_pwait2(epoll_create1(0), &(struct epoll_event){0}, 1, &length, NULL);
    } else {
        // Any other word makes it deaf.
        while (1) pause();
    }
}

static void consume(void) {
    if (!ask("XGROUP CREATE orders billing 0 %s\r\n", "MKSTREAM")) return;
    const char* from = "0";
    while (ask("XREADGROUP GROUP billing one COUNT 1 BLOCK 2000 STREAMS orders %s\r\n", from))
        if (count < 4)
            from = ">";
        else if (!ask("SET paid:%s 1\r\n", texts[3]) ||
                 !ask("XACK orders billing %s\r\n", texts[1]))
            return;
}

int main(int argc, char** argv) {
    if (argc != 2) return 2;
    signal(SIGPIPE, SIG_IGN);
    const struct sockaddr_in address = {
        AF_INET, htons(atoi(getenv("REDIS_PORT"))), {htonl(INADDR_LOOPBACK)}};
    while (1) {
        broker = socket(AF_INET, SOCK_STREAM, 0);
        in = fdopen(broker, "r");
        if (connect(broker, (const struct sockaddr*)&address, sizeof address) == 0) consume();
        fclose(in);
        back_off(argv[1]);
    }
}

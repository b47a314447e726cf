// The part of the preloaded library that counts changes of files, and starts of other programs.
// No request shows them, and redeliver takes no shortcut across one.

#include <fcntl.h>

#include <bit>
#include <cstring>

#include "tester/world/process/preloaded/worker_clock_preloaded.h"

namespace redeliver::tester::preloaded {
namespace {

/// Every function here takes only integers and pointers, which are passed in the same registers.
using AnyFunction = long (*)(long, long, long, long, long, long);

void count_change() {
    if (page) ++page->file_changes;
}

void count_program() {
    if (page) ++page->program_starts;
}

void count_open(long path, long flags) {
    if ((flags & (O_WRONLY | O_RDWR | O_CREAT)) == 0 || path == 0) return;
    const auto* const name = std::bit_cast<const char*>(path);
    if (std::strcmp(name, "/dev/null") != 0 && std::strcmp(name, "/dev/tty") != 0) count_change();
}

void count_stream(long path, long mode) {
    if (std::strpbrk(std::bit_cast<const char*>(mode), "wa+")) count_open(path, O_WRONLY);
}

}  // namespace

// dlsym is not safe in a signal handler or after vfork, so each original is looked up at the start.
// NOLINTBEGIN(bugprone-macro-parentheses,bugprone-reserved-identifier)
#define WATCH(name, before)                                                               \
    static AnyFunction original_##name = nullptr;                                         \
    __attribute__((constructor)) static void find_##name() {                              \
        original_##name = reinterpret_cast<AnyFunction>(::dlsym(RTLD_NEXT, #name));       \
        if (!original_##name) ::dlerror();                                                \
    }                                                                                     \
    long watched_##name(long, long, long, long, long, long) asm(#name);                   \
    long watched_##name(long a, long b, long c, long d, long e, long f) {                 \
        before;                                                                           \
        if (!original_##name) find_##name();                                              \
        return original_##name ? original_##name(a, b, c, d, e, f) : with_errno(-ENOSYS); \
    }
// An allocator may open a file before dlsym can be used.
#define WATCH_OPEN(name)          \
    WATCH(name, count_open(a, b); \
          if (!original_##name) return with_errno(kernel(SYS_openat, AT_FDCWD, a, b, c)))

WATCH_OPEN(open)
WATCH_OPEN(open64)
WATCH_OPEN(__open_2)
WATCH_OPEN(__open64_2)
WATCH(openat, count_open(b, c))
WATCH(openat64, count_open(b, c))
WATCH(fopen, count_stream(a, b))
WATCH(fopen64, count_stream(a, b))
WATCH(creat, count_change())
WATCH(creat64, count_change())
WATCH(mkstemp, count_change())
WATCH(mkstemp64, count_change())
WATCH(mkostemp, count_change())
WATCH(mkostemp64, count_change())
WATCH(mkdtemp, count_change())
WATCH(mkdir, count_change())
WATCH(mkdirat, count_change())
WATCH(rmdir, count_change())
WATCH(remove, count_change())
WATCH(unlink, count_change())
WATCH(unlinkat, count_change())
WATCH(rename, count_change())
WATCH(renameat, count_change())
WATCH(renameat2, count_change())
WATCH(link, count_change())
WATCH(linkat, count_change())
WATCH(symlink, count_change())
WATCH(symlinkat, count_change())
WATCH(truncate, count_change())
WATCH(truncate64, count_change())
WATCH(chmod, count_change())
WATCH(fchmodat, count_change())
WATCH(utimes, count_change())
WATCH(utimensat, count_change())
WATCH(futimens, count_change())
WATCH(setxattr, count_change())
WATCH(flock, count_change())
WATCH(shmat, count_change())
WATCH(execv, count_program())
WATCH(execve, count_program())
WATCH(execvp, count_program())
WATCH(execvpe, count_program())
WATCH(posix_spawn, count_program())
WATCH(posix_spawnp, count_program())
WATCH(popen, count_program())
WATCH(system, count_program())
// NOLINTEND(bugprone-macro-parentheses,bugprone-reserved-identifier)

}  // namespace redeliver::tester::preloaded

"""Every timed wait of the C library, for time_test.cpp.

    timed_waits.py SECONDS [NAME...]

It runs the named waits, or all that the clock replaces, side by side, and then prints `done`.
It prints the name of a wait that has ended early or with another result, or that this list lacks.
"""

import ctypes
import errno
import os
import re
import socket
import sys
import threading
import time
from ctypes import byref, c_long
from ctypes import create_string_buffer as zeros
from pathlib import Path

libc = ctypes.CDLL(None, use_errno=True)
SECONDS = float(sys.argv[1])
MILLISECONDS = int(SECONDS * 1000)
MONOTONIC = time.CLOCK_MONOTONIC
TIMED_OUT = errno.ETIMEDOUT
THRD_TIMEDOUT = 4


def pair(seconds, parts=10**9):
    return (c_long * 2)(int(seconds), int(seconds % 1 * parts))


def held(function="pthread_mutex_lock"):
    lock = zeros(64)
    libc[function](lock)
    return lock


def endless_thread():
    thread = c_long()
    libc.pthread_create(byref(thread), None, libc.pause, None)
    return thread


def queue(*, is_full):
    name = f"/redeliver-test-{os.getpid()}".encode()
    number = libc.mq_open(name, os.O_CREAT | os.O_EXCL | os.O_RDWR, 0o600, (c_long * 8)(0, 1, 1))
    libc.mq_unlink(name)
    if is_full:
        libc.mq_send(number, b"x", 1, 0)
    return number


def pending_read():
    request = (c_long * 32)(os.pipe()[0], 0, ctypes.addressof(BUFFER), 1)
    libc.aio_read(request)
    return ctypes.pointer(ctypes.pointer(request))


BEGAN = time.monotonic()
LENGTH, AT, AT_MONOTONIC = pair(SECONDS), pair(time.time() + SECONDS), pair(BEGAN + SECONDS)
BUFFER, EPOLL, RWLOCK, SOCKETS = (
    zeros(128),
    libc.epoll_create1(0),
    held("pthread_rwlock_wrlock"),
    socket.socketpair(),
)

# The result of a timeout, which is negative for an errno, and the arguments.
REPLACED = {
    "clock_nanosleep": (0, MONOTONIC, 1, AT_MONOTONIC, None),
    "cnd_timedwait": (THRD_TIMEDOUT, zeros(64), held(), AT),
    "epoll_pwait": (0, EPOLL, BUFFER, 1, MILLISECONDS, None),
    "epoll_wait": (0, EPOLL, BUFFER, 1, MILLISECONDS),
    "mq_timedreceive": (-TIMED_OUT, queue(is_full=False), BUFFER, 1, None, AT),
    "mq_timedsend": (-TIMED_OUT, queue(is_full=True), BUFFER, 1, 0, AT),
    "mtx_timedlock": (THRD_TIMEDOUT, held(), AT),
    "nanosleep": (0, LENGTH, None),
    "poll": (0, None, 0, MILLISECONDS),
    "ppoll": (0, None, 0, LENGTH, None),
    "pselect": (0, 0, None, None, None, LENGTH, None),
    "pthread_clockjoin_np": (TIMED_OUT, endless_thread(), None, MONOTONIC, AT_MONOTONIC),
    "pthread_cond_clockwait": (TIMED_OUT, zeros(64), held(), MONOTONIC, AT_MONOTONIC),
    "pthread_cond_timedwait": (TIMED_OUT, zeros(64), held(), AT),
    "pthread_mutex_clocklock": (TIMED_OUT, held(), MONOTONIC, AT_MONOTONIC),
    "pthread_mutex_timedlock": (TIMED_OUT, held(), AT),
    "pthread_rwlock_clockrdlock": (TIMED_OUT, RWLOCK, MONOTONIC, AT_MONOTONIC),
    "pthread_rwlock_clockwrlock": (TIMED_OUT, RWLOCK, MONOTONIC, AT_MONOTONIC),
    "pthread_rwlock_timedrdlock": (TIMED_OUT, RWLOCK, AT),
    "pthread_rwlock_timedwrlock": (TIMED_OUT, RWLOCK, AT),
    "pthread_timedjoin_np": (TIMED_OUT, endless_thread(), None, AT),
    "select": (0, 0, None, None, None, pair(SECONDS, 10**6)),
    "sem_clockwait": (-TIMED_OUT, zeros(64), MONOTONIC, AT_MONOTONIC),
    "sem_timedwait": (-TIMED_OUT, zeros(64), AT),
    "sleep": (0, int(SECONDS)),
    "thrd_sleep": (0, LENGTH, None),
    "usleep": (0, MILLISECONDS * 1000),
}
# Their timeouts are relative, so they are right on the machine's clock. redeliver must notice them.
IN_REAL_TIME = {
    "aio_suspend": (-errno.EAGAIN, pending_read(), 1, LENGTH),
    "epoll_pwait2": (0, EPOLL, BUFFER, 1, LENGTH, None),
    "recvmmsg": (0, SOCKETS[0].fileno(), zeros(64), 1, 0, LENGTH),
    "sigtimedwait": (-errno.EAGAIN, zeros(128), None, LENGTH),
    # These are not run: one needs a name server, and the other's semaphore would outlive the test.
    "gai_suspend": None,
    "semtimedop": None,
}


def wait(name):
    expected, *arguments = (REPLACED | IN_REAL_TIME)[name]
    result = libc[name](*arguments)
    # A condition variable may wake up spuriously.
    while result == 0 and name.startswith(("cnd", "pthread_cond")):
        result = libc[name](*arguments)
    if result == -1:
        result = -ctypes.get_errno()
    if result != expected or time.monotonic() - BEGAN < int(SECONDS):
        print(name, "returns", result)


def exported_waits():
    library = Path(re.search(r"/\S*/libc[.-]\S*", Path("/proc/self/maps").read_text())[0])
    names = (name.decode() for name in re.findall(rb"\0_*([a-z]\w{4,})(?=\0)", library.read_bytes()))
    pattern = re.compile(r"timed|_clock.*(lock|wait|join)|sleep$|_suspend$|poll_p?wait")
    return {name for name in names if pattern.search(name) and hasattr(libc, name)}


if not sys.argv[2:]:
    for missing in exported_waits() - REPLACED.keys() - IN_REAL_TIME.keys():
        print(missing, "is not listed")
threads = [threading.Thread(target=wait, args=[name]) for name in sys.argv[2:] or REPLACED]
for each in threads:
    each.start()
for each in threads:
    each.join()
print("done")

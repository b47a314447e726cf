"""A stream consumer for test_limits.py: limit_worker.py NAME [HABIT ...]

Without a habit, it retries for ever, and keeps the entries that it works on from being claimed.
"""

import contextlib
import itertools
import os
import sys
import threading
import time
import urllib.request

from redis import Redis, RedisError
from redis.backoff import NoBackoff
from redis.retry import Retry

NAME, *HABITS = sys.argv[1:]
store = Redis.from_url(os.environ["REDIS_URL"], decode_responses=True, retry=Retry(NoBackoff(), 0))
running = set()
STARTED = time.monotonic()
was_active = threading.Event()


def charge(order):
    """Returns False if it gives up, which takes 1 + 2 + ... + 128 = 255 s."""
    headers = {} if "no_key" in HABITS else {"Idempotency-Key": order}
    call = urllib.request.Request(os.environ["REDELIVER_SERVICE_URL"] + "/charges", order.encode(), headers)
    for attempt in itertools.count():
        with contextlib.suppress(OSError):
            urllib.request.urlopen(call, timeout=600).close()
            return True
        if attempt == 8 and {"drops", "dead_letters"} & set(HABITS):
            time.sleep(128 if "sleeps_last" in HABITS else 0)
            break
        time.sleep(min(2**attempt, 128))
    return False


def handle(entry, fields):
    with contextlib.suppress(RedisError):
        if not charge(fields["order"]) and "dead_letters" in HABITS:
            store.xadd("dead-letters", fields)
        store.xack("orders", "billing", entry)
    running.discard(entry)


def start(entries):
    for entry, fields in entries:
        was_active.set()
        running.add(entry)
        threading.Thread(target=handle, args=(entry, fields), daemon=True).start()


def reclaim():
    while True:
        time.sleep(20)
        with contextlib.suppress(RedisError):
            if running and "never_renews" not in HABITS:
                store.xclaim("orders", "billing", NAME, 0, list(running), justid=True)
            start(store.xautoclaim("orders", "billing", NAME, min_idle_time=60_000)[1])


def is_too_old():
    """`ages` stops reading after 1000 s. So does `standby_ages`, unless it has had work or an error."""
    ages = "ages" in HABITS or ("standby_ages" in HABITS and not was_active.is_set())
    return ages and time.monotonic() - STARTED > 1000


if not {"stops_reconnecting", "ages", "standby_ages"} & set(HABITS):
    threading.Thread(target=reclaim, daemon=True).start()
failures = 0
while (failures < 300 or "stops_reconnecting" not in HABITS) and not is_too_old():
    try:
        for _, entries in store.xreadgroup("billing", NAME, {"orders": ">"}, block=2000) or []:
            start(entries)
        failures = 0
    except RedisError:
        was_active.set()
        failures += 1
        time.sleep(1)
print("no more attempts", flush=True)
threading.Event().wait()

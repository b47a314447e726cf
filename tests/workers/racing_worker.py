"""A queue in a sorted set, for test_limits.py: racing_worker.py (right | wrong | KEY ...)

A job runs twice: first it puts itself off for five minutes, and then it does its work. If it comes too early,
it is dropped. The wrong form does not look at the due time again once it has the lock.
"""

import os
import sys
import time
import urllib.request

from redis import Redis

store = Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)


def run(order):
    due = store.zscore("jobs", order)
    if due is None or (sys.argv[1] == "right" and due > time.time()):
        return
    if store.set(f"seen:{order}", 1, nx=True, ex=3600):
        store.zadd("jobs", {order: time.time() + 300})
        return
    if due <= time.time():
        urllib.request.urlopen(os.environ["REDELIVER_SERVICE_URL"] + "/charges", order.encode(), timeout=20)
    store.zrem("jobs", order)


if sys.argv[1] not in ("right", "wrong"):
    store.zadd("jobs", dict.fromkeys(sys.argv[1:], 0))
    sys.exit()
while True:
    for each in store.zrangebyscore("jobs", 0, time.time()):
        if store.set(f"lock:{each}", 1, nx=True, ex=3000):
            run(each)
            store.delete(f"lock:{each}")
    time.sleep(1)

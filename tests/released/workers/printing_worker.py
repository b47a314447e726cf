"""A worker on a stream whose effect is a line of output. It does not deduplicate: printing_worker.py NAME"""

import contextlib
import os
import sys

from redis_client import Redis, Refused

redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
with contextlib.suppress(Refused):  # The group exists.
    redis("XGROUP", "CREATE", "orders", "payment", "0", "MKSTREAM")
start = "0"  # What it had before a crash comes first.
while True:
    for _, entries in redis("XREADGROUP", "GROUP", "payment", sys.argv[1], "BLOCK", 0, "STREAMS", "orders", start) or []:
        for entry, fields in entries:
            print("charged", fields[1], flush=True)
            redis("XACK", "orders", "payment", entry)
    start = ">"

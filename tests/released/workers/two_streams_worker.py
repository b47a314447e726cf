"""A worker that reads the streams 'orders' and 'refunds'. An effect is a member of the set 'done'.

It claims the messages of a killed worker only after a minute.
"""

import os

from redis_client import Redis, Refused

STREAMS = ("orders", "refunds")
redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])


def process(stream, entries):
    for entry_id, fields in entries:
        redis("SADD", "done", fields[-1])
        redis("XACK", stream, "billing", entry_id)


for stream in STREAMS:
    try:
        redis("XGROUP", "CREATE", stream, "billing", "0", "MKSTREAM")
    except Refused as refused:
        assert "BUSYGROUP" in str(refused)
while True:
    for stream in STREAMS:
        process(stream, redis("XAUTOCLAIM", stream, "billing", "worker", 60_000, "0")[1])
    for batch in redis("XREADGROUP", "GROUP", "billing", "worker", "BLOCK", 20_000, "STREAMS", *STREAMS, ">", ">") or []:
        process(*batch)

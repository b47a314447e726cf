"""A payment worker on a Redis stream. With the argument `wrong`, it can charge an order twice.

pip install redis
redeliver test --first -- python3 worker.py wrong
"""

import os
import sys
import time
import uuid
from typing import Any

import redis  # type: ignore[import-not-found,unused-ignore]

IS_IDEMPOTENT = sys.argv[1:] != ["wrong"]
CONSUMER = str(uuid.uuid4())
client: Any = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True, socket_timeout=10)


def charge(order: str) -> None:
    if IS_IDEMPOTENT:
        client.set(f"paid:{order}", 1)
    else:
        client.incr(f"paid:{order}")


def consume() -> None:
    try:
        client.xgroup_create("orders", "billing", id="0", mkstream=True)
    except redis.ResponseError as error:
        if "BUSYGROUP" not in str(error):
            raise
    while True:
        # Messages that a dead worker left pending come first.
        messages = client.xautoclaim("orders", "billing", CONSUMER, min_idle_time=30_000)[1]
        if not messages:
            streams = client.xreadgroup("billing", CONSUMER, {"orders": ">"}, count=1, block=2000)
            messages = streams[0][1] if streams else []
        for message_id, fields in messages:
            charge(fields["order"])
            client.xack("orders", "billing", message_id)


while True:
    try:
        consume()
    except (redis.ConnectionError, redis.TimeoutError):
        time.sleep(1)

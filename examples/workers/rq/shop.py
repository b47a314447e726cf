"""An RQ job that takes payments. `python3 shop.py o-1 o-2` enqueues orders."""

# mypy: disable-error-code="import-not-found"
import os
import sys

import rq
from redis import Redis, RedisError
from redis.backoff import ConstantBackoff
from redis.retry import Retry

URL = os.environ["REDIS_URL"]
# Retry the write for two minutes, so that the job outlasts an outage of Redis.
redis = Redis.from_url(URL, retry=Retry(ConstantBackoff(5), 24), retry_on_error=[RedisError])


def pay(order: str) -> None:
    if os.environ["FORM"] == "right":
        redis.set(f"paid:{order}", 1)
    else:
        redis.incr(f"paid:{order}")  # A second delivery charges the order again.


if __name__ == "__main__":
    queue = rq.Queue(connection=Redis.from_url(URL))
    for order in sys.argv[1:]:
        # Without `retry`, RQ marks the job of a dead worker as failed and never runs it again.
        queue.enqueue("shop.pay", order, retry=rq.Retry(max=5))

"""A Dramatiq worker that takes payments. `python3 shop.py o-1 o-2` enqueues orders.

Set DELAY_MS to send them as delayed messages.
"""

# mypy: disable-error-code="import-not-found, untyped-decorator"
import os
import sys

import dramatiq
from dramatiq.brokers.redis import RedisBroker
from redis import Redis, RedisError
from redis.backoff import ConstantBackoff
from redis.retry import Retry

URL = os.environ["REDIS_URL"]
dramatiq.set_broker(RedisBroker(url=URL))
# Retry the write for two minutes. Dramatiq cannot enqueue a retry of its own while Redis is down.
redis = Redis.from_url(URL, retry=Retry(ConstantBackoff(5), 24), retry_on_error=[RedisError])


@dramatiq.actor
def pay(order: str) -> None:
    if os.environ["FORM"] == "right":
        redis.set(f"paid:{order}", 1)
    else:
        redis.incr(f"paid:{order}")  # A second delivery charges the order again.


if __name__ == "__main__":
    delay = int(os.environ.get("DELAY_MS", "0")) or None
    for order in sys.argv[1:]:
        pay.send_with_options(args=(order,), delay=delay)

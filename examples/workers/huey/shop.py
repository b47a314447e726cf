"""A Huey worker that takes payments. `python3 shop.py o-1 o-2` enqueues orders."""

# mypy: disable-error-code="import-not-found, untyped-decorator"
import os
import sys

from huey import RedisHuey, signals
from huey.api import Task
from redis import Redis, RedisError
from redis.backoff import ConstantBackoff
from redis.retry import Retry

URL = os.environ["REDIS_URL"]
huey = RedisHuey("shop", url=URL)
# Retry the write for two minutes. Huey cannot enqueue a retry of its own while Redis is down.
redis = Redis.from_url(URL, retry=Retry(ConstantBackoff(5), 24), retry_on_error=[RedisError])


@huey.task(retries=5)
def pay(order: str) -> None:
    if os.environ["FORM"] == "right":
        redis.set(f"paid:{order}", 1)
    else:
        redis.incr(f"paid:{order}")  # A second delivery charges the order again.


@huey.signal(signals.SIGNAL_INTERRUPTED)
def enqueue_again(_signal: str, task: Task) -> None:
    """Keep a task that a shutdown interrupts. Huey removed it from the queue before it started."""
    huey.enqueue(task)


if __name__ == "__main__":
    import shop  # Huey names a task after its module, so the publisher must not use __main__.

    for order in sys.argv[1:]:
        shop.pay(order)

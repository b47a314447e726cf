"""A Taskiq worker that takes payments. `python3 shop.py o-1 o-2` enqueues orders."""

# mypy: disable-error-code="import-not-found, untyped-decorator"
import asyncio
import os
import sys

import taskiq_redis
from redis.asyncio import Redis, RedisError
from redis.asyncio.retry import Retry
from redis.backoff import ConstantBackoff

URL = os.environ["REDIS_URL"]
# Retry the write for two minutes, so that the task outlasts an outage of Redis.
redis = Redis.from_url(URL, retry=Retry(ConstantBackoff(5), 24), retry_on_error=[RedisError])

# taskiq-redis 0.5.5 has no stream broker, so both forms use the list there.
if os.environ["FORM"] == "right" and hasattr(taskiq_redis, "RedisStreamBroker"):
    broker = taskiq_redis.RedisStreamBroker(URL)
else:
    # The list has no acknowledgements, so a crash loses tasks.
    # Its BRPOP waits without a limit, which the 5 s socket timeout of redis-py 8 would interrupt.
    broker = taskiq_redis.ListQueueBroker(URL, socket_timeout=None)


@broker.task(task_name="pay")
async def pay(order: str) -> None:
    await redis.set(f"paid:{order}", 1)


async def publish(orders: list[str]) -> None:
    await broker.startup()
    for order in orders:
        await pay.kiq(order)
    await broker.shutdown()


if __name__ == "__main__":
    asyncio.run(publish(sys.argv[1:]))

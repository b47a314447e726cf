"""An arq worker that takes payments. `python3 shop.py o-1 o-2` enqueues orders."""

# mypy: disable-error-code="import-not-found"
import asyncio
import os
import sys

from arq import Retry, create_pool
from arq.connections import RedisSettings
from redis.asyncio import Redis, RedisError

URL = os.environ["REDIS_URL"]
redis = Redis.from_url(URL)


async def pay(_context: object, order: str) -> None:
    try:
        if os.environ["FORM"] == "right":
            await redis.set(f"paid:{order}", 1)
        else:
            await redis.incr(f"paid:{order}")  # A second delivery charges the order again.
    except RedisError as error:
        # arq treats any other exception as final. Its five attempts then span two minutes.
        raise Retry(defer=30) from error


class WorkerSettings:
    functions = (pay,)
    redis_settings = RedisSettings.from_dsn(URL)
    max_jobs = 1


async def publish(orders: list[str]) -> None:
    pool = await create_pool(WorkerSettings.redis_settings)
    for order in orders:
        await pool.enqueue_job("pay", order)
    await pool.aclose()


if __name__ == "__main__":
    asyncio.run(publish(sys.argv[1:]))

"""A SAQ worker that takes payments. `python3 shop.py o-1 o-2` enqueues orders."""

# mypy: disable-error-code="import-not-found"
import asyncio
import os
import socket
import sys

from redis.asyncio import Redis
from saq import Queue

URL = os.environ["REDIS_URL"]
# Without keepalive, the worker waits for ever on a connection that has gone silent.
KEEPALIVE = {"socket_keepalive": True, "socket_keepalive_options": {socket.TCP_KEEPIDLE: 60}}
queue = Queue.from_url(URL)
queue.redis.connection_pool.connection_kwargs.update(KEEPALIVE)
redis = Redis.from_url(URL, **KEEPALIVE)


async def pay(_context: object, *, order: str) -> None:
    if os.environ["FORM"] == "right":
        await redis.set(f"paid:{order}", 1)
    else:
        await redis.incr(f"paid:{order}")  # A second delivery charges the order again.


settings = {"queue": queue, "functions": [("pay", pay)], "concurrency": 1}


async def publish(orders: list[str]) -> None:
    for order in orders:
        # The default is one attempt. A job that a crash or an outage leaves active needs another.
        await queue.enqueue("pay", order=order, retries=10)
    await queue.disconnect()


if __name__ == "__main__":
    asyncio.run(publish(sys.argv[1:]))

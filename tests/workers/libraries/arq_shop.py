"""`arq arq_shop.Settings` works, and `python3 arq_shop.py KEY...` publishes."""

import asyncio
import os
import sys

from arq import create_pool
from arq.connections import RedisSettings


async def pay(_, order):
    print("charged", order)


class Settings:
    functions = (pay,)
    redis_settings = RedisSettings.from_dsn(os.environ["REDIS_URL"])


async def publish():
    pool = await create_pool(Settings.redis_settings)
    for order in sys.argv[1:]:
        await pool.enqueue_job("pay", order)


if __name__ == "__main__":
    asyncio.run(publish())

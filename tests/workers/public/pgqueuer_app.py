"""janbjorge/pgqueuer#475: a dead worker's job keeps the only slot.

python3 pgqueuer_app.py install | work | KEY
"""

import asyncio
import os
import sys
from datetime import timedelta

import asyncpg
from pgqueuer import PgQueuer
from pgqueuer.db import AsyncpgDriver
from pgqueuer.queries import Queries


async def main(command):
    connection = await asyncpg.connect(os.environ["DATABASE_URL"])
    driver = AsyncpgDriver(connection)
    if command == "install":
        await Queries(driver).install()
        await connection.execute("create table payments (key text primary key)")
    elif command == "work":
        queue = PgQueuer(driver)

        @queue.entrypoint("pay", concurrency_limit=1, retry_timer=timedelta(seconds=60))
        async def pay(job):
            await driver.execute(
                "insert into payments values ($1) on conflict do nothing", job.payload.decode()
            )

        await queue.qm.run()
    else:
        await Queries(driver).enqueue("pay", command.encode())


asyncio.run(main(sys.argv[1]))

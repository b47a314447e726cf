"""Writes for consumer.py."""

import asyncio
import os
import sys
from decimal import Decimal

import asyncpg


async def write(db, mode, order):
    add = f"update by_{mode} set cents = cents + $1 returning cents"
    five = Decimal(5)
    match mode:
        case "simple":
            await db.execute(add.replace("$1", "5"))
        case "execute" | "fetch" | "fetchrow" | "fetchval":
            await getattr(db, mode)(add, five)
        case "executemany" | "fetchmany":
            await getattr(db, mode)(add, [[five], [five + 2]])
        case "cursor":
            async with db.transaction():
                await (await db.cursor(add, five)).fetchrow()
        case "copy":
            await db.copy_records_to_table("by_copy", records=[(order, five)])


async def main():
    db = await asyncpg.connect(os.environ["DATABASE_URL"])
    for line in sys.stdin:
        mode, argument = line.strip().split(maxsplit=1)
        status = "done"
        # asyncpg opens a cursor only in a transaction that it has begun itself.
        if argument == "begin":
            transaction = db.transaction()
            await transaction.start()
        elif argument == "commit":
            await transaction.commit()
        elif mode == "plain":
            status = await db.execute(argument)
        else:
            await write(db, mode, argument)
        print(status.split()[-1], flush=True)


asyncio.run(main())

"""A Faust worker with default settings."""

import asyncio
import os

import faust
from service import charge

app = faust.App("payment", broker="kafka://" + os.environ["KAFKA_BOOTSTRAP_SERVERS"], store="memory://")


@app.agent(app.topic("orders"))
async def pay(orders):
    async for order in orders:
        await asyncio.to_thread(charge, order["order"])


app.main()

"""A consumer on aio-pika's robust connection. With `forgetful`, it keeps no reference to its queue."""

import asyncio
import json
import os
import sys

import aio_pika
from service import charge


async def pay(message):
    async with message.process():
        await asyncio.to_thread(charge, json.loads(message.body)["order"])


async def subscribe(channel):
    queue = await channel.declare_queue("orders", durable=True)
    await queue.consume(pay)
    return None if "forgetful" in sys.argv else queue


async def main():
    connection = await aio_pika.connect_robust(os.environ["AMQP_URL"])
    channel = await connection.channel()
    _queue = await subscribe(channel)
    await asyncio.Future()


asyncio.run(main())

"""A FastStream worker on RabbitMQ. It declares the direct reply-to queue although it makes no call."""

import asyncio
import os

from faststream import FastStream
from faststream.rabbit import RabbitBroker, RabbitQueue
from service import charge

broker = RabbitBroker(os.environ["AMQP_URL"])


@broker.subscriber(RabbitQueue("orders", durable=True))
async def pay(body: dict):
    await asyncio.to_thread(charge, body["order"])


asyncio.run(FastStream(broker).run())

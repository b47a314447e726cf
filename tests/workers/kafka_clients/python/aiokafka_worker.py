"""Consumers on aiokafka: aiokafka_worker.py right|auto_commit"""

import asyncio
import contextlib
import os
import sys

from aiokafka import AIOKafkaConsumer
from aiokafka.errors import IllegalStateError, KafkaError
from service import charge


async def consume(commits_by_timer):
    async with AIOKafkaConsumer(
        "orders",
        bootstrap_servers=os.environ["KAFKA_BROKERS"],
        group_id="payment",
        enable_auto_commit=commits_by_timer,
    ) as consumer:
        async for record in consumer:
            await asyncio.to_thread(charge, record.value, record.key)
            if not commits_by_timer:
                with contextlib.suppress(IllegalStateError, KafkaError):
                    await consumer.commit()


asyncio.run(consume(commits_by_timer=sys.argv[1] == "auto_commit"))

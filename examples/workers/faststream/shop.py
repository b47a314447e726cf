"""A FastStream worker that takes payments from the stream `orders`. redeliver publishes the orders."""

# mypy: disable-error-code="import-not-found, untyped-decorator"
import os

from faststream import AckPolicy, FastStream
from faststream.redis import RedisBroker, StreamSub
from redis.asyncio import Redis

URL = os.environ["REDIS_URL"]
NAME = os.environ["CONSUMER"]
broker = RedisBroker(URL)
app = FastStream(broker)
redis = Redis.from_url(URL)

# One subscriber reads new orders. The other claims those that a crash or a failed write left pending.
new = StreamSub("orders", group="shop", consumer=NAME)
abandoned = StreamSub("orders", group="shop", consumer=f"{NAME}-claimer", min_idle_time=10_000)


@broker.subscriber(stream=new, ack_policy=AckPolicy.NACK_ON_ERROR)
@broker.subscriber(stream=abandoned, ack_policy=AckPolicy.NACK_ON_ERROR)
async def pay(message: dict[str, str]) -> None:
    order = message["order"]
    if os.environ["FORM"] == "right":
        await redis.set(f"paid:{order}", 1)
    else:
        await redis.incr(f"paid:{order}")  # A second delivery charges the order again.

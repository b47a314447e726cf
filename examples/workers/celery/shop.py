"""A Celery worker that takes payments. `python3 shop.py o-1 o-2` enqueues orders."""

# mypy: disable-error-code="import-not-found, untyped-decorator"
import os
import socket
import sys

from celery import Celery
from redis import Redis, RedisError
from redis.backoff import ConstantBackoff
from redis.retry import Retry

URL = os.environ["REDIS_URL"]
app = Celery("shop", broker=URL)
app.conf.update(
    task_acks_late=True,
    task_reject_on_worker_lost=True,
    broker_connection_retry_on_startup=True,
    # Without keepalive, the worker waits for ever on a connection that has gone silent.
    broker_transport_options={
        "socket_keepalive": True,
        "socket_keepalive_options": {socket.TCP_KEEPIDLE: 60},
    },
)
# Retry the write for two minutes. Celery cannot enqueue a retry of its own while Redis is down.
redis = Redis.from_url(URL, retry=Retry(ConstantBackoff(5), 24), retry_on_error=[RedisError])


@app.task(autoretry_for=(RedisError,))
def pay(order: str) -> None:
    if os.environ["FORM"] == "right":
        redis.set(f"paid:{order}", 1)
    else:
        redis.incr(f"paid:{order}")  # A second delivery charges the order again.


if __name__ == "__main__":
    for order in sys.argv[1:]:
        pay.delay(order)

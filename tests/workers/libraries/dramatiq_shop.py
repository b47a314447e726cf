"""`dramatiq dramatiq_shop` works, and `python3 dramatiq_shop.py KEY...` publishes."""

import os
import sys

import dramatiq
from dramatiq.brokers.redis import RedisBroker

# By default a dead worker is noticed after a minute, and only by one command in a thousand.
dramatiq.set_broker(
    RedisBroker(url=os.environ["REDIS_URL"], heartbeat_timeout=3000, maintenance_chance=10**6)
)


@dramatiq.actor
def pay(order):
    print("charged", order)


if __name__ == "__main__":
    for each in sys.argv[1:]:
        pay.send(each)

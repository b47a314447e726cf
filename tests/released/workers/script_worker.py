"""Counts a payment and then acknowledges it with a Lua script, so a redelivery counts it again."""

import contextlib
import os
import sys

from group import Group
from redis_client import Lost, Redis

ACKNOWLEDGE = "-- Acknowledge the entry and forget about it\nreturn redis.call('XACK', KEYS[1], 'billing', ARGV[1])"

redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
group = Group(redis, sys.argv[1])
group.make()
while True:
    with contextlib.suppress(Lost):
        for number, fields in group.claim(30000) or group.read(">", "BLOCK", 2000):
            redis("MULTI")
            redis("INCR", "paid:" + fields[1])
            redis("EXEC")
            redis("EVAL", ACKNOWLEDGE, 1, "orders", number)

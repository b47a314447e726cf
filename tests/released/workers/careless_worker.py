"""A worker that leaves poison messages pending, and hangs if its connection breaks again while it reconnects.

An effect is a member of the set 'done'.
"""

import os
import time

from group import Group
from redis_client import Lost, Redis

redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
group = Group(redis, "worker")
while True:
    try:
        group.make()
    except Lost:
        break
    try:
        entries = group.read("0")
        while True:
            for entry_id, fields in entries:
                if "poison" not in fields:
                    redis("SADD", "done", fields[1])
                    group.acknowledge(entry_id)
            entries = group.read(">", "BLOCK", 0)
    except Lost:
        pass
while True:
    time.sleep(3600)

"""Queues that hide the key of a message, or poll.

queue_habits.py HABIT           works
queue_habits.py HABIT KEY...    publishes
"""

import contextlib
import os
import pickle
import sys
import time
import uuid

from redis_client import Lost, Redis

habit, *keys = sys.argv[1:]
redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])


def publish(key):
    if habit == "pickled":
        import redis as library

        library.Redis.from_url(os.environ["REDIS_URL"]).lpush("queue", pickle.dumps({"order": key}))
    elif habit == "scrambled":
        redis("LPUSH", "queue", "payload:" + ".".join(reversed(key)))
    elif habit == "polls":
        redis("ZADD", "queue", 0, key)
    elif habit in ("cursor", "beats_on"):
        redis("RPUSH", "queue", key)
    else:
        number = redis("INCR", "next") if habit == "numbered" else uuid.uuid4().hex
        redis("SET", f"job:{number}", key)
        redis("LPUSH", "queue", number)


def pickled():
    import redis as library

    print(pickle.loads(library.Redis.from_url(os.environ["REDIS_URL"]).brpop("queue")[1])["order"])


def scrambled():
    print("".join(reversed(redis("BRPOP", "queue", 0)[1].removeprefix("payload:").split("."))))


def polls():
    for key in redis("ZRANGE", "queue", 0, -1):
        redis("SADD", "paid", key)
        redis("ZREM", "queue", key)
    time.sleep(0.1)


def cursor():
    """Nothing in the broker ever shows that a message is finished."""
    for key in redis("LRANGE", "queue", 0, -1):
        if key not in keys:
            keys.append(key)
            print(key)
    time.sleep(0.1)


def by_id():
    if number := redis("BLMOVE", "queue", "active", "RIGHT", "LEFT", 1):
        redis("SET", "lease:" + number, 1, "EX", 20)
        order = redis("GET", "job:" + number)
        print(order)
        redis("SADD", "paid", order)
        redis("LREM", "active", 0, number)
    elif redis("SET", "swept", 1, "NX", "EX", 20):
        for number in redis("LRANGE", "active", 0, -1):
            if not redis("EXISTS", "lease:" + number) and redis("LREM", "active", 0, number):
                redis("RPUSH", "queue", number)


def beats_on():
    """It reports after each message. After an error, it goes on reporting and takes no more messages."""
    try:
        if key := redis("BLMOVE", "queue", "active", "RIGHT", "LEFT", 1):
            redis("SADD", "paid", key)
            redis("LREM", "active", 0, key)
            redis("PUBLISH", "heartbeats", time.time_ns())
    except Lost:
        while True:
            time.sleep(60)
            redis("PUBLISH", "heartbeats", time.time_ns())


numbered = by_id
if keys:
    for each in keys:
        publish(each)
    while "AWAITS_RESULTS" in os.environ and not redis("SISMEMBER", "paid", keys[-1]):
        time.sleep(0.1)
    sys.exit()
while True:
    with contextlib.suppress(Lost):
        globals()[habit]()

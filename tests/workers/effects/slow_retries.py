"""A job runner that retries for ever, with a growing delay: slow_retries.py [ORDER...]"""

import json
import os
import sys
import time
import urllib.request

import redis

client = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)


def work():
    for due in client.zrangebyscore("retry", 0, time.time()):
        client.pipeline().lpush("queue", due).zrem("retry", due).execute()
    if not (raw := client.blmove("queue", "working", 2, "RIGHT", "LEFT")):
        return
    job = json.loads(raw)
    finish = client.pipeline().lrem("working", 1, raw)
    try:
        url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
        urllib.request.urlopen(url, job["order"].encode(), timeout=10).close()
    except OSError:
        job["tries"] += 1
        finish.zadd("retry", {json.dumps(job): time.time() + 15 + job["tries"] ** 4})
    finish.execute()


for order in sys.argv[1:]:
    client.lpush("queue", json.dumps({"order": order, "tries": 0}))
while len(sys.argv) == 1:
    work()

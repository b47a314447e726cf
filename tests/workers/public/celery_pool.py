"""celery/celery#1628: the task of a pool's child that is killed is acknowledged.

With keys as its arguments, it enqueues them.
"""

import os
import sys

from celery import Celery
from redis import Redis

app = Celery("celery_pool", broker=os.environ["REDIS_URL"])
app.conf.update(task_acks_late=True, task_reject_on_worker_lost="FIXED" in os.environ)


@app.task
def finish(key):
    Redis.from_url(os.environ["REDIS_URL"]).set(f"done:{key}", 1)


if __name__ == "__main__":
    for key in sys.argv[1:]:
        finish.delay(key)

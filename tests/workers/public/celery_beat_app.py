"""Celery beat sends an hourly report. With FIXED, each run first claims its hour."""

import os
import sys
import time
import urllib.request

import redis
from celery import Celery
from celery.schedules import crontab

app = Celery("celery_beat_app", broker=os.environ["REDIS_URL"])
app.conf.beat_schedule = {"report": {"task": "report", "schedule": crontab(minute=0)}}
store = redis.Redis.from_url(os.environ["REDIS_URL"])


@app.task(name="report")
def report():
    if "FIXED" not in os.environ or store.set(f"report:{time.time() // 3600}", 1, nx=True, ex=7200):
        urllib.request.urlopen(os.environ["REDELIVER_SERVICE_URL"] + "/reports", b"{}", timeout=30).close()


@app.task(name="order")
def order(key):
    store.sadd("orders", key)


if __name__ == "__main__":
    if sys.argv[1] == "order":
        order.delay(sys.argv[2])
    else:
        app.start(sys.argv[1:])

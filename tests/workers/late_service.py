"""A service for test_shared_wait.py: late_service.py HABIT [heartbeats] [after_pause]

A request makes three writes, and repeats any that fails. Only an error at the second one starts the late
work of the habit, so an earlier trial has always ended in the same state without it.
"""

import contextlib
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import pika
from redis import Redis, RedisError
from redis.backoff import NoBackoff
from redis.retry import Retry

HABIT = sys.argv[1]
HOUR, DAY = 3600, 86400
store = Redis(retry=Retry(NoBackoff(), 0))
# The main loop runs these like an event loop, so that no thread sleeps on their timers.
jobs = []
timers = []
rounds = 0


def after(is_due, work):
    jobs.append((is_due, work))


def after_an_hour(work):
    due = time.time() + HOUR
    after(lambda: time.time() >= due, work)


def start_late_work(key):
    def pay_again():
        store.incr(f"paid:{key}")

    if HABIT in ("hour", "cancelled_in_loop"):
        after_an_hour(pay_again)
    elif HABIT == "cancelled":
        timers.append(threading.Timer(HOUR, pay_again))
        timers[-1].start()
    elif HABIT == "rounds":
        due = rounds + 90
        after(lambda: rounds >= due, pay_again)
    elif HABIT == "update":
        after_an_hour(lambda: store.set(f"state:{key}", "cancelled", xx=True))


def write(work):
    """Returns whether it has needed a second attempt, or with after_pause, whether it was slow."""
    began = time.time()
    try:
        work()
    except RedisError:
        work()
        return "after_pause" not in sys.argv
    return time.time() - began > 30


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        key = self.path[1:]
        if HABIT.startswith("cancelled"):
            jobs.clear()
            while timers:
                timers.pop().cancel()
        write(lambda: store.set(f"state:{key}", "new"))
        has_failed = write(lambda: store.set(f"paid:{key}", 1))
        check_at = time.time() + (HOUR if has_failed and HABIT == "sweeper" else 30 * DAY)
        write(lambda: store.hset("order", mapping={"key": key, "check_at": int(check_at)}))
        if has_failed:
            start_late_work(key)
        self.send_response(204)
        self.end_headers()


def sweep():
    key, check_at = store.hmget("order", "key", "check_at")
    if key and int(check_at) < time.time():
        store.incr(f"paid:{key.decode()}")
        store.hset("order", "check_at", int(time.time() + 30 * DAY))


def report_each_night():
    while True:
        time.sleep(DAY - time.time() % DAY)
        store.incr("reports")


def keep_heartbeats():
    """They keep the jumps of the clock short."""
    while True:
        with contextlib.suppress(pika.exceptions.AMQPError):
            connection = pika.BlockingConnection(pika.ConnectionParameters(heartbeat=60))
            while True:
                connection.sleep(10)


threading.Thread(target=HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever).start()
if HABIT == "nightly":
    threading.Thread(target=report_each_night).start()
if "heartbeats" in sys.argv:
    threading.Thread(target=keep_heartbeats).start()
while True:
    time.sleep(1)
    rounds += 1
    with contextlib.suppress(RedisError):
        if HABIT == "sweeper":
            sweep()
        for job in [each for each in jobs if each[0]()]:
            jobs.remove(job)
            job[1]()

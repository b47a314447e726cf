"""The programs of test_stays_green.py. The first argument chooses one."""

import json
import os
import random
import smtplib
import sys
import threading
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import redis

store = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)
DAY = 24 * 3600


def serve(handle):
    """`handle` gets the segments of the path, and returns a status or None."""

    class Api(BaseHTTPRequestHandler):
        def do_POST(self):
            self.send_response(handle(*self.path[1:].split("/")) or 201)
            self.end_headers()

    HTTPServer(("127.0.0.1", 5000), Api).serve_forever()


def call(path, body, headers, method="POST"):
    url = os.environ["REDELIVER_SERVICE_URL"] + path
    headers = {"Content-Type": "application/json"} | headers
    request = urllib.request.Request(url, json.dumps(body).encode(), headers, method=method)
    urllib.request.urlopen(request, timeout=10).close()


def consume(work, claim_interval=0):
    name = f"worker-{os.getpid()}"
    next_claim = 0
    while True:
        try:
            entries = []
            if time.time() >= next_claim:
                entries = store.xautoclaim("orders", "billing", name, 30_000)[1]
                next_claim = time.time() + claim_interval
            if not entries:
                streams = store.xreadgroup("billing", name, {"orders": ">"}, block=2000)
                entries = streams[0][1] if streams else []
            for entry, fields in entries:
                work(fields["order"])
                store.xack("orders", "billing", entry)
        except redis.ResponseError:
            with suppress(redis.ResponseError):
                store.xgroup_create("orders", "billing", id="0", mkstream=True)
        except (redis.RedisError, OSError):
            time.sleep(1)


def newsletter(planted=""):
    """Its known bug drops a mail that is refused. Threads decide whose mail that is."""

    def send(subject, reader):
        try:
            with smtplib.SMTP("localhost", 1025) as server:
                server.sendmail("news@shop.test", f"{reader}@shop.test", f"Subject: {subject}\n\nHello")
        except OSError:
            return False
        return True

    def handle(kind, key):
        readers = random.sample(["ann", "bob", "cy", "di"], 4) if kind == "letters" else ["admin"]
        with ThreadPoolExecutor(2) as pool:
            results = list(pool.map(lambda reader: send(key, reader), readers))
        if kind == "alerts" and planted != "operation":
            while not all(results):
                results = [send(key, "admin")]
        if all(results) or planted != "place":
            store.set(f"{kind}:{key}", "sent")

    serve(handle)


def two_writes(order, log):
    """Its known bug is a stop after the mark. If `mixed`, only the baselines write the mark second."""

    def handle(key):
        writes = [lambda: store.hset(f"marks:{key}", "due", "no"), lambda: store.sadd(f"seen:{key}", 1)]
        with Path(log).open("a") as requests:
            is_baseline = requests.tell() < 3
            requests.write(".")
        for write in reversed(writes) if order == "mixed" and is_baseline else writes:
            write()
        call("/receipts", {"order": key}, {"Idempotency-Key": key})

    serve(handle)


def known_loss(at_which):
    """A 503 loses the receipt. So does a process's first lost request: always, or only if it is `old`."""
    served = []
    errors = []

    def handle(key):
        served.append(key)
        store.set(f"order:{key}", 1)
        try:
            call("/receipts", {"order": key}, {"Idempotency-Key": key})
        except urllib.error.HTTPError:
            return
        except OSError:
            errors.append(key)
            if len(errors) > 1 or (at_which == "old" and len(served) == 1):
                call("/receipts", {"order": key}, {"Idempotency-Key": key})

    serve(handle)


def capture(header, value, mode="worker"):
    def work(order):
        call("/captures", {"order": order}, {header: order if value == "same" else os.urandom(8).hex()})

    serve(work) if mode == "web" else consume(work)


def index():
    consume(lambda order: call(f"/orders/{order}", {"at": datetime.now(UTC).isoformat()}, {}, "PUT"))


def rare_claims():
    consume(lambda order: store.set(f"paid:{order}", 1), claim_interval=120)


def refusing(when):
    seen = set()

    def handle(key):
        if when == "first" and key in seen:
            return 403
        seen.add(key)
        return None if store.setnx(f"event:{key}", 1) else 403

    serve(handle)


def requeuing(patience):
    """After an error, it puts the job back until so many seconds have passed."""
    while True:
        job = store.lindex("held", 0) or store.blmove("jobs", "held", 1)
        if not job:
            continue
        order, due = job.split()
        finish = store.pipeline().lrem("held", 1, job)
        try:
            if time.time() < float(due):
                finish.rpush("jobs", job)
            else:
                call("/charges", {"order": order}, {"Idempotency-Key": order})
        except OSError:
            finish.rpush("jobs", f"{order} {time.time() + float(patience):.0f}")
        finish.execute()


def daily(prefix):
    """The prefix `bull` puts its jobs where BullMQ has them. The daily one is due in nine hours."""

    def schedule(due):
        store.zadd(f"{prefix}:nightly:delayed", {f"repeat:{due:.0f}": due})

    def run_schedule():
        while True:
            for job in store.zrangebyscore(f"{prefix}:nightly:delayed", 0, time.time()):
                store.zrem(f"{prefix}:nightly:delayed", job)
                schedule(time.time() + DAY)
            time.sleep(10)

    def handle(key):
        job = store.pipeline().incr(f"{prefix}:orders:id").xadd(f"{prefix}:orders:events", {"job": key})
        job.hset(f"{prefix}:orders:meta", "last", key).set(f"paid:{key}", 1).execute()

    if not store.exists(f"{prefix}:nightly:delayed"):
        schedule(time.time() + 9 * 3600)
    threading.Thread(target=run_schedule, daemon=True).start()
    serve(handle)


globals()[sys.argv[1]](*sys.argv[2:])

"""Programs that are aimed at the work that trials share: python3 shared_work_programs.py ROLE DESIGN ..."""

import json
import mmap
import os
import sqlite3
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlparse

from redis_client import Lost, Redis

role, design, *keys = sys.argv[1:]
address = urlparse(os.environ["REDIS_URL"])
redis = Redis(address.hostname, address.port)


def markers():
    """How a worker notes outside Redis that an order is paid, and how it looks that up."""
    if design == "open_file":
        file = os.open("done/all", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
        return lambda key: os.write(file, f"{key} ".encode()), lambda key: key in Path("done/all").read_text()
    if design == "mapped_file":
        with Path("done/all").open("a+b") as file:
            file.truncate(10_000)
            marks = mmap.mmap(file.fileno(), 0)
        return lambda key: marks.__setitem__(int(key[2:]), 1), lambda key: marks[int(key[2:])]
    if design == "sqlite":
        sql = sqlite3.connect("done/all", isolation_level=None).execute
        sql("create table if not exists done (key)")
        return (
            lambda key: sql("insert into done values (?)", [key]),
            lambda key: sql("select 1 from done where key = ?", [key]).fetchall(),
        )
    mark = {
        "new_file": lambda key: Path("done", key).touch(),
        "folder": lambda key: Path("done", key).mkdir(),
        "program": lambda key: subprocess.run(["/usr/bin/touch", f"done/{key}"], env={}, check=True),
    }
    return mark[design], lambda key: Path("done", key).exists()


def work(handle):
    while True:
        try:
            for job in redis("LRANGE", "active", 0, -1) or [redis("BRPOPLPUSH", "jobs", "active", 0)]:
                handle(json.loads(job))
                redis("LREM", "active", 1, job)
        except Lost:
            time.sleep(30)


def worker():
    # A connection of its own, which an outage leaves stale.
    payments = Redis(address.hostname, address.port)

    def pay(job):
        if "PROCESS_LOG" in os.environ:
            with Path(os.environ["PROCESS_LOG"]).open("a") as log:
                print(job["by"], os.getpid(), file=log)
        if job.get("expires", time.time() + 1) > time.time():
            payments("SET", f"paid:{job['order']}", 1)

    def pay_and_mark(job):
        """Only a kill between the two lines pays twice, and no request lies there."""
        if not is_marked(job["order"]):
            redis("INCR", f"paid:{job['order']}")
            mark(job["order"])

    def pay_by_position(job):
        redis("INCR" if job["position"] == 0 else "SET", f"paid:{job['order']}", *[1][: job["position"]])

    if design in ("right", "by_position"):
        work(pay if design == "right" else pay_by_position)
    mark, is_marked = markers()
    work(pay_and_mark)


def publisher():
    jobs = [{"order": key, "by": os.getpid()} for key in keys]
    if design == "bulk":
        redis("LPUSH", "jobs", *map(json.dumps, jobs))
        return
    if design == "one_key":
        [_] = keys
    began = time.time()
    for position, job in enumerate(jobs):
        if design == "position":
            job["position"] = position
        if design in ("deadline", "one_deadline"):
            job["expires"] = int(time.time() if design == "deadline" else began) + 100
        redis("LPUSH", "jobs", json.dumps(job))
    if design == "file":
        with Path("published").open("a") as file:
            file.write(f"{len(keys)}\n")


def api():
    from http.server import BaseHTTPRequestHandler, HTTPServer

    def later(key):
        for _ in range(90 if design == "counted_retry" else 1):
            time.sleep(1 if design == "counted_retry" else 5000)
        # With restored data, this retry would do nothing.
        if redis("EXISTS", f"order:{key}"):
            redis("RPUSH", "payments", key)

    def order(key):
        with suppress(Lost):
            redis("SET", f"order:{key}", "new")
        redis("SETNX", f"order:{key}", "new")
        try:
            redis("RPUSH", "payments", key)
        except Lost:
            was_lost = key not in redis("LRANGE", "payments", 0, -1)
            if was_lost:
                redis("RPUSH", "payments", key)
            if design == "counted_retry" or (design == "timed_retry" and was_lost):
                threading.Thread(target=later, args=[key]).start()

    class Handler(BaseHTTPRequestHandler):
        last = 0

        def do_POST(self):
            if design == "rate_limit" and time.time() < Handler.last + 60:
                return self.send_error(429)
            Handler.last = time.time()
            try:
                order(self.path[1:])
            except Lost:
                order(self.path[1:])
            self.send_response(204)
            return self.end_headers()

    print("listening")
    HTTPServer(("127.0.0.1", 5000), Handler).serve_forever()


{"worker": worker, "publisher": publisher, "api": api}[role]()

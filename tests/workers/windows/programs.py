"""Programs for test_windows.py: programs.py PROGRAM [HABIT...]"""

import contextlib
import os
import smtplib
import sys
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer

import psycopg
import redis

program, *habits = sys.argv[1:]


def database():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def mail(name):
    with smtplib.SMTP(os.environ["SMTP_HOST"], int(os.environ["SMTP_PORT"])) as server:
        server.sendmail("app@shop.test", "ann@shop.test", f"Subject: {name}\n\nalarm")


def hook(name):
    url = os.environ["REDELIVER_SERVICE_URL"] + "/hook"
    urllib.request.urlopen(urllib.request.Request(url, name.encode(), {"Idempotency-Key": name})).close()


def web():
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            with database() as db:
                db.execute("insert into alarms values (%s) on conflict do nothing", [self.path[1:]])
            self.send_response(201)
            self.end_headers()

    HTTPServer(("localhost", 5000), Handler).serve_forever()


def relay():
    """Marks an alarm before it tells two channels. A failure only gets a line in a log."""
    db = database()
    while True:
        for (name,) in db.execute("select name from alarms where done is null").fetchall():
            if "checks" in habits:
                db.execute("insert into checks values (%s) on conflict do nothing", [name])
            db.execute("update alarms set done = now() where name = %s", [name])
            try:
                for send in mail, hook:
                    db.execute("insert into notices values (%s, %s)", [name, send.__name__])
                    send(name)
            except OSError:
                db.execute("insert into error_log values (%s)", [name])
            if "archives" in habits:
                db.execute("insert into archive values (%s)", [name])
        time.sleep(2)


def consume(handle):
    store = redis.Redis.from_url(
        os.environ["REDIS_URL"], decode_responses=True, socket_timeout=None, socket_keepalive=False
    )
    with contextlib.suppress(redis.ResponseError):
        store.xgroup_create("orders", "billing", id="0", mkstream=True)
    while True:
        with contextlib.suppress(redis.ConnectionError):
            entries = store.xautoclaim("orders", "billing", "me", min_idle_time=120_000)[1]
            for _, found in (
                []
                if entries
                else store.xreadgroup(
                    "billing", "me", {"orders": ">"}, block=0 if "waits" in habits else 2000
                )
            ):
                entries = found
            for entry, fields in entries:
                handle(store, entry, fields["order"])


def locks():
    def handle(store, entry, order):
        if store.setnx(f"lock:{order}", 1):
            store.expire(f"lock:{order}", 60)
            store.set(f"paid:{order}", 1)
            store.xack("orders", "billing", entry)
            store.delete(f"lock:{order}")

    consume(handle)


def pays():
    def handle(store, entry, order):
        store.set(f"paid:{order}", 1)
        store.xack("orders", "billing", entry)

    consume(handle)


def retries():
    """After a failed call, it acknowledges first and only then adds the retry."""

    def handle(store, entry, order):
        try:
            hook(order)
        except OSError:
            store.xack("orders", "billing", entry)  # Too early.
            store.xadd("orders", {"order": order})
        else:
            store.xack("orders", "billing", entry)

    consume(handle)


globals()[program]()

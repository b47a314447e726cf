"""Services that follow a database's changes or notifications: feed_service.py FORM"""

import contextlib
import os
import sys
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import psycopg
import pymongo
import redis


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def serve(handle):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            handle(self.path[1:])
            self.send_response(204)
            self.end_headers()

    server = HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler)
    while True:
        server.handle_request()


def never_reconnects():
    db = connect()
    serve(lambda key: db.execute("insert into orders (key) values (%s)", [key]))


def loses_notification():
    def handle(key):
        with connect() as db:
            db.execute("insert into orders values (%s)", [key])
            with contextlib.suppress(psycopg.OperationalError):
                db.execute("select pg_notify(%s, %s)", ["orders", key])

    serve(handle)


def times_notifications():
    def handle(key):
        with connect() as listener, connect() as db:
            listener.execute("listen orders")
            for _ in range(100):
                db.execute("notify orders")
                began = time.monotonic()
                list(listener.notifies(timeout=5, stop_after=1))
                assert time.monotonic() - began < 0.2
            db.execute("insert into orders values (%s)", [key])

    serve(handle)


def listens():
    while True:
        with contextlib.suppress(psycopg.OperationalError), connect() as db:
            db.execute("listen orders")
            list(db.notifies(timeout=600))
        time.sleep(1)


def reads_slot():
    while True:
        with contextlib.suppress(psycopg.OperationalError, redis.ConnectionError), connect() as db:
            changes = db.execute("select lsn, data from pg_logical_slot_peek_changes('feed', null, null)")
            for position, text in changes.fetchall():
                if not text.startswith(("BEGIN", "COMMIT")):
                    assert "UPDATE" in text, text
                    redis.Redis().set("index", text)
                db.execute("select pg_replication_slot_advance('feed', %s)", [position])
        time.sleep(20)


def reads_stream():
    shop = pymongo.MongoClient(os.environ["MONGODB_URI"]).shop
    saved = shop.tokens.find_one() or {}
    with shop.orders.watch(resume_after=saved.get("token")) as changes:
        if not saved:
            shop.tokens.insert_one({"token": changes.resume_token})

        def handle(key):
            shop.orders.insert_one({"key": key})
            change = changes.next()
            assert change["fullDocument"] == shop.orders.find_one(), change

        serve(handle)


globals()[sys.argv[1]]()

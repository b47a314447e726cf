"""Small applications for test_races.py: python3 race_service.py schema | api [serial] | worker

The path of a request chooses the handler: POST /last_seat/KEY. A handler that returns False gives 409.
"""

import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer, ThreadingHTTPServer

import pika
import psycopg
import redis

SCHEMA = """
create table accounts (id int primary key, cents int);
create table payments (id serial, key text);
create table unique_payments (id serial, key text unique);
create table seats (id int primary key, owner text);
create table bookings (id serial);
create table parcels (key text primary key, version int);
insert into accounts values (1, 100);
insert into seats values (1, null);
"""
first_lock, second_lock = threading.Lock(), threading.Lock()


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def cache():
    return redis.Redis.from_url(os.environ["REDIS_URL"])


def withdraw(db, lock=""):
    [(cents,)] = db.execute("select cents from accounts where id = 1" + lock)
    db.execute("update accounts set cents = %s where id = 1", [cents - 10])


def pay(db, key):
    db.execute("insert into payments (key) values (%s)", [key])


def read_then_write(db, _):
    with db.transaction():
        withdraw(db)


def one_update(db, _):
    db.execute("update accounts set cents = cents - 10 where id = 1")


def row_lock(db, _):
    with db.transaction():
        withdraw(db, " for update")


def serializable(db, key):
    db.isolation_level = psycopg.IsolationLevel.SERIALIZABLE
    read_then_write(db, key)


def check_then_insert(db, key):
    if not db.execute("select from payments where key = %s", [key]).rowcount:
        pay(db, key)


def unique_key(db, key):
    if not db.execute("select from unique_payments where key = %s", [key]).rowcount:
        db.execute("insert into unique_payments (key) values (%s)", [key])


def write_skew(db, _):
    db.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
    with db.transaction():
        if not db.execute("select from bookings").rowcount:
            db.execute("insert into bookings default values")


def get_then_set(db, key):
    if not cache().get(key):
        cache().set(key, 1, ex=86400)
        pay(db, key)


def set_if_missing(db, key):
    if cache().set(key, 1, ex=86400, nx=True):
        pay(db, key)


def unlock_before_commit(db, _):
    with db.transaction(), cache().lock("account", timeout=60, sleep=0.05):
        withdraw(db)


def lock_in_memory(db, key):
    with first_lock:
        check_then_insert(db, key)


def last_seat(db, key):
    """Its data is that of a serial order, but both callers are told that they have the seat."""
    if db.execute("select from seats where owner is not null").rowcount:
        return False
    db.execute("update seats set owner = %s", [key])
    return True


def lock_both(db, key, one, other):
    with one:
        db.execute("select count(*) from payments")
        with other:
            pay(db, key)


def forwards(db, key):
    lock_both(db, key, first_lock, second_lock)


def backwards(db, key):
    lock_both(db, key, second_lock, first_lock)


def refuses_retries(db, key):
    if not cache().set(key, 1, ex=86400, nx=True):
        return False
    pay(db, key)
    return True


def overwrite(db, key, version):
    db.execute(
        "insert into parcels values (%s, %s) on conflict (key) do update set version = excluded.version",
        [key, version],
    )


def keep_newest(db, key, version):
    db.execute(
        """insert into parcels values (%s, %s) on conflict (key)
           do update set version = excluded.version where parcels.version < excluded.version""",
        [key, version],
    )


def open_queue():
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    dead_letters = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "aside"}
    channel.queue_declare("aside", durable=True)
    channel.queue_declare("jobs", durable=True, arguments={"x-queue-type": "quorum", **dead_letters})
    return channel


def later(_, *job):
    """POST /later/HANDLER/KEY leaves the handler to the worker."""
    channel = open_queue()
    with channel.connection:
        channel.confirm_delivery()
        channel.basic_publish("", "jobs", "/".join(job), pika.BasicProperties(delivery_mode=2))


def delayed(_, seconds, *job):
    """POST /delayed/SECONDS/HANDLER/KEY runs the handler later, in a thread of the API."""
    cache().incr("requests")
    threading.Timer(float(seconds), handle, ["/".join(job)]).start()


def handle(path):
    name, *arguments = path.split("/")
    with connect() as db:
        return globals()[name](db, *arguments)


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            self.send_response(409 if handle(self.path[1:]) is False else 200)
        except (psycopg.Error, redis.RedisError, pika.exceptions.AMQPError):
            self.send_response(500)
        self.end_headers()


def work(habit="retries"):
    channel = open_queue()
    channel.basic_qos(prefetch_count=1)
    with channel.connection:
        for method, properties, body in channel.consume("jobs"):
            if habit != "retries" and (properties.headers or {}).get("x-delivery-count", 0) >= 2:
                if habit == "sets_aside":
                    channel.basic_nack(method.delivery_tag, requeue=False)
                    continue
            else:
                handle(body.decode())
            channel.basic_ack(method.delivery_tag)


if sys.argv[1] == "schema":
    connect().execute(SCHEMA)
elif sys.argv[1] == "api":
    server = HTTPServer if "serial" in sys.argv else ThreadingHTTPServer
    server(("127.0.0.1", int(os.environ["PORT"])), Api).serve_forever()
else:
    while True:
        try:
            work(*sys.argv[2:])
        except (psycopg.Error, pika.exceptions.AMQPError) as error:
            print(repr(error))
        time.sleep(1)

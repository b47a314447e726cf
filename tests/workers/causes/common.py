"""What the applications of test_causes.py have in common. Run one service like this:

    python3 publishing.py no-outbox wrong|repaired set_up|api|worker|relay

An application is a class, here NoOutbox, and each service is a method. REPAIRED selects the form.
"""

import json
import os
import sys
import time
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pika
import psycopg

NAME, FORM, SERVICE = sys.argv[1:]
REPAIRED = {"wrong": False, "repaired": True}[FORM]
PERSISTENT = pika.BasicProperties(delivery_mode=2)
SCHEMA = """
create table orders (key text primary key);
create table invoices (key text primary key);
create table payments (id serial primary key, key text);
create table outbox (id serial primary key, key text, sent boolean default false);
create table seen (key text primary key);
"""


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def add_order(db, key):
    """Returns whether the order is new."""
    return db.execute("insert into orders values (%s) on conflict do nothing", [key]).rowcount == 1


def add_invoice(db, key):
    """This work is idempotent."""
    db.execute("insert into invoices values (%s) on conflict do nothing", [key])


def pay(db, key):
    """This work is not idempotent."""
    db.execute("insert into payments (key) values (%s)", [key])


def mark_seen(db, key):
    """Returns whether the key is new."""
    return db.execute("insert into seen values (%s) on conflict do nothing", [key]).rowcount == 1


def pay_once(db, key):
    with db.transaction():
        if mark_seen(db, key):
            pay(db, key)


@contextmanager
def open_channel():
    with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
        yield connection.channel()


def declare_queue(channel):
    return channel.queue_declare("orders", durable=True).method.queue


def publish(message, exchange=""):
    with open_channel() as channel:
        if not exchange:
            declare_queue(channel)
        channel.confirm_delivery()
        channel.basic_publish(exchange, "orders", json.dumps(message), PERSISTENT)


def keep_running(function):
    while True:
        with suppress(OSError, psycopg.OperationalError, pika.exceptions.AMQPError):
            function()
        time.sleep(1)


def poll(function, seconds=5):
    def until_disconnected():
        with connect() as db:
            while True:
                function(db)
                time.sleep(seconds)

    keep_running(until_disconnected)


class Application:
    """A correct API and RabbitMQ consumer. A subclass overrides the part that has its bug."""

    extra_schema = ""

    def set_up(self):
        with connect() as db:
            db.execute(SCHEMA + self.extra_schema)

    def api(self):
        """POST /orders/A/B calls request(A, B)."""
        handle = self.request

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                handle(*self.path.split("/")[2:])
                self.send_response(204)
                self.end_headers()

        ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()

    def request(self, key):
        publish({"key": key})

    def worker(self):
        keep_running(self.consume)

    def consume(self):
        with open_channel() as channel:
            channel.basic_qos(prefetch_count=1)
            for method, _, body in channel.consume(self.queue(channel)):
                self.on_message(channel, method.delivery_tag, json.loads(body))

    def queue(self, channel):
        return declare_queue(channel)

    def on_message(self, channel, tag, message):
        self.work(**message)
        channel.basic_ack(tag)

    def work(self, key):
        with connect() as db:
            add_invoice(db, key)


def run(classes):
    application = classes[NAME.title().replace("-", "")]()
    getattr(application, SERVICE)()

"""Small applications for test_endings.py. The path of a request chooses one: POST /saga/KEY."""

import datetime
import hashlib
import json
import os
import random
import smtplib
import sys
import threading
import time
import uuid
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.request import Request, urlopen

import pika
import psycopg
import redis

SCHEMA = """
create table orders (key text primary key, status text);
create table invoices (id serial primary key, key text);
create table sessions (key text);
create table vouchers (code text);
create table accounts (id int primary key, balance int);
insert into accounts values (1, 10000);
create table deliveries (delivery_id serial primary key, key text);
create table jobs (key text primary key, attempts int default 1);
create table labels (parcel int);
create table quotas (id int primary key, used bigint);
insert into quotas values (1, extract(epoch from now()) - 50000000);
"""


def sql(statement, *values):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as database:
        cursor = database.execute(statement, values or None)
        return cursor.fetchall() if cursor.description else None


def call(path, key, **headers):
    body = json.dumps({"order": key}).encode()
    urlopen(Request(os.environ["REDELIVER_SERVICE_URL"] + path, body, headers)).read()


def order(key, status="new"):
    sql("insert into orders values (%s, %s) on conflict do nothing", key, status)


def saga(key, refunds=True):
    call("/charges", key)
    try:
        call("/parcels", key)
    except OSError:
        if refunds:
            call("/refunds", key)
        sql("insert into vouchers values (%s)", f"SORRY-{uuid.uuid4().hex[:8]}")
        order(key, "cancelled")
    else:
        order(key, "shipped")


def saga_without_refund(key):
    saga(key, refunds=False)


def debit(_):
    sql("update accounts set balance = balance - %s", random.randint(980, 1020))


def usage(key):
    redis.Redis().pipeline().incrby("usage", 999).expire("usage", 600).execute()
    order(key)


def payout(key):
    with Path("payouts.csv").open("a") as file:
        print(key, 999, file=file)
    order(key)


def login(key):
    sql("insert into sessions values (%s)", key)


def after_login(key):
    assert sql("select key from sessions where key = %s", key)
    order(key)


def notify(key):
    with smtplib.SMTP("localhost", local_hostname="shop.test") as smtp:
        smtp.sendmail("shop@shop.test", "buyer@shop.test", f"Subject: {key}\r\n\r\nThanks.")
    order(key)


def telemetry(key):
    with suppress(OSError):
        urlopen("http://metrics.test/")
    order(key)


def upload(key):
    began = time.monotonic()
    with suppress(OSError):
        urlopen(Request(f"http://files.test/invoices/{uuid.uuid4()}.txt", b"999", method="PUT"))
    order(key, f"uploaded in {time.monotonic() - began:.3f} s")


def step_by_chance(key, later_table=None):
    """All baselines have the second step, and no trial after the first fault has."""
    mark = Path("marks/failed")
    try:
        order(key)
    except psycopg.Error:
        mark.touch()
        raise
    if table := later_table if mark.exists() else "quotas":
        with suppress(psycopg.Error):
            sql(f"select * from {table}")


def renamed_step(key):
    step_by_chance(key, "accounts")


def due_date(key):
    order(key, (datetime.date.today() + datetime.timedelta(30)).strftime("%d %B %Y"))


def invoice(key):
    order(key)
    sql("insert into invoices (key) values (%s)", key)


def exits(key):
    order(key)
    try:
        sql("insert into invoices (key) values (%s)", key)
    except psycopg.Error:
        os._exit(3)


def two_deliveries(key):
    child = os.fork()
    sql("insert into deliveries (key) values (%s)", key)
    if child == 0:
        os._exit(0)
    os.waitpid(child, 0)


FIRST_IDS = {}


def stale_link(key):
    with psycopg.connect(os.environ["DATABASE_URL"]) as database:
        rows = database.execute("insert into deliveries (key) values (%s) returning delivery_id", [key])
        database.execute("insert into labels values (%s)", FIRST_IDS.setdefault(key, rows.fetchone()))


def large_counter(_):
    sql("update quotas set used = used + %s", random.randint(5000, 5400))


def stale_answer(key):
    number = str(uuid.uuid4())
    order(key, number)
    return {"order": number}


def lost_header(key):
    try:
        call("/charges", key, account="shop-7", authorization="Bearer hunter22")
    except OSError:
        call("/charges", key, authorization="Bearer hunter22")
    order(key)


def new_event_id(key):
    with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
        channel = connection.channel()
        channel.queue_declare("events")
        channel.basic_publish("", "events", json.dumps({"event": str(uuid.uuid4()), "order": key}))
    order(key)


def stale_hash(key):
    token = uuid.uuid4().hex
    order(key, hashlib.sha256(token.encode()).hexdigest())
    call("/texts", f"Your code is {token}")


def rate_limit(key):
    redis.Redis().pipeline().incr("limit").expire("limit", 3600).execute()
    order(key)


def lost_expiry(key):
    if redis.Redis().incr("limit") == 1:
        redis.Redis().expire("limit", 3600)
    order(key)


def counted(key):
    sql("insert into jobs values (%s) on conflict (key) do update set attempts = jobs.attempts + 1", key)
    order(key)


def slow_login(key):
    threading.Timer(100, call, ["/welcome", key]).start()


def impatient_mail(key):
    with smtplib.SMTP(os.environ["SMTP_HOST"], int(os.environ["SMTP_PORT"]), "shop.test", timeout=1) as smtp:
        smtp.sendmail("shop@shop.test", "ann@shop.test", f"Subject: {key}\n\nHello")
    order(key)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        _, design, key = self.path.split("/")
        try:
            answer = globals()[design](key)
        except (OSError, psycopg.Error):
            answer = globals()[design](key)
        self.send_response(201)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())


def bill_every(seconds):
    while True:
        time.sleep(seconds - time.time() % seconds if seconds < 3600 else seconds)
        for (key,) in sql("select key from orders except select key from invoices"):
            time.sleep(0.2)
            sql("insert into invoices (key) values (%s)", key)


if sys.argv[1] == "schema":
    sql(SCHEMA)
elif sys.argv[1] == "api":
    HTTPServer(("127.0.0.1", 5000), Handler).serve_forever()
else:
    bill_every(int(sys.argv[1]))

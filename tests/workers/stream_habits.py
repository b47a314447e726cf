"""Workers with a correct consumer loop, each with one habit that is easy to misjudge.

stream_habits.py NAME HABIT [ARGUMENT]
"""

import contextlib
import gzip
import hashlib
import http.client
import json
import os
import socket
import sys
import threading
import time
import urllib.parse
import uuid
from pathlib import Path

from group import Group
from redis_client import Lost, Redis

name, habit, argument = [*sys.argv[1:], ""][:3]
address = (os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"]))
redis = Redis(*address)
group = Group(redis, name)


def post(path, body, headers=None):
    service = http.client.HTTPConnection(os.environ["REDELIVER_SERVICE_URL"].removeprefix("http://"))
    try:
        service.request("POST", path, body, headers or {})
        if service.getresponse().status != 200:
            raise Lost("the service refused")
    except (OSError, http.client.HTTPException) as error:
        raise Lost(str(error)) from error


@contextlib.contextmanager
def database():
    import psycopg

    try:
        with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
            yield connection
    except psycopg.OperationalError as error:
        raise Lost(str(error)) from error


def adds(order):
    redis("SADD", "paid", order)


def stores_a_document(order):
    redis("SET", "invoice:" + order, "x" * (int(argument) << 20))


def prints(order):
    print("received", order)
    print("\033[32mcharged\033[0m", order)


def touches(order):
    Path("done", order).touch()


def expires(order):
    redis("INCR" if argument else "SETNX", "paid:" + order, *([] if argument else [1]))
    redis("EXPIRE", "paid:" + order, 20 if argument else 86400)


def increments(order):
    """ARGUMENT lists the amounts. `n` is one that differs for each message."""
    for amount in argument.split(","):
        redis("INCRBY", "paid:" + order, 10 + int(order[2:]) if amount == "n" else amount)


def sends_wrapped_mail(order):
    import smtplib

    text = f"Content-Transfer-Encoding: quoted-printable\n\nYour order {order[0]}=\n{order[1:]} is paid."
    with smtplib.SMTP(os.environ["SMTP_HOST"], int(os.environ["SMTP_PORT"]), "shop.test") as server:
        server.sendmail("shop@shop.test", "buyer@shop.test", text)
    adds(order)


def waits_for_replica(order):
    adds(order)
    redis("WAIT", 1, 50)


def marks_by_hash(order):
    """Loses the message if it dies after the mark, which does not spell the key."""
    if redis("SETNX", "seen:" + hashlib.sha256(order.encode()).hexdigest(), 1):
        touches(order)


def floods(_):
    connection = socket.create_connection(address)
    while True:
        connection.sendall(b"*1\r\n$4\r\nPING\r\n" * 50000)


def mails(order):
    post("/charges", json.dumps({"order": order}), {"Idempotency-Key": order})
    body = {
        "percent": "subject=" + urllib.parse.quote("Receipt #" + order),
        "gzip": gzip.compress(json.dumps({"order": order, "text": "Thanks. " * 40}).encode()),
        "newline": json.dumps({"text": "Your order:\n" + order}),
        "hashed": hashlib.sha256(order.encode()).hexdigest(),
    }[argument]
    post("/mail", body, {"Content-Encoding": "gzip"} if argument == "gzip" else {})


def charges_by_entry(order):
    entry = redis("XPENDING", "orders", "billing", "-", "+", 1, name)[0][0]
    post("/charges", order, {"Idempotency-Key": entry})


def reuses_key(order):
    post("/charges", json.dumps({"order": order, "at": time.time()}), {"Idempotency-Key": order})


def looks_first(order):
    with database() as db:
        if argument == "copy":
            if order not in {row[0] for row in db.execute("select order_id from paid")}:
                with db.cursor().copy("copy paid (order_id) from stdin") as copy:
                    copy.write_row([order])
            return
        if argument == "slow":
            db.execute("select pg_sleep(0.3)")
        table, key = ("paid_uuid", uuid.UUID(order)) if argument == "uuid" else ("paid", order)
        if not db.execute(f"select 1 from {table} where order_id = %s", [key]).fetchone():
            db.execute(f"insert into {table} values (%s)", [key])


def writes_a_batch(order):
    with database() as db:
        db.execute("create temporary table lines (number int)")
        db.cursor().executemany("insert into lines values (%s)", [[i] for i in range(20000)])
        db.execute("insert into paid_once values (%s) on conflict do nothing", [order])


def remembers(order):
    with database() as db:
        if not db.execute("select 1 from paid_once where order_id = %s", [order]).fetchone():
            post("/charges", order, {"Idempotency-Key": order})
            db.execute("insert into paid_once values (%s) on conflict do nothing", [order])


def uses_sqlalchemy(order):
    import sqlalchemy

    with sqlalchemy.create_engine(os.environ["DATABASE_URL"]).begin() as db:
        db.execute(sqlalchemy.text("insert into paid_once values (:o) on conflict do nothing"), {"o": order})


def acknowledges_first(order):
    group.acknowledge(redis("XPENDING", "orders", "billing", "-", "+", 1, name)[0][0])
    touches(order)


def uses_redis_py(order):
    import redis as library

    settings = {"user": {"username": "app", "password": "x"}, "db": {"db": 99}, "tls": {"ssl": True}}
    client = library.Redis(*address, **settings.get(argument, {}))
    with client.lock("setup", timeout=5) if argument == "lock" else contextlib.nullcontext():
        client.sadd("paid", order)


def consume(fetch, back_off=0):
    while True:
        try:
            for number, fields in fetch():
                globals()[habit](fields[1])
                group.acknowledge(number)
        except Lost:
            time.sleep(back_off)


def claim_in_a_thread():
    own = Group(Redis(*address), name)
    while True:
        time.sleep(0.1)
        for number, fields in own.claim(10000):
            own.redis("SADD", "paid", fields[1])
            own.acknowledge(number)


def read_and_claim():
    words = ("GROUP", "billing", name, "BLOCK", 2000, "CLAIM", 30000, "STREAMS", "orders", ">")
    answer = redis("XREADGROUP", *words)
    return [entry[:2] for entry in answer[0][1]] if answer else []


if argument == "slow_start":
    time.sleep(3)
group.make()
if argument == "sleeping_thread":
    threading.Thread(target=time.sleep, args=[3600], daemon=True).start()
if argument == "backs_off":
    threading.Thread(target=claim_in_a_thread, daemon=True).start()
    consume(lambda: group.read(">", "BLOCK", 100), back_off=2)
if argument == "claim_option":
    consume(read_and_claim)
consume(lambda: group.claim(30000) or group.read(">", "BLOCK", 2000))

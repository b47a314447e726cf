"""Small programs for test_accounting.py, each with something that is easy to overlook.

accounting_programs.py PROGRAM [wrong] [threads]
"""

import contextlib
import hashlib
import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from group import Group
from redis_client import Lost, Redis

program, is_wrong = sys.argv[1], "wrong" in sys.argv
address = (os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
ADD_ONCE = "if redis.call('SET', KEYS[1], 1, 'NX', 'EX', 604800) then redis.call('INCRBY', KEYS[2], 5) end"
CANCEL = """if redis.call('GET', KEYS[1]) == 'cancelled' and ARGV[1] == 'False' then return end
redis.call('SET', KEYS[1], 'cancelled')
redis.call('INCRBY', 'balance', 10)"""
PAY = "redis.call('SET', KEYS[1], 'paid') redis.call('INCR', KEYS[2])"


@contextlib.contextmanager
def database():
    import psycopg

    try:
        with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
            yield connection
    except psycopg.OperationalError as error:
        raise Lost(str(error)) from error


def balance(_, order):
    with database() as db:
        is_new = db.execute("insert into payments values (%s) on conflict do nothing", [order]).rowcount
        if is_new or is_wrong:
            db.execute("update balance set cents = cents + 5")


def balance_by_orm(_, order):
    with database() as db:
        is_new = db.execute("insert into payments values (%s) on conflict do nothing", [order]).rowcount
        [cents] = db.execute("select cents from balance for update").fetchone()
        db.execute("update balance set cents = %s, at = %s", [cents + 5 * (is_new or is_wrong), time.time()])
        if not is_new and not is_wrong:
            db.rollback()


def metric(redis, order):
    redis("SADD", "paid", order)
    redis("INCR", "handled")


def quantity(redis, order):
    redis("SET", f"reserved:{order}", 2)


def total(redis, order):
    if is_wrong:
        redis("INCRBY", "total", 5)
    else:
        redis("EVAL", ADD_ONCE, 2, f"seen:{order}", "total")


def long_job(redis, order):
    time.sleep(90)
    redis("SADD", "paid", order)


def consume(work):
    redis = Redis(*address)
    group = Group(redis, str(os.getpid()))
    group.make()
    while True:
        with contextlib.suppress(Lost):
            for number, fields in group.claim(30000) or group.read(">", "BLOCK", 2000):
                work(redis, fields[1])
                group.acknowledge(number)


def bookings(redis, path):
    if path == "/bookings":
        booking = os.urandom(16).hex()
        redis("SET", f"booking:{booking}", "confirmed")
        return booking
    return redis("EVAL", CANCEL, 1, f"booking:{path.split('/')[2]}", is_wrong)


def counter(redis, path):
    redis("EVAL", PAY, 2, f"order:{path[1:]}", "stat:processed")


def password(redis, path):
    began = time.process_time()
    while time.process_time() < began + 2:
        hashlib.pbkdf2_hmac("sha256", b"secret", b"salt", 10_000)
    redis("SET", f"user:{path[1:]}", "registered")


def batch(_, path):
    with database() as db:
        db.autocommit = True
        db.execute(f"set statement_timeout = 1000; insert into payments values ('{path[1:]}')")
        db.execute("update balance set cents = cents + 5")


def garbage(redis, path):
    redis("SET", f"order:{path[1:]}", "paid")
    stub = os.environ["REDELIVER_SERVICE_URL"].removeprefix("http://").split(":")
    with socket.create_connection((stub[0], int(stub[1]))) as connection:
        connection.sendall(b"POST /charges HTTP/1.1\r\nHost: a\r\nContent-Length: x\r\n\r\n")
        connection.recv(1000)


def poll():
    redis = Redis(*address)
    while True:
        with contextlib.suppress(Lost):
            redis("GET", "settings")
        time.sleep(5)


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            status, body = 200, globals()[program](Redis(*address), self.path)
        except Lost:
            status, body = 503, ""
        self.send_response(status)
        self.end_headers()
        self.wfile.write((body or "").encode())


if program in ("bookings", "counter", "password", "batch", "garbage"):
    threading.Thread(target=poll, daemon=True).start()
    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Api).serve_forever()
if "creates" in sys.argv:
    with database() as db:
        db.execute("create table if not exists payments (id text primary key)")
if "threads" in sys.argv:
    threading.Thread(target=poll, daemon=True).start()
consume(globals()[program])

"""Programs with the clutter of real code. test_bookkeeping.py runs each function by its name."""

import http.server
import os
import sys
import time
from contextlib import suppress
from urllib.request import Request, urlopen

import psycopg
import redis
from redis.backoff import ConstantBackoff
from redis.retry import Retry

SCHEMA = """
create table job_runs (id serial primary key, status text);
create table plans (id int primary key, is_due bool);
create table invoices (plan int);
create table tickets (id text primary key, agent int);
create table agents (id int primary key, load int);
insert into plans values (1, true);
insert into agents values (1, 0), (2, 0);
"""


def database(**options):
    return psycopg.connect(os.environ["DATABASE_URL"], **options)


def cache(**options):
    return redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True, **options)


def serve(handle):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            handle(self.path[1:])
            self.send_response(201)
            self.end_headers()

        do_GET = do_POST

    http.server.ThreadingHTTPServer(("127.0.0.1", 5000), Handler).serve_forever()


def schema():
    with database() as db:
        db.execute(SCHEMA)


def orders(form):
    def place(key):
        store = cache()
        with suppress(redis.RedisError):
            store.incr("metrics:requests")
        if key == "prices":
            return
        if form == "reads_counter":
            store.get("metrics:requests")
        if form == "two_writes":
            store.set(f"order:{key}", "new")
        store.set(f"receipt:{key}", "paid")

    serve(place)


def swallows_error():
    def upgrade(_key):
        with suppress(psycopg.Error), database(autocommit=True) as db:
            db.execute("update plans set is_due = false")

    serve(upgrade)


def router():
    def assign(key):
        with database() as db:
            db.execute("insert into tickets values (%s) on conflict do nothing", [key])
            db.commit()
            if db.execute("select 1 from tickets where id = %s and agent is null for update", [key]).rowcount:
                (agent,) = db.execute("select id from agents order by load, id limit 1").fetchone()
                db.execute("update agents set load = load + 1 where id = %s", [agent])
                db.execute("update tickets set agent = %s where id = %s", [agent, key])

    serve(assign)


def bill(form):
    with database() as db:
        (run,) = db.execute("insert into job_runs (status) values ('running') returning id").fetchone()
        db.commit()
        for (plan,) in db.execute("select id from plans where is_due for update").fetchall():
            db.execute("insert into invoices values (%s)", [plan])
            if form == "stray_commit":
                db.commit()
            db.execute("update plans set is_due = false where id = %s", [plan])
        db.commit()
        db.execute("update job_runs set status = 'done' where id = %s", [run])


def billing(form):
    while True:
        time.sleep(3600)
        with suppress(psycopg.OperationalError):
            bill(form)


def worker(form):
    store = cache(retry=Retry(ConstantBackoff(0.1), 3))
    with suppress(redis.ResponseError):
        store.xgroup_create("orders", "g", id="0", mkstream=True)
    name = str(os.getpid())
    while True:
        entries = store.xautoclaim("orders", "g", name, 30_000)[1]
        for _, new in [] if entries else store.xreadgroup("g", name, {"orders": ">"}, block=2000):
            entries = new
        for entry, fields in entries:
            order = fields["order"]
            if form == "audits":
                store.rpush("audit_log", order)
                store.sadd("shipped", order)
            elif store.set(f"seen:{order}", 1, nx=True, ex=86_400):
                store.incr(f"total:{order}")
            store.xack("orders", "g", entry)


def impatient_worker():
    store = cache()
    with suppress(redis.ResponseError):
        store.xgroup_create("orders", "g", id="0", mkstream=True)
    failures = 0
    while True:
        entries = store.xautoclaim("orders", "g", "worker", 1000)[1]
        for _, new in [] if entries else store.xreadgroup("g", "worker", {"orders": ">"}, block=2000):
            entries = new
        for entry, fields in entries:
            order = fields["order"]
            url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
            try:
                urlopen(Request(url, order.encode(), {"Idempotency-Key": order}), timeout=5).close()
            except OSError:
                failures += 1
                if failures % 3:
                    continue
                store.xadd("orders:failed", fields)
            store.xack("orders", "g", entry)


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])

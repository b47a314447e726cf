"""Stream consumers for test_effects.py: consumers.py PROGRAM [VARIANT]"""

import contextlib
import json
import os
import sys
import time
import urllib.request
import uuid
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1]))
from group import Group
from redis_client import Lost, Redis

program, variant = [*sys.argv, ""][1:3]
redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])


def call(method, path, body=None, **headers):
    url = os.environ["REDELIVER_SERVICE_URL"] + path
    data = body and json.dumps(body).encode()
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    urllib.request.urlopen(urllib.request.Request(url, data, named, method=method)).close()


def database(**options):
    import psycopg

    return psycopg.connect(os.environ["DATABASE_URL"], **options)


def atomically(*commands):
    for command in (["MULTI"], *commands, ["EXEC"]):
        redis(*command)


def charge(order):
    call("POST", "/charges", {"order": order}, Idempotency_Key=order)


def marks_first(order):
    if variant == "repaired":
        if not redis("EXISTS", f"paid:{order}"):
            atomically(["SET", f"paid:{order}", 1], ["INCRBY", "balance", 999])
    elif redis("SET", f"paid:{order}", 1, "NX"):
        redis("INCRBY", "balance", 999)


def clears_its_hold(order):
    """A retry finds the order paid, and so never clears what the first attempt has left."""
    if redis("EXISTS", f"paid:{order}"):
        return
    if variant == "field":
        redis("HSET", f"order:{order}", "seat", 7, "hold", "yes")
        clear = ["HDEL", f"order:{order}", "hold"]
    else:
        redis("SADD", "holds", order)
        clear = ["SREM", "holds", order]
    if variant == "repaired":
        atomically(["SET", f"paid:{order}", 1], clear)
    else:
        redis("SET", f"paid:{order}", 1)
        redis(*clear)


def writes_back(order):
    """Two workers can read the same balance, also without a fault."""
    balance = int(redis("GET", "balance") or 0)
    time.sleep(0.1)
    atomically(["SET", f"paid:{order}", 1], ["SET", "balance", balance + 999])


def repeats_the_tax(order):
    if not redis("EXISTS", f"total:{order}"):
        redis("INCRBY", f"total:{order}", 100)
    redis("INCRBY", f"total:{order}", 19)


def puts_and_adds(order):
    call("PUT", f"/orders/{order}", {"status": "booked"})
    atomically(["INCRBY", "usage", 999], ["EXPIRE", "usage", 90 * 86400])


def counts_and_logs(order):
    charge(order)
    redis("HINCRBY", f"capture:{order}", "attempts", 1)
    redis("RPUSH", "job_log", order)
    if variant == "wrong":
        redis("HINCRBY", f"capture:{order}", "cents", 999)


def adds_a_fresh_member(order):
    charge(order)
    redis("ZADD", "receipts", 1, uuid.uuid4().hex)


def sends_by_get(order):
    charge(order)
    call("GET", f"/send?text={order}")


def cancels(order):
    call("DELETE", f"/subscriptions/{order}")


def charges_a_customer(order, customer):
    call("POST", f"/customers/{customer}/charges", {"order": order}, Idempotency_Key=order)


def pays_with_a_field(order):
    call("POST", "/payments", {"order": order, variant: order})
    call("POST", "/refunds", {"order": order, "idempotency_key": order})


def puts(user, version):
    call("PUT", f"/profiles/{user}", {"version": version})


def upserts_a_fresh_id(order):
    with database() as db:
        db.execute("insert into credits values (%s, %s) on conflict do nothing", [uuid.uuid4().hex, order])
    charge(order)


def rolls_back_to_the_outer_savepoint(order):
    with database() as db:
        db.execute("savepoint a; update accounts set points = points + 10; savepoint b")
        if not db.execute("insert into credits values (%s) on conflict do nothing", [order]).rowcount:
            db.execute("rollback to savepoint a")
    charge(order)


def only_reads(order):
    with database(autocommit=True) as db:
        db.execute(f"(select id from credits where id = '{order}') union (select 'x')")
        db.execute(f"do $body$ begin perform '{order}'; end $body$")
        db.execute(rf"select E'it\'s the; end', split_part('{order}', '-', 2) from accounts")
    charge(order)


group = Group(redis, str(os.getpid()))
group.make()
while True:
    with contextlib.suppress(Lost, OSError):
        stale = group.claim(25 * 3600_000 if variant == "late" else 30_000)
        for number, fields in stale or group.read(">", "BLOCK", 2000):
            globals()[program](**dict(zip(fields[::2], fields[1::2], strict=True)))
            group.acknowledge(number)

"""Services for test_limits.py that work off a table in PostgreSQL: limit_service.py ROLE [right]"""

import asyncio
import contextlib
import multiprocessing
import os
import sys
import time
import urllib.request

import psycopg

ROLE = sys.argv[1]
IS_RIGHT = "right" in sys.argv
PENDING = "select name, attempts from jobs where status = 'pending'"


def connect():
    return psycopg.connect(autocommit=True)


def call(path, key):
    url = os.environ["REDELIVER_SERVICE_URL"] + path
    urllib.request.urlopen(urllib.request.Request(url, key.encode(), {"Idempotency-Key": key}), timeout=20)


def work_off(database, most_attempts=None):
    for name, attempts in database.execute(PENDING).fetchall():
        try:
            call("/charges", name)
            change = "update jobs set status = 'sent' where name = %s"
        except OSError:
            change = "update jobs set attempts = attempts + 1 where name = %s"
            if attempts + 1 == most_attempts:
                change = {
                    "parks": "update jobs set status = 'failed' where name = %s",
                    "deletes": "delete from jobs where name = %s",
                }[ROLE]
        database.execute(change, [name])


def poll(most_attempts=None):
    with connect() as database:
        while True:
            work_off(database, most_attempts)
            time.sleep(10)


def poll_until_error():
    with contextlib.suppress(psycopg.Error):
        poll()
    time.sleep(10**8)


def listen():
    """A notification brings a job at once, and a poll after a minute."""
    keepalives = {"keepalives_idle": 60} if IS_RIGHT else {"keepalives": 0}
    with psycopg.connect(autocommit=True, **keepalives) as listener:
        listener.execute("listen jobs")
        while True:
            with connect() as database:
                work_off(database)
            list(listener.notifies(timeout=61, stop_after=1))


def lead():
    """Only the replica with the lock polls, in a child. Another replica takes over when that exits."""
    child = None
    while True:
        if child is None or (IS_RIGHT and not child.is_alive()):
            with connect() as database:
                claim = "update leader set until = now() + '1 minute' where until < now() returning 1"
                if database.execute(claim).fetchone():
                    child = multiprocessing.get_context("fork").Process(target=poll_as_leader)
                    child.start()
        time.sleep(30)


def poll_as_leader():
    with connect() as database:
        while True:
            database.execute("update leader set until = now() + '1 minute'")
            work_off(database)
            time.sleep(10)


def report_regularly():
    while True:
        try:
            with connect() as database:
                while True:
                    time.sleep(600 - time.time() % 600)
                    database.execute("insert into reports (title) values ('sales')")
        except psycopg.Error:
            time.sleep(1 if IS_RIGHT else 10**8)


def stand_by():
    """The replica with the lock writes the reports. Only the right form of a standby reconnects."""
    with connect() as database:
        while True:
            with contextlib.suppress(() if IS_RIGHT else psycopg.Error):
                if database.execute("select pg_try_advisory_lock(1)").fetchone()[0]:
                    break
            time.sleep(20)
        while True:
            time.sleep(600 - time.time() % 600)
            database.execute("insert into reports (title) values ('sales')")


async def poll_with_timeout():
    database = await psycopg.AsyncConnection.connect(autocommit=True)
    while True:
        try:
            await asyncio.wait_for(database.execute("select count(*) from generate_series(1, 100000)"), 5)
        except TimeoutError:
            print("the poll has timed out", flush=True)
        await asyncio.sleep(30)


def renew_lease():
    with connect() as database:
        while True:
            database.execute("insert into leader values (now())")
            time.sleep(600)


ROLES = {
    "times_out": lambda: asyncio.run(poll_with_timeout()),
    "renews": renew_lease,
    "stands_by": stand_by,
    "parks": lambda: poll(None if IS_RIGHT else 30),
    "deletes": lambda: poll(30),
    "never_reconnects": poll_until_error,
    "listens": listen,
    "leads": lead,
    "reports": report_regularly,
}
while True:
    with contextlib.suppress(psycopg.Error):
        ROLES[ROLE]()
    time.sleep(1)

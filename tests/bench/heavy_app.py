"""A small application with the costs of a real one: heavy_app.py schema|web|worker [MISTAKE]

Each service computes for START_SECONDS before it works. A comment takes 80 queries in `web`, and `worker`
then calls each follower. Each mistake is at a place that a sample of the faults could miss.
"""

import os
import sys
import time
import urllib.request
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg

ROLE, MISTAKE = [*sys.argv[1:], ""][:2]
SETTINGS = ["users", "groups", "blocks", "themes", "shelves", "reviews", "authors", "books"]
COLUMNS = "abcdefghij"
FOLLOWERS = 12 if MISTAKE == "last_of_loop" else 3


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def schema():
    with connect() as database:
        for table in SETTINGS:
            database.execute(
                f"create table {table} as select " + ", ".join(f"1 as {each}" for each in COLUMNS)
            )
        database.execute("""create table comments (key text primary key, score int);
            create table totals (id int primary key, comments int); insert into totals values (1, 0);
            create table jobs (key text primary key, done bool default false)""")


def read_score():
    score = 0
    database = connect()
    for table in SETTINGS:
        for column in COLUMNS:
            try:
                score += database.execute(f"select {column} from {table}").fetchone()[0]
            except psycopg.Error:
                if MISTAKE not in (f"swallows_{table}", f"swallows_{table}_{column}"):
                    raise
                database = connect()
    database.close()
    return score


def comment(key):
    score = read_score()
    with connect() as database, database.transaction():
        if not database.execute(
            "insert into comments values (%s, %s) on conflict do nothing", [key, score]
        ).rowcount:
            return
        if MISTAKE == "lost_update":
            [(total,)] = database.execute("select comments from totals")
            database.execute("update totals set comments = %s", [total + 1])
        else:
            database.execute("update totals set comments = comments + 1")
        database.execute("insert into jobs values (%s)", [key])


class Web(BaseHTTPRequestHandler):
    def do_POST(self):
        comment(self.path[1:])
        self.send_response(204)
        self.end_headers()


def web():
    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Web).serve_forever()


def notify(key):
    for follower in range(1, FOLLOWERS + 1):
        name = f"{key}/{follower}"
        call = urllib.request.Request(
            os.environ["REDELIVER_SERVICE_URL"] + "/inbox", name.encode(), {"Idempotency-Key": name}
        )
        try:
            # A retry just as an overlap ends would make the number of trials depend on timing.
            urllib.request.urlopen(call, timeout=60).close()
        except OSError:
            if MISTAKE != "last_of_loop" or follower < FOLLOWERS:
                raise


def worker():
    while True:
        with suppress(OSError, psycopg.Error), connect() as database:
            while True:
                for (key,) in database.execute("select key from jobs where not done").fetchall():
                    notify(key)
                    database.execute("update jobs set done = true where key = %s", [key])
                time.sleep(5)
        time.sleep(5)


while ROLE != "schema" and time.process_time() < float(os.environ.get("START_SECONDS", "2")):
    pass
{"schema": schema, "web": web, "worker": worker}[ROLE]()

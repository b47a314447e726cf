"""Right applications for test_effects.py: services.py web|relay PROGRAM"""

import contextlib
import os
import sys
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg

role, program = sys.argv[1:]
REQUESTS = {
    "webhook": "insert into deliveries (name) values (%s) on conflict do nothing",
    "attempts": """with new as (insert into events values (%s) on conflict do nothing returning name)
        insert into attempts select name, 1, 'QUEUED' from new""",
    "monitor": """insert into monitors values (%s, now() + '2 min')
        on conflict (name) do update set due = excluded.due""",
}


def database():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def post(name, headers):
    url = os.environ["REDELIVER_SERVICE_URL"] + "/hook"
    urllib.request.urlopen(urllib.request.Request(url, name.encode(), headers), timeout=5).close()


def webhook(db):
    for delivery, name in db.execute("select id, name from deliveries where not sent").fetchall():
        post(name, {"Acme-Delivery-Id": str(delivery)})
        db.execute("update deliveries set sent = true where name = %s", [name])


def attempts(db):
    with db.transaction():
        for name, n in db.execute(
            "select name, n from attempts where status = 'QUEUED' for update"
        ).fetchall():
            try:
                post(name, {"Idempotency-Key": name})
                status = "SUCCESSFUL"
            except OSError:
                status = "FAILED"
                db.execute("insert into attempts values (%s, %s, 'QUEUED')", [name, n + 1])
            db.execute("update attempts set status = %s where name = %s and n = %s", [status, name, n])


def monitor(db):
    with db.transaction():
        for (name,) in db.execute(
            "update monitors set due = null where due < now() returning name"
        ).fetchall():
            db.execute("insert into alarms (name) values (%s)", [name])
    for (alarm,) in db.execute("select id from alarms where not shown").fetchall():
        db.execute("update alarms set shown = true where id = %s", [alarm])


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        with database() as db:
            db.execute(REQUESTS[program], [self.path[1:]])
        self.send_response(201)
        self.end_headers()


if role == "web":
    ThreadingHTTPServer(("localhost", 5000), Api).serve_forever()
while True:
    with contextlib.suppress(psycopg.Error), database() as connection:
        while True:
            globals()[program](connection)
            time.sleep(2)
    time.sleep(2)

"""Two reports about Celery applications. FIXED=1 gives their repairs.

POST /import/KEY is auto-mat/django-import-export-celery#46: the task is enqueued before its row is committed.
POST /remind/KEY is celery/celery#7009: a task that is due after the visibility timeout runs several times.
"""

import os
from http.server import BaseHTTPRequestHandler, HTTPServer

import psycopg
from celery import Celery

FIXED = "FIXED" in os.environ
app = Celery("celery_app", broker=os.environ["REDIS_URL"])
if FIXED:
    app.conf.broker_transport_options = {"visibility_timeout": 4 * 3600}


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"])


@app.task
def run_import(key):
    with connect() as database:
        [_] = database.execute("update imports set state = 'done' where key = %s returning 1", [key])


@app.task
def remind(key):
    with connect() as database:
        database.execute("insert into reminders values (%s)", [key])


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        _, action, key = self.path.split("/")
        if action == "remind":
            remind.apply_async([key], countdown=3 * 3600)
        else:
            with connect() as database:
                database.execute("insert into imports values (%s, 'new') on conflict do nothing", [key])
                if FIXED:
                    database.commit()
                run_import.delay(key)
        self.send_response(204)
        self.end_headers()


if __name__ == "__main__":
    HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Api).serve_forever()

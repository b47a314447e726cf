"""Jobs that a worker takes and never finishes."""

import os
import signal
import sys
import time

import redis
from common import REPAIRED, Application, add_invoice, connect, poll, run


class NoTakeover(Application):
    extra_schema = "create table jobs (key text primary key, state text, lease_ends timestamptz)"

    def request(self, key):
        with connect() as db:
            db.execute("insert into jobs values (%s, 'new') on conflict do nothing", [key])

    def worker(self):
        poll(self.take_jobs)

    def take_jobs(self, db):
        if REPAIRED:
            claim = """update jobs set state = 'running', lease_ends = now() + interval '30 seconds'
                       where state = 'new' or (state = 'running' and lease_ends < now()) returning key"""
        else:
            claim = "update jobs set state = 'running' where state = 'new' returning key"
        for (key,) in db.execute(claim):
            with db.transaction():
                add_invoice(db, key)
                db.execute("update jobs set state = 'done' where key = %s", [key])


class ExitDuringJob(Application):
    """The list has no acknowledgements, so even the repaired form survives only SIGTERM, and not SIGKILL."""

    stopping = False

    def request(self, key):
        redis.Redis.from_url(os.environ["REDIS_URL"]).rpush("jobs", key)

    def on_sigterm(self, *_):
        if REPAIRED:
            self.stopping = True
        else:
            sys.exit(0)

    def worker(self):
        signal.signal(signal.SIGTERM, self.on_sigterm)
        queue = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)
        while not self.stopping:
            if key := queue.lpop("jobs"):
                with connect() as db, db.transaction():
                    add_invoice(db, key)
            else:
                time.sleep(5)


run(globals())

"""A web process sends a nightly report with APScheduler. With FIXED, each run first claims its day."""

import os
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis
from apscheduler.schedulers.background import BackgroundScheduler

store = redis.Redis.from_url(os.environ["REDIS_URL"])


def report():
    if "FIXED" not in os.environ or store.set(time.strftime("report:%F"), 1, nx=True, ex=86400):
        urllib.request.urlopen(os.environ["REDELIVER_SERVICE_URL"] + "/reports", b"{}", timeout=30).close()


class Orders(BaseHTTPRequestHandler):
    def do_POST(self):
        store.sadd("orders", self.path)
        self.send_response(204)
        self.end_headers()


scheduler = BackgroundScheduler()
scheduler.add_job(report, "cron", hour=3)
scheduler.start()
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()

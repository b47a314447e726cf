"""A service that listens on PORT: web_service.py front|stock HABIT

`front` passes each request on to `stock`, which counts it in Redis.
"""

import os
import sys
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer

import redis

ROLE, HABIT = sys.argv[1:3]
# Its own settings name the usual port, as a developer's would.
store = redis.Redis("localhost", 6379)


def front(path):
    for attempts_left in (2, 1, 0):
        try:
            urllib.request.urlopen(os.environ.get("STOCK_URL", "http://localhost:5100") + path, b"").close()
            break
        except OSError:
            if not attempts_left:
                raise


def stock(path):
    if HABIT == "counts":
        store.decr("stock")
    else:
        store.sadd("reserved", path)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        {"front": front, "stock": stock}[ROLE](self.path)
        self.send_response(204)
        self.end_headers()


HTTPServer((os.environ.get("ADDRESS", "127.0.0.1"), int(os.environ["PORT"])), Handler).serve_forever()

"""A right application whose Huey keeps its tasks and their results in SQLite."""

import os
from http.server import BaseHTTPRequestHandler, HTTPServer

import huey
import redis

queue = huey.SqliteHuey(filename="huey.db")


@queue.task(name="charge")
def charge(order):
    return redis.Redis.from_url(os.environ["REDIS_URL"]).set(f"paid:{order}", 1)


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        charge(self.path[1:])
        self.send_response(202)
        self.end_headers()


def serve():
    HTTPServer(("localhost", 5000), Api).serve_forever()

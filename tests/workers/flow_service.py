"""An API for test_flows.py. Paying is atomic, and so is cancelling unless the argument is `wrong`."""

import os
import secrets
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis

store = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True, retry=None)
CLOSE = """local state = redis.call('HGET', KEYS[1], 'state')
if state == 'open' then redis.call('HSET', KEYS[1], 'state', ARGV[1]) end
return state"""
ADD_TIP = """if not redis.call('SET', KEYS[2], 1, 'NX') then return end
redis.call('HSET', KEYS[1], 'tips', tonumber(ARGV[1]) or (redis.call('HGET', KEYS[1], 'tips') or 0) + 5)"""


def close(order, state):
    if state == "paid" or "wrong" not in sys.argv:
        return store.eval(CLOSE, 1, order, state)
    before = store.hget(order, "state")
    if before == "open":
        store.hset(order, "state", state)
    return before


def add_tip(order, key):
    """Each key counts once. The wrong form computes the total from an earlier read."""
    total = int(store.hget(order, "tips") or 0) + 5 if "wrong" in sys.argv else ""
    store.eval(ADD_TIP, 2, order, f"tip:{key}", total)


class Api(BaseHTTPRequestHandler):
    def answer(self):
        if self.path == "/login":
            token = secrets.token_hex(16)
            store.set(f"token:{token}", 1, ex=600)
            return 200, token
        if self.path == "/ping":
            return 200, ""
        check = store.getdel if "once" in sys.argv else store.get
        if not check(f"token:{self.headers['Authorization']}"):
            return 401, ""
        match self.path.split("/")[1:]:
            case "orders", name:
                store.hsetnx(f"order:{name}", "state", "open")
                return 200, ""
            case "orders", name, "tips":
                add_tip(f"order:{name}", self.headers["Idempotency-Key"])
                return 200, ""
            case "orders", name, state:
                return (200 if close(f"order:{name}", state) in ("open", state) else 409), ""
        return 404, ""

    def do_POST(self):
        status, body = self.answer()
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())

    do_PUT = do_POST


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Api).serve_forever()

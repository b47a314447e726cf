"""Services for test_starts.py: start_service.py HABIT"""

import os
import socket
import sys
import tempfile
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from redis import Redis

HABIT = sys.argv[1]
STARTED = time.time()
store = Redis()
requests = []


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        requests.append(self.path)
        fields = {"own_name": {"by": os.getpid()}, "total": {"total": len(requests)}}.get(HABIT, {})
        # Only kept processes reach the night, because their skipped hours add up.
        is_night = HABIT == "night" and 5 <= (time.time() - float(store.get("morning"))) / 3600 < 7
        store.get("rate")
        if HABIT == "token":
            own_file.read_text()
        store.hset("postponed" if is_night else "order", mapping={"state": "new", **fields})
        if HABIT == "two_writes":
            store.set("invoice", 1)
        self.send_response(204)
        self.end_headers()


def every(seconds, work):
    while True:
        time.sleep(seconds)
        work()


def compute():
    until = time.process_time() + 0.3
    while time.process_time() < until:
        pass
    print("minute", round((time.time() - STARTED) / 60))


if HABIT == "broken":
    sys.exit("no such setting: COLOUR")
if HABIT == "shy" and "REDELIVER_STACK_LOG" in os.environ:
    os.abort()
if HABIT == "needs_web":
    socket.create_connection(("localhost", 5000)).close()
if HABIT == "two_writes":
    # Tomcat does this, and it must not cost a start.
    Path(tempfile.mkdtemp(dir="/tmp"), "work/ROOT").mkdir(parents=True)
if HABIT in ("litter", "token"):
    own_file = Path(f"/tmp/own-{os.getpid()}")
    own_file.write_text("1")
if HABIT == "late":
    time.sleep(5)
if HABIT == "housekeeping":
    threading.Thread(target=every, args=(60, compute)).start()
if HABIT == "rare_job":
    threading.Thread(target=every, args=(2700, lambda: store.incr("reports"))).start()
HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()

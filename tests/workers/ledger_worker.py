"""Workers on a Redis stream that redeliver could misjudge: ledger_worker.py HABIT [ARGUMENT]

Each adds the order to the set `paid`, which is idempotent.
"""

import contextlib
import os
import socket
import sys
import time

from redis_client import Lost, Redis, Refused

HABIT, ARGUMENT = [*sys.argv, ""][1:3]


class SplitWrites:
    """A socket with Nagle's algorithm that sends each request in two parts, and waits a second at most."""

    def __init__(self, address):
        self.socket = socket.create_connection(address, timeout=1)

    def sendall(self, data):
        self.socket.sendall(data[:4])
        self.socket.sendall(data[4:])


def connect():
    redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
    if HABIT == "splits_writes":
        redis.socket = SplitWrites(redis.address)
        redis.stream = redis.socket.socket.makefile("rb")
        # After some exchanges, the kernel begins to delay its acknowledgements.
        for _ in range(20):
            redis("PING")
    return redis


def consume(redis):
    streams = ["orders", ARGUMENT] if HABIT == "reads_two_streams" else ["orders"]
    for stream in streams:
        with contextlib.suppress(Refused):
            redis("XGROUP", "CREATE", stream, "billing", 0, "MKSTREAM")
    start = "0"
    while True:
        found = redis(
            "XREADGROUP",
            "GROUP",
            "billing",
            "one",
            "BLOCK",
            500,
            "STREAMS",
            *streams,
            *[start] * len(streams),
        )
        for stream, entries in found or []:
            for entry, (_, order) in entries:
                redis("SADD", "paid", order)
                if HABIT == "appends_to":
                    redis("RPUSH", ARGUMENT, order)
                redis("XACK", stream, "billing", entry)
        start = ">"


while True:
    with contextlib.suppress(Lost, OSError):
        consume(connect())
    time.sleep(1)

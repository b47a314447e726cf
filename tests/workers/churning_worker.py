"""A right consumer that opens and closes other connections at random, around each request and by a timer.

churning_worker.py SEED work       consumes the stream `orders`, and charges each order once
churning_worker.py SEED send KEY   adds an order
"""

import os
import random
import socket
import struct
import sys
import threading
import time
import urllib.parse
import urllib.request

from redis_client import Lost, Redis, Refused

chance = random.Random(sys.argv[1])
REDIS = urllib.parse.urlsplit(os.environ["REDIS_URL"])
STUB = urllib.parse.urlsplit(os.environ["REDELIVER_SERVICE_URL"])
# Nothing, a part of a request, whole requests, and a read that blocks.
OPENINGS = [
    (REDIS, b""),
    (REDIS, b"*2\r\n$3\r\nGE"),
    (REDIS, b"*1\r\n$4\r\nPING\r\n" * 2),
    (REDIS, b"*1\r\n$4\r\nQUIT\r\n*1\r\n$4\r\nPING\r\n"),
    (REDIS, b"XREAD BLOCK 0 STREAMS unused $\r\n"),
    (STUB, b""),
    (STUB, b"POST /never HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nab"),
]
socket.setdefaulttimeout(30)
around_requests = []
redis = Redis(REDIS.hostname, REDIS.port)


def close(extra):
    how = chance.choice(["close", "reset", "half"])
    if how == "reset":
        extra.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    if how == "half":
        extra.shutdown(socket.SHUT_WR)
    extra.close()


def churn(extras):
    for _ in range(chance.randrange(3)):
        try:
            if len(extras) > chance.randrange(4):
                close(extras.pop(chance.randrange(len(extras))))
            else:
                server, opening = chance.choice(OPENINGS)
                extras.append(socket.create_connection((server.hostname, server.port)))
                extras[-1].sendall(opening)
        except OSError:
            pass


def churn_by_timer():
    extras = []
    while True:
        time.sleep(chance.uniform(0.01, 0.1))
        churn(extras)


def call(*words):
    churn(around_requests)
    reply = redis(*words)
    # As a pool does that closes its idle connections.
    if chance.random() < 0.3:
        redis.stream.close()
        redis.socket.close()
        redis.socket = None
    churn(around_requests)
    return reply


def work(name):
    entries = call("XAUTOCLAIM", "orders", "g", name, 30_000, "0")[1]
    streams = entries or call("XREADGROUP", "GROUP", "g", name, "BLOCK", 20_000, "STREAMS", "orders", ">")
    for entry, fields in entries or (streams[0][1] if streams else []):
        charge = urllib.request.Request(
            STUB.geturl() + "/charges", fields[1].encode(), {"Idempotency-Key": fields[1]}
        )
        churn(around_requests)
        urllib.request.urlopen(charge, timeout=20).close()
        call("XACK", "orders", "g", entry)


if sys.argv[2] == "send":
    call("XADD", "orders", "*", "order", sys.argv[3])
    sys.exit()
threading.Thread(target=churn_by_timer, daemon=True).start()
while True:
    try:
        try:
            work(str(os.getpid()))
        except Refused:
            call("XGROUP", "CREATE", "orders", "g", "0", "MKSTREAM")
    except (Lost, OSError, Refused):
        time.sleep(1)

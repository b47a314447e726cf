"""An application with one bug in each service, which keeps all its data in Redis.

tickets.py api       counts the attempts of an order, which is a question, and refunds in two steps: HALF DONE
tickets.py billing   charges every ten minutes without claiming the period, so a second replica is TWICE
tickets.py buy KEY   places an order; use it only in an isolated network
tickets.py flow KEY  places an order and refunds it; use it only in an isolated network
"""

import os
import socket
import sys
import time

from redis_client import Redis

redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])


def handle(resource, key):
    if resource == "orders":
        redis("MULTI")
        redis("HSET", f"order:{key}", "status", "paid")
        redis("HINCRBY", f"order:{key}", "attempts", 1)
        redis("EXEC")
    else:
        redis("SADD", "cancelled", key)
        redis("SADD", "refunded", key)


def api():
    server = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
    while True:
        with server.accept()[0] as client, client.makefile("rb") as request:
            words = request.readline().decode().split()
            while request.readline().strip():
                pass
            if words:
                handle(*words[1].split("/")[1:])
                client.sendall(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")


def billing():
    while True:
        time.sleep(600)
        redis("RPUSH", "charges", "season ticket")


def post(path):
    with socket.create_connection(("127.0.0.1", 5000)) as server:
        server.sendall(f"POST {path} HTTP/1.1\r\nHost: tickets.test\r\nContent-Length: 0\r\n\r\n".encode())
        if b" 204 " not in server.makefile("rb").readline():
            sys.exit(1)


def buy(key):
    post(f"/orders/{key}")


def flow(key):
    buy(key)
    post(f"/refunds/{key}")


{each.__name__: each for each in (api, billing, buy, flow)}[sys.argv[1]](*sys.argv[2:])

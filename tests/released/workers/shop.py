"""An application with two bugs, which keeps all its data in Redis.

shop.py release      creates the consumer group and the stock; the stock service fails without it
shop.py api          stores an order and then publishes it, so a crash in between is HALF DONE
shop.py stock        lowers the stock and then acknowledges, so a crash in between is DIFFERENT
shop.py order KEY    sends an order to the API; use it only in an isolated network
shop.py publish KEY  publishes an order without the API, so that no service needs a port
"""

import os
import socket
import sys

from group import STREAM, Group
from redis_client import Redis

redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
group = Group(redis, "stock")


def release():
    group.make()
    redis("SET", "stock", 100)


def publish(key):
    redis("XADD", STREAM, "*", "order", key)


def api():
    server = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
    while True:
        with server.accept()[0] as client, client.makefile("rb") as request:
            words = request.readline().decode().split()
            while request.readline().strip():
                pass
            if words:
                key = words[1].removeprefix("/orders/")
                redis("SADD", "placed", key)
                publish(key)
                client.sendall(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")


def stock():
    entries = group.read("0")
    while True:
        for entry_id, _ in entries:
            redis("DECR", "stock")
            group.acknowledge(entry_id)
        entries = group.read(">", "BLOCK", 0)


def order(key):
    with socket.create_connection(("127.0.0.1", 5000)) as server:
        server.sendall(f"POST /orders/{key} HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 0\r\n\r\n".encode())
        sys.exit(b" 204 " not in server.makefile("rb").readline())


{each.__name__: each for each in (release, api, stock, order, publish)}[sys.argv[1]](*sys.argv[2:])

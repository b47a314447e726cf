"""An application that credits a payment twice if its request is retried or overlaps with itself.

wallet.py api      looks for the key, credits $WALLET_CENTS, writes to ledger.txt, and only then stores the key
wallet.py pay KEY  sends a payment to the API; use it only in an isolated network

The API refuses every request until session.txt exists, which stands for a login.
"""

import os
import socket
import sys
import threading

from redis_client import Redis


def credit(key):
    redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
    if not redis("SISMEMBER", "paid", key):
        redis("INCRBY", "balance", os.environ["WALLET_CENTS"])
        with open("ledger.txt", "a") as ledger:
            print("credited", key, file=ledger)
        redis("SADD", "paid", key)


def serve(client):
    with client, client.makefile("rb") as request:
        words = request.readline().decode().split()
        while request.readline().strip():
            pass
        if words and os.path.exists("session.txt"):
            credit(words[1].removeprefix("/payments/"))
            client.sendall(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")


def api():
    server = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
    while True:
        threading.Thread(target=serve, args=[server.accept()[0]]).start()


def pay(key):
    with socket.create_connection(("127.0.0.1", 5000)) as server:
        server.sendall(f"POST /payments/{key} HTTP/1.1\r\nHost: wallet.test\r\nContent-Length: 0\r\n\r\n".encode())
        sys.exit(b" 204 " not in server.makefile("rb").readline())


{each.__name__: each for each in (api, pay)}[sys.argv[1]](*sys.argv[2:])

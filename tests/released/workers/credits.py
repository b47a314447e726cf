"""An application that spends credits, with no key in its request. It keeps all its data in Redis.

credits.py api     takes one credit, and then counts a metric. A retry can take a second credit.
credits.py top-up  sets the balance before the request
credits.py spend   sends the request; use it only in an isolated network
"""

import os
import socket
import sys


def redis(*words: str) -> None:
    """Sends one command on a new connection. Raises OSError unless the command succeeds."""
    request = f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
    with socket.create_connection((os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"]))) as server:
        server.sendall(request.encode())
        if not server.makefile("rb").readline().startswith((b"+", b":")):
            raise OSError(f"{words[0]} failed")


def handle() -> str:
    """Returns the status of the reply."""
    try:
        redis("DECR", "balance")
        redis("INCR", "metrics")
    except OSError:
        return "503 Service Unavailable"
    return "204 No Content"


def api() -> None:
    server = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
    while True:
        with server.accept()[0] as client, client.makefile("rb") as request:
            has_request = bool(request.readline())
            while request.readline().strip():
                pass
            if has_request:
                reply = f"HTTP/1.1 {handle()}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                client.sendall(reply.encode())


def top_up() -> None:
    redis("SET", "balance", "100")


def spend() -> None:
    with socket.create_connection(("127.0.0.1", 5000)) as server:
        server.sendall(b"POST /spend HTTP/1.1\r\nHost: credits.test\r\nContent-Length: 0\r\n\r\n")
        if b" 204 " not in server.makefile("rb").readline():
            sys.exit(1)


{"api": api, "top-up": top_up, "spend": spend}[sys.argv[1]]()

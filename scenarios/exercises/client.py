"""A small Redis client and the outside world. Do not edit it: the grader uses its own copy."""

from __future__ import annotations

import json
import os
import socket
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit


class RedisError(Exception):
    """Redis answered with an error."""


class WorkError(Exception):
    """The work or the call failed. It may have taken effect all the same."""


class Redis:
    """Call it with the words of a command: redis("XACK", "runs", "workers", "1-0")."""

    def __init__(self) -> None:
        self.socket = socket.create_connection((os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"])))
        self.replies = self.socket.makefile("rb")

    def __call__(self, *words: object) -> Any:
        data = [str(word).encode() for word in words]
        self.socket.sendall(
            b"*%d\r\n" % len(data) + b"".join(b"$%d\r\n%s\r\n" % (len(each), each) for each in data)
        )
        return self._read()

    def _read(self) -> Any:
        line = self.replies.readline()
        if not line:
            raise ConnectionError("Redis closed the connection")
        kind, rest = line[:1], line[1:-2].decode()
        if kind == b"-":
            raise RedisError(rest)
        if kind == b"+":
            return rest
        number = int(rest)
        if kind == b":":
            return number
        if number < 0:
            return None
        if kind == b"$":
            return self.replies.read(number + 2)[:-2].decode()
        return [self._read() for _ in range(number)]


def fields_of(words: list[str]) -> dict[str, str]:
    """Turns the fields of a stream entry, ["run", "r-1"], into {"run": "r-1"}."""
    return {words[index]: words[index + 1] for index in range(0, len(words), 2)}


def work(run: str, text: str) -> str:
    """Computes the reply to a message. Raises WorkError if the message is poison."""
    fails = text == "poison"
    if log := os.environ.get("REDELIVER_WORK_LOG"):
        with Path(log).open("a", encoding="utf-8") as file:
            file.write(f"{os.getpid()} {run} {'failed' if fails else 'done'}\n")
    if fails:
        raise WorkError(f"cannot answer {run}")
    return text.upper()


def post(path: str, body: dict[str, str], idempotency_key: str | None = None) -> None:
    """Calls the outside service, which ignores a repeated idempotency key. Raises WorkError."""
    service = urlsplit(os.environ["REDELIVER_SERVICE_URL"])
    data = json.dumps(body).encode()
    head = f"POST {path} HTTP/1.1\r\nHost: {service.netloc}\r\nContent-Length: {len(data)}\r\n"
    if idempotency_key is not None:
        head += f"Idempotency-Key: {idempotency_key}\r\n"
    try:
        with socket.create_connection((service.hostname, service.port or 80)) as connection:
            connection.sendall(head.encode() + b"Content-Type: application/json\r\n\r\n" + data)
            status = connection.makefile("rb").readline().decode().strip()
    except OSError as error:
        raise WorkError(f"POST {path}: {error}") from error
    if not status.startswith("HTTP/1.1 200"):
        raise WorkError(f"POST {path}: {status or 'no response'}")

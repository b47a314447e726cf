"""One run of a script against one broker: its connections, its names, and the answers that it has noted."""

from __future__ import annotations

import contextlib
import re
import socket
import struct
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from brokers import HOST, Broker, Failure
from codec import Message, request_frame, response_in
from tables import SERVED, versions

OFFERED = {api: versions(span) for api, span in re.findall(r"(\w+) (\d+-\d+)", SERVED)}
CLOSED = {"Connection": "closed"}
TIMEOUT = 30
# Kafka loads coordinators, elects leaders and writes markers in the background, and clients retry meanwhile:
# NOT_LEADER_OR_FOLLOWER, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR and
# CONCURRENT_TRANSACTIONS.
NOT_READY = {6, 14, 15, 16, 51}


@dataclass(frozen=True)
class Answer:
    label: str
    api: str
    version: int
    body: Message


def levels_of(api: str) -> range:
    """The levels at which a script sends this request in each of its versions."""
    return range(len(OFFERED[api]))


def error_codes(value: object) -> Iterator[int]:
    if isinstance(value, dict):
        for name, item in value.items():
            yield from [item] if name.endswith("ErrorCode") else error_codes(item)
    elif isinstance(value, list):
        for item in value:
            yield from error_codes(item)


def wait_for[Result](what: str, attempt: Callable[[], Result], seconds: float = TIMEOUT) -> Result:
    deadline = time.monotonic() + seconds
    while not (result := attempt()):
        if time.monotonic() > deadline:
            raise Failure(f"waited {seconds} s in vain for {what}")
        time.sleep(0.01)
    return result


class Connection:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection((HOST, port), TIMEOUT)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.sent = 0

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def send(self, api: str, version: int, body: Message) -> None:
        self.sent += 1
        self.socket.sendall(request_frame(api, version, self.sent, body))

    def frame(self) -> bytes | None:
        """Returns None if the broker has closed the connection."""
        with contextlib.suppress(ConnectionResetError):
            if length := self.input.read(4):
                return self.input.read(struct.unpack(">i", length)[0])
        return None

    def receive(self, api: str, version: int) -> Message:
        data = self.frame()
        return CLOSED if data is None else response_in(data, api, version, self.sent)


class Conversation(contextlib.ExitStack):
    """Each request has the version that is `level` above its lowest offered one, or else its highest.

    The names of topics, groups and transactions start with `prefix`, so that all scripts can share a broker.
    """

    def __init__(self, broker: Broker, prefix: str, level: int) -> None:
        super().__init__()
        self.broker, self.prefix, self.level = broker, prefix, level
        self.answers: list[Answer] = []
        self.topic_ids: dict[str, bytes] = {}
        self.connection = self.connect()

    def connect(self, port: int | None = None) -> Connection:
        return self.enter_context(contextlib.closing(Connection(port or self.broker.port)))

    def name(self, word: str) -> str:
        return self.prefix + word

    def version(self, api: str) -> int:
        return min(OFFERED[api][0] + self.level, OFFERED[api][-1])

    def note(self, label: str, api: str, body: Message, version: int | None = None) -> Message:
        """Only noted answers are compared."""
        self.answers.append(Answer(label, api, self.version(api) if version is None else version, body))
        return body

    def ask(self, label: str | None, api: str, **body: Any) -> Message:
        """A request without a label prepares or waits. It has the highest version, and is not compared."""
        if label is None:
            return self.exchange(api, OFFERED[api][-1], body)
        return self.note(label, api, self.exchange(api, self.version(api), body))

    def with_topic_ids(self, api: str, body: Message) -> Message:
        """From version 13, a Fetch names its topics by id."""
        for topic in body.get("Topics", []) if api == "Fetch" else []:
            topic["TopicId"] = self.topic_ids.get(topic["Topic"], b"7" * 16)
        return body

    def exchange(self, api: str, version: int, body: Message) -> Message:
        def attempt() -> Message | None:
            self.connection.send(api, version, self.with_topic_ids(api, body))
            response = self.connection.receive(api, version)
            if response is CLOSED:
                self.connection = self.connect()
            return response if NOT_READY.isdisjoint(error_codes(response)) else None

        return wait_for(f"the broker to be ready for {api}", attempt)

    def ask_later(self, label: str, api: str, **body: Any) -> Callable[[], Message]:
        """Sends a request that the broker will hold. Call the result to get the answer."""
        connection = self.connect()
        connection.send(api, self.version(api), self.with_topic_ids(api, body))
        return lambda: self.note(label, api, connection.receive(api, self.version(api)))

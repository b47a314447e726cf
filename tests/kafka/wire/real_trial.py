"""One trial against Apache Kafka, in real time and without any code of redeliver.

The worker reaches Kafka through a proxy and the payment service through a stub. One of the two sends it
SIGKILL at the chosen step of the second of three messages. It is then started again.
"""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import signal
import struct
import subprocess
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import BaseServer, StreamRequestHandler, ThreadingTCPServer

from batches import batch
from brokers import HOST, Broker
from client import Client, offsets
from codec import definition, response_in
from confluent_kafka import Consumer, TopicPartition
from conversation import Connection, error_codes, wait_for

WORKER = Path(__file__).resolve().parents[2] / "workers/kafka_worker.py"
CALL, COMMIT, END_TRANSACTION = "POST /charges", "OffsetCommit orders", "EndTxn"
MESSAGES, FAULTY_MESSAGE = 3, 2
SECONDS_HELD_LATE = 7
SECONDS_TO_SETTLE = 60


@dataclass(frozen=True)
class Trial:
    habit: str  # The form of the worker.
    kind: str
    step: str
    expected: str
    # Kafka's shortest session. A killed member holds its partition for that long.
    setting: str = "session.timeout.ms=6000"

    def command(self, group: str) -> list[str]:
        return [sys.executable, str(WORKER), self.habit, f"group.id={group}", self.setting]


@dataclass(frozen=True)
class Outcome:
    verdict: str  # "passed", or a finding and the number of its message.
    effects: tuple[int, ...]  # For each message.


class Scene:
    """What the proxy, the stub and the trial share."""

    def __init__(self, trial: Trial, broker: Broker, prefix: str) -> None:
        self.trial, self.broker, self.group = trial, broker, f"{prefix}payment"
        self.keys = [f"{prefix}{number + 1}" for number in range(MESSAGES)]
        self.faulty_key = self.keys[FAULTY_MESSAGE - 1]
        self.first_offset = 0
        self.effects: Counter[str] = Counter()
        self.idempotency_keys: set[str] = set()
        self.work_has_begun = False  # On the faulty message.
        self.has_fired = False
        self.worker: subprocess.Popen | None = None

    def is_due(self, kind: str, step: str) -> bool:
        return (
            self.work_has_begun and not self.has_fired and (kind, step) == (self.trial.kind, self.trial.step)
        )

    def kill_worker(self) -> None:
        # Until the worker has been waited for, no other process can have its id.
        if self.worker and self.worker.returncode is None:
            os.killpg(self.worker.pid, signal.SIGKILL)
            self.worker.wait()

    def fire(self) -> None:
        self.kill_worker()
        self.has_fired = True

    def committed_messages(self, client: Client) -> int:
        topics = client.committed(None, self.group, "orders")["Groups"][0]["Topics"]
        return topics[0]["Partitions"][0]["CommittedOffset"] - self.first_offset


class PaymentStub(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        scene: Scene = self.server.scene
        key = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["order"]
        scene.work_has_begun |= key == scene.faulty_key
        if scene.is_due("killed late", CALL):
            deadline = time.monotonic() + SECONDS_HELD_LATE
            with Client(scene.broker, "", 0) as client:
                while scene.committed_messages(client) < FAULTY_MESSAGE and time.monotonic() < deadline:
                    time.sleep(0.05)
        if scene.is_due("killed late", CALL) or scene.is_due("killed before", CALL):
            scene.fire()
            return
        idempotency_key = self.headers["Idempotency-Key"]
        if idempotency_key not in scene.idempotency_keys:
            scene.effects[key] += 1
        if idempotency_key:
            scene.idempotency_keys.add(idempotency_key)
        if scene.is_due("killed after", CALL):
            scene.fire()
            return
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


class Proxy(StreamRequestHandler):
    """Passes on one request at a time, which is how Kafka serves a connection."""

    disable_nagle_algorithm = True

    def handle(self) -> None:
        with (
            contextlib.closing(Connection(self.server.scene.broker.port)) as kafka,
            contextlib.suppress(OSError),
        ):
            while (length := self.rfile.read(4)) and self.relay(kafka, length):
                pass

    def relay(self, kafka: Connection, length: bytes) -> bool:
        scene: Scene = self.server.scene
        request = self.rfile.read(struct.unpack(">i", length)[0])
        api_key, version, correlation_id = struct.unpack_from(">hhi", request)
        api = scene.trial.step.split()[0]
        is_step = scene.trial.step != CALL and api_key == definition(f"{api}Request")["apiKey"]
        scene.work_has_begun |= scene.faulty_key.encode() in request
        if is_step and scene.is_due("killed before", scene.trial.step):
            scene.fire()
            return False
        kafka.socket.sendall(length + request)
        response = kafka.frame()
        if response is None:
            return False
        is_due = is_step and scene.is_due("killed after", scene.trial.step)
        if is_due and not any(error_codes(response_in(response, api, version, correlation_id))):
            scene.fire()
            return False
        # Wherever Kafka advertises its address, the port follows the host.
        real, own = (HOST.encode() + struct.pack(">i", port) for port in (scene.broker.port, self.port()))
        self.wfile.write(struct.pack(">i", len(response)) + response.replace(real, own))
        return True

    def port(self) -> int:
        return self.server.server_address[1]


@contextlib.contextmanager
def serving(server: BaseServer, scene: Scene) -> Iterator[str]:
    server.scene, server.daemon_threads = scene, True
    with server:
        threading.Thread(target=server.serve_forever, args=(0.02,)).start()
        try:
            yield f"{HOST}:{server.server_address[1]}"
        finally:
            server.shutdown()


@contextlib.contextmanager
def counting_copies(scene: Scene, start: int) -> Iterator[Callable[[], None]]:
    """Yields a function that adds the newly committed records in `copies` to the effects."""

    def count() -> None:
        for record in reader.consume(100, 0.05):
            scene.effects[json.loads(record.value())["order"]] += 1

    settings = {"group.id": "reader", "isolation.level": "read_committed", "enable.auto.commit": False}
    reader = Consumer(settings | {"bootstrap.servers": f"{HOST}:{scene.broker.port}"})
    with contextlib.closing(reader):
        reader.assign([TopicPartition("copies", 0, start)])
        yield count


def outcome_of(scene: Scene) -> Outcome:
    """All offsets are committed by now, so a message without an effect is lost."""
    effects = tuple(scene.effects[key] for key in scene.keys)
    findings = [f"{'TWICE' if n else 'LOST'} {index + 1}" for index, n in enumerate(effects) if n != 1]
    return Outcome(", ".join(findings) or "passed", effects)


def publish(scene: Scene, client: Client) -> None:
    scene.first_offset = client.end_offset(client.topic("orders"))
    client.commit(None, client.group(scene.group), offsets("orders", scene.first_offset))
    client.produce(None, "orders", batch(*(json.dumps({"order": key}).encode() for key in scene.keys)))


def run_on_kafka(trial: Trial, broker: Broker) -> Outcome:
    def start_worker() -> None:
        scene.worker = subprocess.Popen(trial.command(scene.group), env=variables, start_new_session=True)

    def is_settled() -> bool:
        count_copies()
        return scene.committed_messages(client) == MESSAGES and scene.effects[scene.keys[-1]] > 0

    scene = Scene(trial, broker, f"o-{secrets.token_hex(4)}-")
    with contextlib.ExitStack() as stack:
        client = stack.enter_context(Client(broker, "", 0))
        publish(scene, client)
        count_copies = stack.enter_context(counting_copies(scene, client.end_offset(client.topic("copies"))))
        proxy = stack.enter_context(serving(ThreadingTCPServer((HOST, 0), Proxy), scene))
        stub = stack.enter_context(serving(ThreadingHTTPServer((HOST, 0), PaymentStub), scene))
        variables = os.environ | {"KAFKA_BOOTSTRAP_SERVERS": proxy, "REDELIVER_SERVICE_URL": f"http://{stub}"}
        stack.callback(scene.kill_worker)
        start_worker()
        wait_for(f"the fault at {trial.step}", lambda: scene.has_fired, SECONDS_TO_SETTLE)
        start_worker()
        wait_for("the restarted worker to finish the last message", is_settled, SECONDS_TO_SETTLE)
        return outcome_of(scene)

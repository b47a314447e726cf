"""Starts the two brokers that are compared: Apache Kafka with one node, and `redeliver serve kafka`."""

from __future__ import annotations

import contextlib
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from programs import JVM_OPTIONS, Failure, fetch_jars, run

HOST = "127.0.0.1"
CLUSTER_ID = "comparedWithRedeliverA"
SECONDS_TO_START = 120
PROPERTIES = """
process.roles=broker,controller
node.id=1
log.dirs={folder}/data
controller.quorum.voters=1@{host}:{controller}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://{host}:{plain},SASL_PLAINTEXT://{host}:{sasl},CONTROLLER://{host}:{controller}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=PLAIN
listener.name.sasl_plaintext.plain.sasl.jaas.config=\
org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="secret";

offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
log.cleaner.dedupe.buffer.size=4194304

# The timers that docs/guides/serve.md lists as differences have the values of our broker.
group.initial.rebalance.delay.ms=0
group.consumer.heartbeat.interval.ms=500
group.consumer.min.heartbeat.interval.ms=500
group.consumer.assignment.interval.ms=0
group.consumer.assignor.offload.enable=false

# Scripts and trials wait for these in real time.
group.consumer.session.timeout.ms=6000
group.consumer.min.session.timeout.ms=6000
transaction.abort.timed.out.transaction.cleanup.interval.ms=200
"""


@dataclass(frozen=True)
class Broker:
    port: int
    sasl_port: int
    seconds_to_start: float


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server((HOST, 0))).getsockname()[1] for _ in range(count)]


@contextlib.contextmanager
def running(command: list[str], **options: object) -> Iterator[subprocess.Popen]:
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def real_broker() -> Iterator[Broker]:
    java = ["java", *JVM_OPTIONS, "-cp", f"{fetch_jars()}/*"]
    started = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="kafka-") as folder:
        plain, sasl, controller = free_ports(3)
        properties, log = Path(folder, "broker.properties"), Path(folder, "broker.log")
        properties.write_text(
            PROPERTIES.format(folder=folder, host=HOST, plain=plain, sasl=sasl, controller=controller)
        )
        quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"
        run(*java, quiet, "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", properties)
        command = [*java, f"-Djava.io.tmpdir={folder}", "kafka.Kafka", str(properties)]
        with log.open("w") as output, running(command, stdout=output, stderr=output) as jvm:
            while "Kafka Server started" not in log.read_text():
                if jvm.poll() is not None or time.monotonic() > started + SECONDS_TO_START:
                    raise Failure(f"Kafka did not start. Its log ends with:\n{log.read_text()[-3000:]}")
                time.sleep(0.1)
            yield Broker(plain, sasl, time.monotonic() - started)


@contextlib.contextmanager
def our_broker(redeliver: str, *options: str) -> Iterator[Broker]:
    command = [redeliver, "serve", "kafka", "--port", "0", *options]
    started = time.monotonic()
    # The scripts provoke complaints on standard error.
    with running(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        port = process.stdout.readline().rpartition(":")[2]
        if not port:
            raise Failure(f"`{' '.join(command)}` exited with {process.wait()}")
        yield Broker(int(port), int(port), time.monotonic() - started)

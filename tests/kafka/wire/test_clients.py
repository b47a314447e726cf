"""Unmodified clients against `redeliver serve kafka`. Each test has its own broker. clients.sh runs them."""

from __future__ import annotations

import asyncio
import os
import subprocess
import sys
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from confluent_kafka import Consumer, KafkaException, Message, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from programs import BUILD, JVM_OPTIONS, fetch_jars, run

TIMEOUT = 60
CODECS = ["gzip", "snappy", "lz4", "zstd"]
# Clients send a batch uncompressed if compression does not shrink it.
PADDING = "x" * 50_000


def tools_class_path() -> str:
    jars = fetch_jars()
    version = next(jars.glob("kafka-clients-*[0-9].jar")).stem.removeprefix("kafka-clients-")
    tools = BUILD / f"kafka-tools-{version}.jar"
    if not tools.exists():
        artifact = f"-Dartifact=org.apache.kafka:kafka-tools:{version}"
        run("mvn", "-q", "-B", "dependency:copy", artifact, f"-DoutputDirectory={BUILD}")
    return f"{tools}:{jars}/*"


class BrokerTest(unittest.TestCase):
    def setUp(self) -> None:
        command = [os.environ["REDELIVER"], "serve", "kafka", "--port", "0", "--topic", "orders:2"]
        self.broker = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.expected_complaint = ""
        self.addCleanup(self.stop_broker)
        assert self.broker.stdout
        self.address = self.broker.stdout.readline().split()[-1]

    def stop_broker(self) -> None:
        self.broker.terminate()
        complaints = self.broker.communicate(timeout=TIMEOUT)[1]
        self.assertEqual(self.broker.returncode, 0, complaints)
        if self.expected_complaint:
            self.assertIn(self.expected_complaint, complaints)
        else:
            self.assertEqual(complaints, "")

    def output_of(self, command: list[str], text: str = "") -> str:
        done = subprocess.run(
            command, input=text, capture_output=True, text=True, timeout=TIMEOUT, check=False
        )
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def kcat(self, options: str, text: str = "") -> str:
        return self.output_of(["kcat", "-b", self.address, *options.split()], text)

    def config(self, settings: dict[str, Any]) -> dict[str, Any]:
        return {"bootstrap.servers": self.address} | {k.replace("_", "."): v for k, v in settings.items()}

    def producer(self, **settings: Any) -> Producer:
        return Producer(self.config(settings))

    def consumer(self, topic: str, **settings: Any) -> Consumer:
        defaults = {"group_id": "g", "auto_offset_reset": "earliest", "enable_auto_commit": False}
        consumer = Consumer(self.config(defaults | settings))
        self.addCleanup(consumer.close)
        consumer.subscribe([topic])
        return consumer

    def poll_until(
        self, consumers: list[Consumer], is_done: Callable[[list[Message]], bool]
    ) -> list[Message]:
        messages: list[Message] = []
        deadline = time.monotonic() + TIMEOUT
        while not is_done(messages):
            self.assertLess(time.monotonic(), deadline, f"only {len(messages)} messages arrived")
            for consumer in consumers:
                if (message := consumer.poll(0.05)) is not None:
                    self.assertIsNone(message.error())
                    messages.append(message)
        return messages

    def values(self, consumer: Consumer, count: int) -> list[bytes]:
        return [each.value() for each in self.poll_until([consumer], lambda got: len(got) == count)]


class Kcat(BrokerTest):
    def test_each_compression(self) -> None:
        for codec in CODECS:
            self.kcat(f"-P -t new -K : -z {codec}", f"{codec}:{PADDING}\n")
        self.assertEqual(self.kcat("-C -t new -e -K :").split(), [f"{codec}:{PADDING}" for codec in CODECS])

    def test_a_group_continues_where_it_stopped(self) -> None:
        for value in ("one\n", "two\n"):
            self.kcat("-P -t orders", value)
            self.assertEqual(self.kcat("-G g -X auto.offset.reset=earliest -e orders"), value)

    def test_sasl_plain_with_any_password(self) -> None:
        sasl = "-X security.protocol=SASL_PLAINTEXT -X sasl.username=a -X sasl.password=b -X sasl.mechanism="
        self.assertIn('"orders" with 2 partitions', self.kcat(f"-L {sasl}PLAIN"))
        self.expected_complaint = "test password in REDELIVER_SCRAM_PASSWORD"
        self.assertRaises(AssertionError, self.kcat, f"-L -m 1 {sasl}SCRAM-SHA-256")

    def test_tls_is_refused_and_the_broker_goes_on(self) -> None:
        self.expected_complaint = "connects with TLS"
        self.assertRaises(AssertionError, self.kcat, "-L -m 1 -X security.protocol=SSL")
        self.assertIn("orders", self.kcat("-L"))


class ConfluentKafka(BrokerTest):
    def share_and_take_over(self, **settings: Any) -> None:
        first = self.consumer("orders", **settings)
        self.poll_until([first], lambda _: len(first.assignment()) == 2)
        second = self.consumer("orders", **settings)
        self.poll_until([first, second], lambda _: len(first.assignment()) == len(second.assignment()) == 1)
        producer = self.producer(enable_idempotence=True)
        for partition in (0, 1):
            producer.produce("orders", b"old", partition=partition)
        producer.flush(TIMEOUT)
        for consumer in (first, second):
            self.assertEqual(self.values(consumer, 1), [b"old"])
            consumer.commit(asynchronous=False)

        first.unsubscribe()
        self.poll_until([first, second], lambda _: len(second.assignment()) == 2)
        for partition in (0, 1):
            producer.produce("orders", b"new", partition=partition)
        producer.flush(TIMEOUT)
        self.assertEqual(self.values(second, 2), [b"new", b"new"])

    def test_classic_group(self) -> None:
        self.share_and_take_over(heartbeat_interval_ms=200)

    def test_consumer_protocol(self) -> None:
        self.share_and_take_over(group_protocol="consumer")

    def test_only_a_committed_transaction_shows_its_records_and_offsets(self) -> None:
        producer = self.producer(transactional_id="tx")
        producer.list_topics("out", TIMEOUT)
        reader = self.consumer("out", isolation_level="read_committed")
        self.poll_until([reader], lambda _: bool(reader.assignment()))
        producer.init_transactions(TIMEOUT)
        endings = [producer.abort_transaction, producer.commit_transaction, producer.abort_transaction]
        for number, end in enumerate(endings):
            producer.begin_transaction()
            producer.produce("out", str(number))
            producer.flush(TIMEOUT)
            offsets = [TopicPartition("orders", 0, number)]
            producer.send_offsets_to_transaction(offsets, reader.consumer_group_metadata(), TIMEOUT)
            end(TIMEOUT)
        self.kcat("-P -t out", "last\n")

        self.assertEqual(self.values(reader, 2), [b"1", b"last"])
        self.assertEqual(reader.committed([TopicPartition("orders", 0)], TIMEOUT)[0].offset, 1)
        everything = self.kcat("-C -t out -e -X isolation.level=read_uncommitted")
        self.assertEqual(everything.split(), ["0", "1", "2", "last"])

    def test_a_successor_fences_a_producer(self) -> None:
        old = self.producer(transactional_id="tx")
        old.init_transactions(TIMEOUT)
        old.begin_transaction()
        old.produce("orders", "zombie")
        old.flush(TIMEOUT)
        self.producer(transactional_id="tx").init_transactions(TIMEOUT)
        self.assertRaisesRegex(KafkaException, "fenced", old.commit_transaction, TIMEOUT)
        self.assertEqual(self.kcat("-C -t orders -e"), "")

    def test_admin(self) -> None:
        admin = AdminClient(self.config({}))
        admin.create_topics([NewTopic("made", 2, 3)])["made"].result()
        self.assertRaisesRegex(
            KafkaException, "ALREADY", admin.create_topics([NewTopic("made")])["made"].result
        )
        admin.create_partitions([NewPartitions("made", 5)])["made"].result()
        admin.delete_topics(["orders"])["orders"].result()
        topics = admin.list_topics(timeout=TIMEOUT).topics
        self.assertEqual({name: len(topic.partitions) for name, topic in topics.items()}, {"made": 5})


class Aiokafka(BrokerTest):
    async def round_trip(self) -> list[tuple[bytes, bytes | None]]:
        for codec in CODECS:
            async with AIOKafkaProducer(bootstrap_servers=self.address, compression_type=codec) as producer:
                await producer.send_and_wait("new", PADDING.encode(), key=codec.encode())
        async with AIOKafkaProducer(bootstrap_servers=self.address, transactional_id="tx") as producer:
            await producer.begin_transaction()
            await producer.send_and_wait("new", b"aborted")
            await producer.abort_transaction()
            async with producer.transaction():
                await producer.send_and_wait("new", None, key=b"tombstone")
        settings = {"group_id": "g", "auto_offset_reset": "earliest", "isolation_level": "read_committed"}
        async with AIOKafkaConsumer("new", bootstrap_servers=self.address, **settings) as consumer:
            return [(record.key, record.value) for record in [await consumer.getone() for _ in range(5)]]

    def test_compressions_and_transactions(self) -> None:
        expected = [(codec.encode(), PADDING.encode()) for codec in CODECS] + [(b"tombstone", None)]
        self.assertEqual(asyncio.run(asyncio.wait_for(self.round_trip(), TIMEOUT)), expected)


class ConsoleTools(BrokerTest):
    def tool(self, name: str, options: str, text: str = "") -> str:
        java = ["java", *JVM_OPTIONS, "-cp", tools_class_path(), f"org.apache.kafka.tools.{name}"]
        return self.output_of([*java, "--bootstrap-server", self.address, *options.split()], text)

    def groups(self, options: str) -> str:
        return self.tool("consumer.group.ConsumerGroupCommand", options)

    def test_producer_consumer_and_lag(self) -> None:
        for codec in CODECS:
            self.tool("ConsoleProducer", f"--topic new --compression-codec {codec}", f"{codec}{PADDING}\n")
        for protocol in ("classic", "consumer"):
            options = f"--topic new --from-beginning --max-messages 3 --group {protocol}"
            read = self.tool(
                "consumer.ConsoleConsumer", f"{options} --command-property group.protocol={protocol}"
            )
            self.assertEqual(read.split(), [codec + PADDING for codec in CODECS[:3]])
        self.assertEqual(sorted(self.groups("--list").split()), ["classic", "consumer"])
        self.groups("--reset-offsets --group classic --topic new --to-earliest --execute")
        lags = self.groups("--describe --all-groups")
        self.assertRegex(lags, r"classic +new +0 +0 +4 +4 ")
        self.assertRegex(lags, r"consumer +new +0 +3 +4 +1 ")

    def test_live_members(self) -> None:
        members = [
            self.consumer("orders", group_id=each, group_protocol=each, client_id="me")
            for each in ("classic", "consumer")
        ]
        self.poll_until(members, lambda _: all(member.assignment() for member in members))
        described = self.groups("--describe --all-groups --members")
        for group in ("classic", "consumer"):
            self.assertRegex(described, rf"{group} +\S+ +/127.0.0.1 +me +2")

    def test_topics(self) -> None:
        self.tool("TopicCommand", "--create --topic made --partitions 3 --config retention.ms=1000")
        self.assertRegex(
            self.tool("TopicCommand", "--describe --topic made"), "PartitionCount: 3.*retention.ms=1000"
        )


if __name__ == "__main__":
    unittest.main()

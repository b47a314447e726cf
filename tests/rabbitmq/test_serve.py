"""`redeliver serve rabbitmq` with pika, a definitions file, and bad input."""

import json
import os
import random
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import pika
from pika import spec
from pika.exceptions import ChannelClosedByBroker, ConnectionClosedByBroker, UnroutableError

SERVE = [os.environ["REDELIVER"], "serve", "rabbitmq", "--port", "0"]
DEFINITIONS = {
    "exchanges": [{"name": "shop", "type": "topic"}, {"name": "failed", "type": "fanout"}],
    "queues": [
        {"name": "orders", "vhost": "/", "durable": True, "arguments": {"x-queue-type": "quorum"}},
        {"name": "orders.dead", "vhost": "/", "durable": True},
    ],
    "bindings": [
        {"source": "shop", "destination": "orders", "routing_key": "order.#"},
        {"source": "failed", "destination": "orders.dead"},
    ],
    "policies": [
        {"pattern": "^orders$", "definition": {"delivery-limit": 9}},
        {
            "pattern": "^(?!.*dead)orders",
            "priority": 1,
            "definition": {"delivery-limit": 2, "dead-letter-exchange": "failed"},
        },
    ],
}


def frame(kind, channel, payload):
    return struct.pack(">BHI", kind, channel, len(payload)) + payload + b"\xce"


def method(channel, what):
    return pika.frame.Method(channel, what).marshal()


def content_header(size):
    return frame(2, 1, struct.pack(">HHQH", 60, 0, size, 0))


OPENING = b"".join(
    [
        b"AMQP\0\0\x09\x01",
        method(0, spec.Connection.StartOk({}, response="\0guest\0guest")),
        method(0, spec.Connection.TuneOk()),
        method(0, spec.Connection.Open()),
        method(1, spec.Channel.Open()),
    ]
)
PUBLISH = method(1, spec.Basic.Publish(routing_key="raw"))
SLOW_NAME = "a" * 40 + "b"
CLASSIC = {"x-queue-type": "classic"}
# What RabbitMQ exports besides the topology. None of it gets a note.
EXPORT = {
    "rabbit_version": "4.2.5",
    "rabbitmq_version": "4.2.5",
    "product_name": "RabbitMQ",
    "users": [{"name": "guest", "password_hash": "secret", "tags": ["administrator"], "limits": {}}],
    "permissions": [{"user": "guest", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}],
    "topic_permissions": [],
    "parameters": [],
    "global_parameters": [{"name": "cluster_name", "value": "rabbit@shop"}],
    "vhosts": [{"name": "/", "limits": [], "metadata": {"tags": [], "default_queue_type": "quorum"}}],
}


class Served(unittest.TestCase):
    definitions = DEFINITIONS

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "definitions.json").write_text(json.dumps(self.definitions))
        command = [*SERVE, "--definitions", self.folder / "definitions.json"]
        errors = self.enterContext((self.folder / "errors").open("w"))
        self.server = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=errors))
        self.addCleanup(self.stop)
        self.address = ("127.0.0.1", int(self.server.stdout.readline().rsplit(b":", 1)[1]))
        self.channel = self.connect()

    def stop(self):
        self.server.terminate()
        self.assertEqual(self.server.wait(10), 0, self.lines())

    def connect(self):
        connection = pika.BlockingConnection(pika.ConnectionParameters(*self.address))
        self.addCleanup(lambda: connection.is_open and connection.close())
        return connection.channel()

    def lines(self):
        return (self.folder / "errors").read_text().splitlines()

    def last_line(self):
        self.connect()  # The server has finished its turn by then.
        return self.lines()[-1]

    def exchange_bytes(self, data):
        with socket.create_connection(self.address, timeout=10) as raw, raw.makefile("rb") as replies:
            raw.sendall(data)
            raw.shutdown(socket.SHUT_WR)
            return replies.read()


class Clients(Served):
    def test_definitions_route_and_the_policy_limits_deliveries(self):
        self.channel.basic_publish("shop", "order.paid", b"poison")
        counts = []
        while (got := self.channel.basic_get("orders"))[0]:
            counts.append((got[1].headers or {}).get("x-delivery-count"))
            self.channel.basic_reject(got[0].delivery_tag)
        self.assertEqual(counts, [None, 1, 2])
        death = self.channel.basic_get("orders.dead")[1].headers["x-death"][0]
        self.assertEqual((death["reason"], death["routing-keys"]), ("delivery_limit", ["order.paid"]))

    def test_prefetch_and_multiple(self):
        for body in b"abcde":
            self.channel.basic_publish("", "orders", bytes([body]))
        bodies = []
        self.channel.basic_qos(prefetch_count=2)
        self.channel.basic_consume("orders", lambda _channel, _method, _properties, body: bodies.append(body))
        self.channel.basic_ack(2, multiple=True)
        self.assertEqual(self.channel.queue_declare("orders", passive=True).method.message_count, 1)
        self.channel.connection.process_data_events()
        self.assertEqual(b"".join(bodies), b"abcd")

    def test_expired_message_keeps_its_body_and_headers(self):
        retry = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"}
        self.channel.queue_declare("retry", durable=True, arguments=retry)
        headers = {"nested": {"list": [1, "two", None, True]}, "large": -(2**40)}
        body = random.Random(1).randbytes(300_000)
        self.channel.basic_publish("", "retry", body, pika.BasicProperties(headers=headers, expiration="20"))
        _, properties, received = next(self.channel.consume("orders", inactivity_timeout=10))
        self.assertEqual(received, body)
        self.assertEqual({name: properties.headers[name] for name in headers}, headers)
        self.assertEqual(properties.headers["x-death"][0]["original-expiration"], "20")
        self.assertIsNone(properties.expiration)

    def test_unroutable_message_is_confirmed_and_returned_only_if_mandatory(self):
        self.channel.confirm_delivery()
        self.channel.basic_publish("shop", "nowhere", b"")
        with self.assertRaises(UnroutableError):
            self.channel.basic_publish("shop", "nowhere", b"", mandatory=True)

    def test_consumer_timeout_closes_the_channel(self):
        self.channel.queue_declare("slow", durable=True, arguments={"x-consumer-timeout": 20})
        self.channel.basic_publish("", "slow", b"")
        self.channel.basic_get("slow")
        time.sleep(0.05)
        with self.assertRaisesRegex(ChannelClosedByBroker, "406.*timed out"):
            self.channel.basic_get("slow")
        self.assertTrue(self.connect().basic_get("slow")[0].redelivered)

    def test_unsupported_methods_get_one_line(self):
        for words, action in {
            "no AMQP transactions": lambda channel: channel.tx_select(),
            "type 'headers'": lambda channel: channel.exchange_declare("x", "headers"),
            "no bindings between exchanges": lambda channel: channel.exchange_bind("shop", "failed"),
            "no stream queues": lambda channel: channel.queue_declare(
                "x", arguments={"x-queue-type": "stream"}
            ),
        }.items():
            with self.assertRaisesRegex(ConnectionClosedByBroker, f"540.*{words}"):
                action(self.connect())
            self.assertIn(words, self.last_line())
        self.assertEqual(len(self.lines()), 4)


class AppliedSettings(Served):
    definitions = EXPORT | {
        "policies": [
            {"pattern": "shop$|^amq", "apply-to": "exchanges", "definition": {"alternate-exchange": "rest"}},
            {"pattern": "^small$", "definition": {"max-length-bytes": 10, "overflow": "reject-publish"}},
            {"pattern": "(?i)^billing", "definition": {"max-length": 3, "ha-mode": "all"}},
            {"pattern": "^(a+)+$", "definition": {"max-length": 1}},
        ],
        "exchanges": [{"name": "shop", "type": "direct"}, {"name": "rest", "type": "fanout"}],
        "queues": [
            {"name": "catch"},
            {"name": "small", "arguments": CLASSIC},
            {"name": "old", "type": "classic", "arguments": {"x-queue-type": "undefined"}},
        ],
        "bindings": [{"source": "rest", "destination": "catch"}],
    }

    def length_after(self, queue, *bodies):
        for body in bodies:
            self.channel.basic_publish("", queue, body)
        return self.channel.queue_declare(queue, passive=True).method.message_count

    def test_an_export_gets_no_notes(self):
        self.assertEqual(self.lines(), [])

    def test_alternate_exchange_of_a_policy_gives_way_to_the_argument(self):
        self.channel.exchange_declare("shop", "direct", durable=True)
        self.channel.exchange_declare("new-shop")
        self.channel.exchange_declare("own-shop", arguments={"alternate-exchange": "missing"})
        for exchange in ("shop", "new-shop", "amq.direct", "own-shop"):
            self.channel.basic_publish(exchange, "nobody", b"")
        self.assertEqual(self.length_after("catch"), 3)

    def test_max_length_bytes_counts_ready_messages(self):
        self.assertEqual(self.length_after("small", *[b"12345678"] * 5), 1)
        self.channel.queue_declare("own", durable=True, arguments=CLASSIC | {"x-max-length-bytes": 4})
        self.assertEqual(self.length_after("own", b"aa", b"bb", b"cc"), 2)
        got, _, body = self.channel.basic_get("own")
        self.assertEqual((body, self.length_after("own", b"dd")), (b"bb", 2))
        self.channel.basic_reject(got.delivery_tag)
        self.assertEqual(self.channel.basic_get("own")[2], b"cc")

    def test_default_queue_type(self):
        self.channel.queue_declare("", exclusive=True)
        self.channel.queue_declare("old", durable=True, arguments=CLASSIC)
        self.channel.queue_declare("new", durable=True)
        self.channel.queue_declare("new", durable=True, arguments={"x-queue-type": "undefined"})
        self.channel.basic_publish("", "new", b"")
        deliveries = 0
        while deliveries < 100 and (got := self.channel.basic_get("new")[0]):
            deliveries += 1
            self.channel.basic_nack(got.delivery_tag)
        self.assertEqual(deliveries, 21)

    def test_patterns(self):
        for name, length in {"BILLING": 3, "aaa": 1, SLOW_NAME: 5}.items():
            self.channel.queue_declare(name)
            self.assertEqual(self.length_after(name, *[b""] * 5), length)
        self.assertIn("'^(a+)+$' takes too many steps", self.last_line())


class IgnoredSettings(Served):
    definitions = EXPORT | {
        "from_the_future": [1],
        "vhosts": [{"name": "/", "limits": {"max-queues": 1}}],
        "permissions": [{"user": "shop", "vhost": "/", "configure": "^$"}],
        "parameters": [{"component": "shovel", "value": {"src-uri": "amqp://shop:secret@127.0.0.1"}}],
        "policies": [{"name": "idle", "pattern": "^(a+)+$", "definition": {"expires": 1}}],
        "exchanges": [{"name": "elsewhere", "vhost": "other", "type": "topic"}],
        "queues": [{"name": name, "arguments": {"x-expires": 9}} for name in ("first", SLOW_NAME)],
    }
    notes = (
        "ignores 'from_the_future'",
        "ignores 'limits' of the virtual host '/'",
        "ignores the restricted permissions of the user 'shop'",
        "ignores the parameters of the component 'shovel'",
        "ignores 'expires' of the policy 'idle'",
        "ignores the virtual host 'other'",
        "ignores 'x-expires' of the queue 'first' and of 1 more",
        "takes too many steps",
    )

    def assert_has_notes(self, output):
        for note in self.notes:
            self.assertIn(note, " ".join(output.split()))
        self.assertNotIn("secret", output)

    def test_serve_prints_them_at_the_start(self):
        self.assert_has_notes("\n".join(self.lines()))
        self.assertEqual(len(self.lines()), len(self.notes))

    def test_summary_of_a_test_has_them(self):
        (self.folder / "done").mkdir()
        worker = Path(__file__).resolve().parents[1] / "workers/amqp_worker.py"
        options = ["--definitions", "definitions.json", "--effects", "ls done", "--only", "cancelled"]
        few = ["--messages", "1", "--workers", "1", "--jobs", "1"]
        command = [SERVE[0], "test", *options, *few, "--", sys.executable, worker, "right"]
        ended = subprocess.run(
            command, cwd=self.folder, capture_output=True, text=True, timeout=120, check=False
        )
        self.assert_has_notes(ended.stdout)


class BadInput(Served):
    def test_tls(self):
        with socket.create_connection(self.address, timeout=10) as raw, self.assertRaises(OSError):
            ssl.create_default_context().wrap_socket(raw, server_hostname="localhost")
        self.assertIn("with TLS: add --tls", self.last_line())

    def test_other_protocols(self):
        self.exchange_bytes(b"GET / HTTP/1.1\r\n\r\n")
        self.assertIn("is not AMQP", self.last_line())
        self.assertEqual(self.exchange_bytes(b"AMQP\0\1\0\0"), OPENING[:8])
        self.assertIn("AMQP 0-9-1", self.last_line())

    def test_malformed_frames(self):
        deep = bytes(4)
        for _ in range(40):
            deep = struct.pack(">I", len(deep) + 3) + b"\1aF" + deep
        cases = {
            "unknown frame type 9": frame(9, 1, b""),
            "exceeds the limit": struct.pack(">BHI", 1, 1, 2**32 - 1),
            "octet 0xCE": PUBLISH[:-1] + b"\0",
            "ends inside a field": frame(1, 1, struct.pack(">HHHB", 50, 10, 0, 200)),
            "has no method 99": frame(1, 1, struct.pack(">HH", 60, 99)),
            "nested more than": frame(1, 1, struct.pack(">HHHBB", 50, 10, 0, 0, 0) + deep),
            "must follow basic.publish": frame(3, 1, b"body"),
            "but got a method": PUBLISH + PUBLISH,
            "longer than its content header": PUBLISH + content_header(1) + frame(3, 1, b"ab"),
        }
        for words, data in cases.items():
            self.assertIn(words.encode(), self.exchange_bytes(OPENING + data))
            self.assertIn(words, self.last_line())
        self.assertEqual(len(self.lines()), len(cases))

    def test_message_that_is_too_large_is_refused_before_its_body(self):
        self.assertIn(b"larger than", self.exchange_bytes(OPENING + PUBLISH + content_header(2**63)))

    def test_damaged_conversations_leave_the_server_running(self):
        commands = [
            method(1, spec.Queue.Declare(queue="raw", auto_delete=True, arguments={"x-message-ttl": 5})),
            method(1, spec.Basic.Consume(queue="raw", consumer_tag="c")),
            method(1, spec.Basic.Cancel(consumer_tag="c")),
            method(1, spec.Basic.Get(queue="raw")),
            method(1, spec.Basic.Nack(multiple=True)),
            method(1, spec.Basic.Ack(1)),
            method(1, spec.Queue.Delete(queue="raw")),
            method(1, spec.Channel.CloseOk()) + method(1, spec.Channel.Open()),
            PUBLISH + content_header(1) + frame(3, 1, b"a"),
        ]
        chance = random.Random(1)
        for _ in range(300):
            data = bytearray(OPENING + commands[0] + b"".join(chance.choices(commands, k=20)))
            data[chance.randrange(len(data))] = chance.randrange(256)
            self.exchange_bytes(data)
        self.channel.queue_declare("orders", passive=True)

    def test_bad_definitions(self):
        for text, words in {
            "[]": "not a JSON object",
            '{\n"queues": [\n],\n}': "line 4 is not valid JSON",
            '{\r"a": 1e999\r}': "line 2 is not valid JSON",
            "{}".encode("utf-16-le").decode(): "found UTF-16",
            '{"queues": 1}': "'queues' must be an array",
            '{"queues": [{}]}': "no 'name'",
            '{"policies": [{"pattern": "("}]}': "pattern '(' is not valid",
            '{"bindings": [{"source": "amq.topic", "destination": "q"}]}': "no queue 'q'",
        }.items():
            (self.folder / "bad.json").write_text(text)
            command = [*SERVE, "--definitions", self.folder / "bad.json"]
            ended = subprocess.run(command, capture_output=True, text=True, timeout=10, check=False)
            self.assertEqual(ended.returncode, 64)
            self.assertIn(words, ended.stderr)


if __name__ == "__main__":
    unittest.main()

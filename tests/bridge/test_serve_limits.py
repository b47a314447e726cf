"""`redeliver serve` stays within its limits for every broker, and goes on serving other clients.

python3 tests/bridge/test_serve_limits.py REDELIVER
"""

import gzip
import http.client
import json
import select
import socket
import struct
import subprocess
import sys
import unittest
from pathlib import Path

REDELIVER = sys.argv.pop(1)
MIB = 1 << 20
SMALL_MEMORY = ("--max-memory", str(4 * MIB))


class Served(unittest.TestCase):
    def serve(self, broker, *options):
        command = [REDELIVER, "serve", broker, "--port", "0", *options]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        self.server = self.enterContext(subprocess.Popen(command, **pipes))
        self.addCleanup(self.server.kill)
        self.port = int(self.server.stdout.readline().rsplit(":", 1)[1])

    def errors(self):
        """Stops the server, which must still be running."""
        self.server.terminate()
        errors = self.server.communicate(timeout=60)[1]
        self.assertEqual(self.server.returncode, 0, errors)
        return errors

    def connect(self):
        connection = self.enterContext(socket.create_connection(("127.0.0.1", self.port), timeout=60))
        return connection, self.enterContext(connection.makefile("rb"))

    def assert_stops_reading(self, connection, request):
        """A slow machine can only make the server seem to stop earlier."""
        block = request * (MIB // len(request))
        sent = 0
        while sent < 128 * MIB and select.select([], [connection], [], 1)[1]:
            sent += connection.send(block[sent % len(block) :])
        self.assertLess(sent, 128 * MIB)

    def peak_memory(self):
        status = Path(f"/proc/{self.server.pid}/status").read_text()
        return int(status.split("VmHWM:")[1].split()[0]) << 10


class Sqs(Served):
    def call(self, action, **arguments):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        self.addCleanup(connection.close)
        body = json.dumps({"QueueUrl": f"http://127.0.0.1:{self.port}/000000000000/orders", **arguments})
        connection.request("POST", "/", body, {"X-Amz-Target": f"AmazonSQS.{action}"})
        return json.loads(connection.getresponse().read())

    def test_client_that_never_reads(self):
        self.serve("sqs", "--queue", "orders")
        head = b"POST / HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Amz-Target: AmazonSQS.ListQueues\r\n"
        self.assert_stops_reading(self.connect()[0], head + b"Content-Length: 2\r\n\r\n{}")
        self.assertIn("MessageId", self.call("SendMessage", MessageBody="x"))

    def test_full_queues_throttle_until_a_message_is_deleted(self):
        self.serve("sqs", "--queue", "orders", *SMALL_MEMORY)
        body = "x" * 1_000_000
        errors = [self.call("SendMessage", MessageBody=body).get("__type") for _ in range(6)]
        self.assertEqual(errors, [None] * 4 + ["com.amazonaws.sqs#RequestThrottled"] * 2)
        self.call("DeleteMessage", ReceiptHandle=self.call("ReceiveMessage")["Messages"][0]["ReceiptHandle"])
        self.assertIn("MessageId", self.call("SendMessage", MessageBody=body))
        self.assertIn("--max-memory", self.errors())


def frame(kind, channel, payload):
    return struct.pack(">BHI", kind, channel, len(payload)) + payload + b"\xce"


def method(channel, class_id, method_id, arguments=b""):
    return frame(1, channel, struct.pack(">HH", class_id, method_id) + arguments)


def publish(size):
    header = frame(2, 1, struct.pack(">HHQH", 60, 0, size, 0))
    return method(1, 60, 40, b"\0\0\0\6orders\0") + header + frame(3, 1, bytes(size))


def table(name, kind, value):
    field = bytes([len(name)]) + name + kind + value
    return struct.pack(">I", len(field)) + field


class Rabbitmq(Served):
    COUNT = method(1, 50, 10, b"\0\0\6orders\1" + bytes(4))
    CONSUME_WITH_AUTO_ACK = method(1, 60, 20, b"\0\0\6orders\0\2" + bytes(4))
    DECLARE_OK, DELIVER, BLOCKED, UNBLOCKED = (50, 11), (60, 60), (10, 60), (10, 61)

    def open_channel(self):
        connection, replies = self.connect()
        properties = table(b"capabilities", b"F", table(b"connection.blocked", b"t", b"\1"))
        connection.sendall(
            b"AMQP\0\0\x09\x01"
            + method(0, 10, 11, properties + b"\5PLAIN" + bytes(5))
            + method(0, 10, 31, bytes(8))
            + method(0, 10, 40, b"\1/\0\0")
            + method(1, 20, 10, b"\0")
        )
        self.skip_to(replies, (20, 11))
        return connection, replies

    def skip_to(self, replies, wanted):
        """Returns the arguments of the next such method."""
        while True:
            kind, _, size = struct.unpack(">BHI", replies.read(7))
            payload = replies.read(size + 1)
            if kind == 1 and struct.unpack_from(">HH", payload) == wanted:
                return payload[4:-1]

    def length(self, connection, replies):
        connection.sendall(self.COUNT)
        return struct.unpack(">I", self.skip_to(replies, self.DECLARE_OK)[-8:-4])[0]

    def test_client_that_never_reads(self):
        self.serve("rabbitmq", "--queue", "orders")
        self.assert_stops_reading(self.open_channel()[0], self.COUNT)
        self.assertEqual(self.length(*self.open_channel()), 0)

    def test_messages_stay_in_the_queue_while_a_consumer_does_not_read(self):
        self.serve("rabbitmq", "--queue", "orders")
        consumer, deliveries = self.open_channel()
        consumer.sendall(self.CONSUME_WITH_AUTO_ACK)
        self.skip_to(deliveries, (60, 21))
        # A client that does not read can still publish.
        consumer.sendall(publish(100_000) * 600)
        self.assertGreater(self.length(*self.open_channel()), 100)
        for _ in range(600):
            self.skip_to(deliveries, self.DELIVER)

    def test_publisher_is_blocked_until_there_is_room(self):
        self.serve("rabbitmq", "--queue", "orders", *SMALL_MEMORY)
        publisher, replies = self.open_channel()
        publisher.sendall(publish(100_000) * 42)
        self.skip_to(replies, self.BLOCKED)
        other = self.open_channel()
        self.assertEqual(self.length(*other), 41)
        other[0].sendall(method(1, 50, 30, b"\0\0\6orders\0"))
        self.skip_to(replies, self.UNBLOCKED)
        self.assertEqual(self.length(publisher, replies), 1)
        self.assertIn("--max-memory", self.errors())


def varint(number):
    """In zigzag encoding, for a number that is not negative."""
    rest, out = 2 * number, b""
    while rest > 127:
        rest, out = rest >> 7, out + bytes([rest & 127 | 128])
    return out + bytes([rest])


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def gzip_batch(size):
    """One record of so many zeros."""
    record = b"\0\0\0\1" + varint(size) + bytes(size) + b"\0"
    checked = struct.pack(">hiqqqhii", 1, 0, 5, 5, -1, -1, -1, 1) + gzip.compress(
        varint(len(record)) + record
    )
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked


class Kafka(Served):
    TOPIC = struct.pack(">ih", 1, 6) + b"orders"
    TIMED_OUT, STORAGE_ERROR = 7, 56

    def request(self, key, version, body):
        return struct.pack(">ihhih", len(body) + 10, key, version, 0, 0) + body

    def ask(self, request):
        connection, replies = self.connect()
        connection.sendall(request)
        return replies.read(struct.unpack(">i", replies.read(4))[0])

    def errors_of_partitions(self, request):
        """Produce 3 and ListOffsets 1 have the same layout in their responses."""
        reply = self.ask(request)[4 + len(self.TOPIC) :]
        return [struct.unpack_from(">h", reply, 8 + 22 * i)[0] for i in range(int.from_bytes(reply[:4]))]

    def produce(self, batch, count, acks=1):
        partitions = struct.pack(">i", count) + (struct.pack(">ii", 0, len(batch)) + batch) * count
        return self.request(0, 3, struct.pack(">hhi", -1, acks, 1000) + self.TOPIC + partitions)

    def list_offsets(self, timestamp, count):
        partitions = struct.pack(">i", count) + struct.pack(">iq", 0, timestamp) * count
        return self.request(2, 1, struct.pack(">i", -1) + self.TOPIC + partitions)

    def end_offset(self):
        return int.from_bytes(self.ask(self.list_offsets(-1, 1))[-8:])

    def test_one_request_decompresses_a_limited_amount(self):
        self.serve("kafka", "--topic", "orders")
        expected = [0] * 3 + [self.TIMED_OUT] * 37
        self.assertEqual(self.errors_of_partitions(self.produce(gzip_batch(60_000_000), 40)), expected)
        self.assertEqual(self.errors_of_partitions(self.list_offsets(0, 40)), expected)
        self.assertIn("128 MiB", self.errors())

    def test_requests_of_a_client_that_has_left_are_executed(self):
        self.serve("kafka", "--topic", "orders")
        connection, replies = self.connect()
        connection.sendall(self.produce(gzip_batch(4_000_000), 1, acks=0) * 12)
        connection.shutdown(socket.SHUT_WR)
        self.assertEqual(replies.read(), b"")
        self.assertEqual(self.end_offset(), 12)

    def test_full_logs_refuse_until_a_topic_is_deleted(self):
        self.serve("kafka", "--topic", "orders", "--max-memory", "1024")
        three = self.produce(gzip_batch(100_000), 3)
        self.assertEqual(self.errors_of_partitions(three), [0, 0, self.STORAGE_ERROR])
        self.ask(self.request(20, 1, self.TOPIC + struct.pack(">i", 1000)))  # DeleteTopics
        self.ask(self.request(3, 1, self.TOPIC))  # Metadata creates it again.
        self.assertEqual(self.errors_of_partitions(three), [0, 0, self.STORAGE_ERROR])
        self.assertIn("--max-memory", self.errors())


def command(*words):
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


class Redis(Served):
    VALUE = bytes(MIB)

    def ask(self, *words):
        connection, replies = self.connect()
        connection.sendall(command(*words))
        return replies.readline().strip()

    def test_full_server_refuses_writes_until_a_key_is_deleted(self):
        self.serve("redis", *SMALL_MEMORY)
        # Overwriting takes no more memory.
        for _ in range(8):
            self.assertEqual(self.ask(b"SET", b"0", self.VALUE), b"+OK")
        replies = [self.ask(b"SET", b"%d" % key, self.VALUE)[:4] for key in range(6)]
        self.assertEqual(replies, [b"+OK"] * 4 + [b"-OOM"] * 2)
        self.assertEqual(self.ask(b"DEL", b"0"), b":1")
        self.assertEqual(self.ask(b"SET", b"0", self.VALUE), b"+OK")
        self.assertIn(b"started", self.ask(b"BGREWRITEAOF"))

    def test_reply_beyond_the_output_limit_is_not_built(self):
        self.serve("redis")
        self.ask(b"SET", b"k", self.VALUE)
        before = self.peak_memory()
        self.assertEqual(self.ask(b"MGET", *[b"k"] * 200), b"")
        connection, replies = self.connect()
        connection.sendall(command(b"MULTI") + command(b"GET", b"k") * 200 + command(b"EXEC"))
        self.assertNotIn(b"*200", replies.read())
        self.assertLess(self.peak_memory() - before, 100 * MIB)
        self.assertEqual(self.ask(b"PING"), b"+PONG")

    def test_transaction_counts_as_one_request(self):
        self.serve("redis", "--max-request", "100000")
        connection, replies = self.connect()
        connection.sendall(command(b"MULTI"))
        answers = [replies.readline()]
        while answers[-1] and len(answers) < 100:
            connection.sendall(command(b"SET", b"k", bytes(10_000)))
            answers.append(replies.readline())
        self.assertEqual(answers[-2:], [b"+QUEUED\r\n", b""])


if __name__ == "__main__":
    unittest.main()

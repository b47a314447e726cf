"""`redeliver serve sqs` and `redeliver serve rabbitmq` as processes: waiting, bad clients and signals.

python3 tests/bridge/test_serve_queues.py REDELIVER
"""

import http.client
import json
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

REDELIVER = str(Path(sys.argv.pop(1)).resolve())
TLS_HELLO = b"\x16\x03\x01\x00\x20" + bytes(32)


class ServeTest(unittest.TestCase):
    def serve(self, broker, *options, folder=None):
        command = [REDELIVER, "serve", broker, "--port", "0", *options]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        self.server = self.enterContext(subprocess.Popen(command, cwd=folder, **pipes))
        self.addCleanup(self.server.kill)
        start, port = self.server.stdout.readline().rsplit(":", 1)
        self.assertEqual(start, f"redeliver serve: {broker} on 127.0.0.1")
        self.port = int(port)

    def stop(self, by=signal.SIGTERM):
        """Returns the lines of standard error."""
        self.server.send_signal(by)
        errors = self.server.communicate(timeout=30)[1]
        self.assertEqual(self.server.returncode, 0, errors)
        return errors.splitlines()

    def connect(self):
        return self.enterContext(socket.create_connection(("127.0.0.1", self.port), timeout=30))

    def start_call(self, action, trust=None, **arguments):
        """Returns a function that waits for the reply."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        if trust:
            connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=30, context=trust)
        self.addCleanup(connection.close)
        body = json.dumps({"QueueUrl": f"http://127.0.0.1:{self.port}/000000000000/orders", **arguments})
        headers = {"X-Amz-Target": f"AmazonSQS.{action}", "Content-Type": "application/x-amz-json-1.0"}
        connection.request("POST", "/", body, headers)
        return lambda: json.loads(connection.getresponse().read() or "{}")

    def test_a_long_poll_ends_by_its_timeout_a_message_or_a_visibility_timeout(self):
        self.serve("sqs", "--queue", "orders:VisibilityTimeout=1")
        began = time.monotonic()
        self.assertFalse(self.start_call("ReceiveMessage", WaitTimeSeconds=1)().get("Messages"))
        self.assertGreater(time.monotonic() - began, 0.99)
        poll = self.start_call("ReceiveMessage", WaitTimeSeconds=20)
        self.start_call("SendMessage", MessageBody="x" * 200_000)()
        self.assertEqual(len(poll()["Messages"][0]["Body"]), 200_000)
        self.assertTrue(self.start_call("ReceiveMessage", WaitTimeSeconds=20)()["Messages"])
        self.assertLess(time.monotonic() - began, 19)
        self.assertEqual(self.stop(), [])

    def test_sqs_reports_a_bad_client_and_goes_on(self):
        self.serve("sqs", "--queue", "orders")
        bad = self.connect()
        bad.sendall(TLS_HELLO)
        self.assertEqual(bad.recv(1), b"")
        self.assertIn("MessageId", self.start_call("SendMessage", MessageBody="x")())
        (line,) = self.stop(signal.SIGINT)
        self.assertRegex(line, r"^redeliver serve: the client at 127\.0\.0\.1:\d+ .*TLS")

    def test_rabbitmq_reports_a_bad_client_and_goes_on(self):
        self.serve("rabbitmq", "--queue", "orders")
        good, bad = self.connect(), self.connect()
        bad.sendall(TLS_HELLO)
        self.assertEqual(bad.recv(1), b"")
        good.sendall(b"AMQP\0\0\x09\x01")
        connection_start = b"\0\x0a\0\x0a"
        self.assertEqual(good.recv(11, socket.MSG_WAITALL)[7:], connection_start)
        (line,) = self.stop()
        self.assertRegex(line, r"^redeliver serve: the client at 127\.0\.0\.1:\d+ .*TLS")

    def test_tls_and_plain_clients_share_the_port(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        ca_file = folder + "/ca.pem"
        self.serve("sqs", "--queue", "orders", "--tls", "ca.pem", folder=folder)
        self.start_call("SendMessage", MessageBody="x" * 200_000)()
        trust = ssl.create_default_context(cafile=ca_file)
        trust.verify_flags |= ssl.VERIFY_X509_STRICT
        (message,) = self.start_call("ReceiveMessage", trust=trust)()["Messages"]
        self.assertEqual(len(message["Body"]), 200_000)
        with self.assertRaises(ssl.SSLCertVerificationError):
            self.start_call("ReceiveMessage", trust=ssl.create_default_context())
        self.assertIn("does not trust redeliver's certificate", self.server.stderr.readline())
        self.assertEqual(self.stop(), [])

    def test_a_port_in_use_is_a_usage_error(self):
        self.serve("sqs")
        command = [REDELIVER, "serve", "rabbitmq", "--port", str(self.port)]
        second = subprocess.run(command, capture_output=True, text=True, timeout=30, check=False)
        self.assertEqual(second.returncode, 64)
        self.assertIn(f"cannot listen on 127.0.0.1 port {self.port}", second.stderr)


if __name__ == "__main__":
    unittest.main()

"""The three servers, and a boto3 client that can reach only one of them."""

import contextlib
import json
import os
import socket
import subprocess
import sys
import tempfile
import time
import uuid
from pathlib import Path

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

for variable in list(os.environ):
    if variable.startswith("AWS_") or variable.lower().endswith("_proxy"):
        del os.environ[variable]
os.environ.update(
    AWS_ACCESS_KEY_ID="test",
    AWS_SECRET_ACCESS_KEY="test",
    AWS_DEFAULT_REGION="us-east-1",
    AWS_EC2_METADATA_DISABLED="true",
    AWS_CONFIG_FILE=os.devnull,
    AWS_SHARED_CREDENTIALS_FILE=os.devnull,
)


class Server:
    def __init__(self, name, port, log):
        self.name, self.port, self.log = name, port, log
        self.sqs = self.client()

    def client(self, service="sqs"):
        # Without validation, so that the server sees the bad input.
        config = Config(parameter_validation=False, retries={"max_attempts": 0}, max_pool_connections=50)
        return boto3.client(service, endpoint_url=f"http://127.0.0.1:{self.port}", config=config)


@contextlib.contextmanager
def running(name, *command):
    """The port becomes the last argument."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder, (log := Path(folder, "log")).open("w") as output:
        process = subprocess.Popen([*command, str(port)], cwd=folder, stdout=output, stderr=output)
        try:
            deadline = time.monotonic() + 120
            while not is_listening(port):
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"{name} did not start: {log.read_text()[-2000:]}")
                time.sleep(0.05)
            yield Server(name, port, log)
        finally:
            process.kill()
            process.wait()


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def redeliver(program):
    return running("redeliver", program, "serve", "sqs", "--port")


def moto():
    return running("moto", sys.executable, "-m", "moto.server", "--host", "127.0.0.1", "--port")


def elasticmq(jars):
    source = Path(__file__).resolve().with_name("ElasticMq.java")
    return running("ElasticMQ", "java", "-XX:TieredStopAtLevel=1", "-classpath", f"{jars}/*", source)


def outcome(call, *arguments, **keywords):
    """'ok', or the error code."""
    try:
        call(*arguments, **keywords)
    except ClientError as error:
        code = error.response["Error"]["Code"].removeprefix("AWS.SimpleQueueService.")
        # Two errors have a second name, for which boto3 raises the same exception.
        return {"QueueDoesNotExist": "NonExistentQueue", "QueueNameExists": "QueueAlreadyExists"}.get(
            code, code
        )
    return "ok"


class Queue:
    """A new queue. `max_receives` gives it a dead-letter queue."""

    def __init__(self, sqs, fifo=False, max_receives=None, **attributes):
        self.sqs, self.fifo = sqs, fifo
        self.name = uuid.uuid4().hex + (".fifo" if fifo else "")
        if fifo:
            attributes["FifoQueue"] = "true"
        if max_receives:
            self.dead_letters = Queue(sqs, fifo)
            (arn,) = self.dead_letters.attributes("QueueArn")
            attributes["RedrivePolicy"] = json.dumps(
                {"deadLetterTargetArn": arn, "maxReceiveCount": max_receives}
            )
        attributes = {name: str(value) for name, value in ({"VisibilityTimeout": 600} | attributes).items()}
        self.url = sqs.create_queue(QueueName=self.name, Attributes=attributes)["QueueUrl"]

    def call(self, action, **arguments):
        return getattr(self.sqs, action)(QueueUrl=self.url, **arguments)

    def send(self, body, group="g", **arguments):
        if self.fifo:
            arguments = {"MessageGroupId": group, "MessageDeduplicationId": body} | arguments
        return self.call("send_message", MessageBody=body, **arguments)

    def receive(self, count=10, **arguments):
        arguments = {"AttributeNames": ["All"], "MessageAttributeNames": ["All"]} | arguments
        return self.call("receive_message", MaxNumberOfMessages=count, **arguments).get("Messages", [])

    def bodies(self, count=10, **arguments):
        return [message["Body"] for message in self.receive(count, **arguments)]

    def delete(self, message):
        return outcome(self.call, "delete_message", ReceiptHandle=message["ReceiptHandle"])

    def change(self, message, seconds):
        handle = message["ReceiptHandle"]
        return outcome(
            self.call, "change_message_visibility", ReceiptHandle=handle, VisibilityTimeout=seconds
        )

    def batch(self, action, entries):
        """The ids that succeeded, and those that failed."""
        response = self.call(action, Entries=[{"Id": str(i)} | entry for i, entry in enumerate(entries)])
        return [sorted(entry["Id"] for entry in response.get(kind, [])) for kind in ("Successful", "Failed")]

    def attributes(self, *names):
        found = self.call("get_queue_attributes", AttributeNames=list(names))["Attributes"]
        return [found.get(name) for name in names]

    def counts(self):
        """Visible, in flight and delayed messages."""
        names = ["ApproximateNumberOfMessages" + kind for kind in ("", "NotVisible", "Delayed")]
        return [int(count) for count in self.attributes(*names)]

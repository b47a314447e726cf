"""The right verdict of `redeliver test` for workers on RabbitMQ and SQS. verdicts.sh runs this."""

import json
import os
import socket
import subprocess
import sys
import unittest
from pathlib import Path

from test_verdicts import HERE, KILLED_AFTER, KILLED_BEFORE, ONE, REAL_FOLDER, InAFolder

ALONE = ("--workers", "1")
DONE = ("--effects", "ls done")
POISON = ("--poison", "order=p-{n}")


def on_rabbitmq(habit):
    return (*DONE, "--", sys.executable, HERE / "amqp_worker.py", habit)


def on_sqs(*habit):
    return ("--broker", "sqs", *DONE, "--", sys.executable, HERE / "sqs_worker.py", *habit)


class WithQueues(InAFolder):
    def gives(self, code, texts, *arguments, **environment):
        return self.expect_of(self.start(*arguments, **environment), code, *texts)


class Essentials(WithQueues):
    def test_rabbitmq_is_found_without_a_flag(self):
        faults = (*KILLED_AFTER, "--only", "timed-out", "--only", "cancelled", "--only", "broker-restarts")
        self.gives(0, ["RabbitMQ", "basic.ack orders", "passed"], *ONE, *faults, *on_rabbitmq("right"))

    def test_worker_is_caught_within_its_acknowledgement(self):
        texts = ["LOST", "killed after basic.ack orders"]
        self.gives(1, texts, *ONE, *ALONE, *KILLED_AFTER, *on_rabbitmq("acks_first"))

    def test_worker_in_another_process_group_is_caught_too(self):
        command = (*DONE, "--", "setsid", "--wait", sys.executable, HERE / "amqp_worker.py")
        self.gives(1, ["LOST"], *ONE, *ALONE, *KILLED_AFTER, *command, "acks_first")
        self.gives(0, ["passed"], *ONE, *ALONE, *KILLED_AFTER, *command, "right")

    def test_sqs_worker_reaches_only_what_is_allowed(self):
        decoy = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        decoy.setblocking(False)
        port = str(decoy.getsockname()[1])
        command = (*REAL_FOLDER, *ONE, *ALONE, "--only", "ignored", *on_sqs("looks_around", port))
        credentials = {"AWS_SESSION_TOKEN": "secret", "AWS_ACCESS_KEY_ID": "secret"}
        self.gives(0, ["passed"], "--ignore", f"127.0.0.1:{port}", *command, **credentials)
        self.assertRaises(BlockingIOError, decoy.accept)
        self.assertNotIn("secret", json.loads((self.folder / "variables.json").read_text()).values())
        self.gives(0, ["passed"], "--allow-port", port, *command)
        decoy.accept()[0].close()

    def test_bad_options(self):
        for text, *options in [
            ("--queue: this option needs", "--broker", "kafka", "--queue", "a"),
            ("--queue:", "--broker", "sqs", "--queue", "a:Visibility=1"),
            ("--allow-port: found '0'", "--broker", "sqs", "--allow-port", "0"),
            ("--allow-port: this option cannot", "--no-isolation", "--allow-port", "80"),
            ("missing.json", "--definitions", "missing.json"),
        ]:
            self.gives(64, [text], *options, "--", "true")


class RabbitMq(WithQueues):
    def test_right_worker_under_every_fault(self):
        self.gives(0, ["passed"], *on_rabbitmq("right"))

    def test_no_key(self):
        for fault in ("killed-before", "paused", "timed-out", "broker-restarts"):
            self.gives(1, ["TWICE"], *ONE, "--first", "--only", fault, *on_rabbitmq("no_key"))

    def test_auto_ack(self):
        self.gives(1, ["LOST"], *ONE, "--first", *KILLED_AFTER, *on_rabbitmq("auto_ack"))

    def test_retry_queue_of_ten_minutes(self):
        self.gives(0, ["passed"], *ONE, "--patience", "2", *KILLED_BEFORE, *on_rabbitmq("retries"))

    def test_cancelled_consumer(self):
        texts = ["DEAF", "stops taking work if the broker cancels"]
        self.gives(1, texts, *ONE, "--first", "--only", "cancelled", *on_rabbitmq("ignores_cancel"))

    def test_poison(self):
        texts = ["passed", "poison held"]
        self.gives(0, texts, *ONE, *POISON, *KILLED_BEFORE, *on_rabbitmq("right"))
        self.gives(
            1, ["STUCK", "this poison message"], *ONE, *POISON, *KILLED_BEFORE, *on_rabbitmq("requeues")
        )

    def test_isolation_on_request(self):
        self.gives(0, ["passed"], "--isolate", *ONE, *KILLED_AFTER, *on_rabbitmq("right"))


class Sqs(WithQueues):
    def test_right_worker_under_every_fault(self):
        self.gives(0, ["passed"], *ONE, *on_sqs("right"))

    def test_no_key(self):
        for fault in ("killed-before", "ignored", "delivered-twice"):
            self.gives(1, ["TWICE"], *ONE, "--first", "--only", fault, *on_sqs("no_key"))

    def test_delete_first(self):
        self.gives(1, ["LOST"], *ONE, "--first", *KILLED_AFTER, *on_sqs("deletes_first"))

    def test_message_that_is_never_deleted(self):
        self.gives(1, ["STUCK", "without any fault"], *ONE, *ALONE, *on_sqs("never_deletes"))

    def test_poison_in_a_fifo_queue(self):
        redrive = "orders.fifo:maxReceiveCount=3,deadLetterQueue=orders-dlq.fifo"
        command = (*ONE, *ALONE, *POISON, *KILLED_BEFORE, *on_sqs("right"))
        self.gives(0, ["passed"], "--queue", redrive, *command)
        self.gives(1, ["STUCK"], "--queue", "orders.fifo", *command)


class Examples(WithQueues):
    def test_right_and_wrong_forms(self):
        folders = [Path(os.environ["REDELIVER"]).parent, Path(sys.executable).parent, os.environ["PATH"]]
        environment = os.environ | {"PATH": os.pathsep.join(map(str, folders))}
        for name, finding in (("pika", "LOST"), ("boto3", "TWICE")):
            for form, text in (("right", "passed"), ("wrong", finding)):
                command = [HERE / "../../examples/workers" / name / "test.sh", form, *ONE, "--first"]
                done = subprocess.run(
                    [*command, "--out", self.folder],
                    env=environment,
                    capture_output=True,
                    text=True,
                    check=False,
                )
                self.assertIn(text, done.stdout, done.stderr)


if __name__ == "__main__":
    unittest.main()

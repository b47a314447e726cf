"""Faults that end in no clean close, delays, and several inputs. verdicts.sh runs this."""

import json
import sys

from test_kafka import WithKafka, consumer
from test_queues import ALONE, DONE, on_rabbitmq
from test_verdicts import HERE, KILLED_AFTER, KILLED_BEFORE, ONE


def deployed(habit):
    queue = ("--broker", "sqs", "--queue", "orders:VisibilityTimeout=1800")
    return (*queue, "--", sys.executable, HERE / "deployed_worker.py", habit)


class Kafka(WithKafka):
    def test_right_worker_survives_the_defaults(self):
        for kind in ("leader-moves", "silent-connection", "break-during-recovery", "rolling-deployment"):
            with self.subTest(kind):
                output = self.gives(0, ["passed"], *ONE, "--only", kind, *consumer("right"))
                self.assertNotIn("0 of 0 tried", output)

    def test_reset_of_the_offset_decides(self):
        for kind in ("no-committed-offset", "offset-out-of-range"):
            with self.subTest(kind):
                options = (*ONE, *ALONE, "--only", kind, "--first")
                self.gives(1, ["LOST"], *options, *consumer("right", "auto.offset.reset=latest"))
                self.gives(0, ["passed"], *options, *consumer("right", "auto.offset.reset=earliest"))

    def test_call_without_a_timeout(self):
        options = (*ONE, *ALONE, "--only", "call-never-answered", "--first")
        self.gives(1, ["DEAF", "POST /charges is never answered"], *options, *consumer("right"))

    def test_second_topic(self):
        inputs = ("--topic", "orders", "--input", "refunds order=r-{n}")
        texts = ["OffsetCommit orders", "OffsetCommit refunds", "passed"]
        self.gives(0, texts, *ALONE, *inputs, *KILLED_BEFORE, *consumer("reads_two_topics"))


class Redis(WithKafka):
    def test_keepalive_ends_a_silent_connection(self):
        options = (*ONE, *ALONE, *DONE, "--only", "silent-connection", "--first")
        worker = ("--", sys.executable, HERE / "keepalive_worker.py")
        self.gives(1, ["DEAF", "go silent"], *options, *worker, "off")
        output = self.gives(0, ["passed"], *options, *worker, "on")
        self.assertNotIn("0 of 0 tried", output)


class SecondInput(WithKafka):
    def test_loss_in_it_is_found(self):
        for broker, first in (("redis", "--stream"), ("rabbitmq", "--queue"), ("sqs", "--queue")):
            with self.subTest(broker):
                inputs = ("--broker", broker, first, "orders", "--input", "refunds refund=r-{n}")
                worker = ("--", sys.executable, HERE / "two_inputs_worker.py", broker)
                options = (*ONE, *ALONE, *DONE, *inputs, *KILLED_AFTER, *worker)
                self.gives(0, ["passed"], *options, "right")
                self.gives(1, ["LOST r-"], *options, "hasty")


class RabbitMq(WithKafka):
    def test_right_worker_survives_the_defaults(self):
        for kind in ("silent-connection", "break-during-recovery", "rolling-deployment"):
            with self.subTest(kind):
                output = self.gives(0, ["passed"], *ONE, "--only", kind, *on_rabbitmq("right"))
                self.assertNotIn("0 of 0 tried", output)


class Sqs(WithKafka):
    DEPLOYMENT = (*ONE, "--only", "rolling-deployment")

    def test_delay_is_reported(self):
        # The jump to the end of the visibility timeout must not time out the client's long poll.
        output = self.gives(0, [], "--json", *self.DEPLOYMENT, *deployed("drops"))
        delay = json.loads(output[output.index("{") :])["longest_delay"]
        self.assertAlmostEqual(delay["seconds"], 1800, delta=30)
        self.assertEqual([fault["kind"] for fault in delay["faults"]], ["rolling deployment"])

    def test_delay_past_the_limit_is_a_finding(self):
        self.gives(1, ["LATE"], "--within", "5m", *self.DEPLOYMENT, *deployed("drops"))
        self.gives(0, ["passed"], "--within", "5m", *self.DEPLOYMENT, *deployed("finishes"))

    def test_key_inside_an_envelope(self):
        message = json.dumps({"MessageId": "m-{n}", "Message": json.dumps({"order": "o-{n}"})})
        self.gives(0, ["passed"], *ONE, "--message", message, *KILLED_BEFORE, *deployed("finishes"))

"""Two brokers in one application: Kafka, relay, RabbitMQ, billing, PostgreSQL. verdicts.sh runs this."""

import gzip
import json
import os
import shlex
import sys

from test_applications import WithApplication, only, service

NEW_QUEUE_AT_EACH_START = """import pika, redis
channel = pika.BlockingConnection().channel()
channel.exchange_declare("uploads", "fanout")
queue = channel.queue_declare("").method.queue
channel.queue_bind(queue, "uploads")
for method, _, _ in channel.consume(queue):
    redis.Redis().set("listed", 1)
    channel.basic_ack(method.delivery_tag)"""
NEW_GROUP_AT_EACH_START = """import confluent_kafka, contextlib, redis, uuid
consumer = confluent_kafka.Consumer({"bootstrap.servers": "localhost", "group.id": str(uuid.uuid4())})
consumer.subscribe(["uploads"])
while True:
    if (message := consumer.poll(1)) and not message.error():
        with contextlib.suppress(redis.RedisError):
            redis.Redis(retry=None).set("listed", 1)
        consumer.commit(message, asynchronous=False)"""
COMPUTES_UNDER_A_WATCHDOG = """import os, redis, threading, time, wsgiref.simple_server
def app(_, start_response):
    watchdog = threading.Timer(20, os.abort)
    watchdog.start()
    end = time.process_time() + 3
    while time.process_time() < end:
        pass
    redis.Redis().incr("visits")
    watchdog.cancel()
    start_response("204 No Content", [])
    return []
wsgiref.simple_server.make_server("localhost", 5000, app).serve_forever()"""
CONNECTS_TO_REDIS_LATE = """import pika, redis
channel = pika.BlockingConnection().channel()
channel.exchange_declare("uploads", "fanout")
channel.queue_declare("uploads", durable=True)
channel.queue_bind("uploads", "uploads")
for method, _, _ in channel.consume("uploads"):
    redis.Redis().set("listed", 1)
    channel.basic_ack(method.delivery_tag)"""
UPLOAD = "import pika; pika.BlockingConnection().channel().basic_publish('uploads', '', b'video')"


def pipeline(relay, table):
    services = (*service("relay", "relay_worker.py", relay), *service("billing", "billing_worker.py", table))
    return (*services, "--replicas", "billing=2", "--broker", "kafka", "--postgres", os.environ["PG"])


class Services(WithApplication):
    def test_a_loss_in_the_relay(self):
        found = self.finds({"LOST"}, *pipeline("commits_first", "paid_once"), *only("killed-before"))
        self.assertIn("relay is killed before basic.publish charges", found["LOST"]["sentence"])

    def test_a_duplicate_in_billing(self):
        found = self.finds({"TWICE"}, *pipeline("right", "paid"), *only("killed-before"))
        self.assertIn("paid has 2 new rows where the baseline has 1", found["TWICE"]["sentence"])

    def test_the_repaired_pair_passes(self):
        summary = self.gives(0, [], *pipeline("right", "paid_once"))
        for tested in ("OffsetCommit orders in relay", "paid_once in billing", "expelled", "cancelled"):
            self.assertIn(tested, summary.partition("none lost")[0])

    def test_time_is_not_skipped_while_a_service_computes(self):
        web = ("--service", "web: " + shlex.join([sys.executable, "-c", COMPUTES_UNDER_A_WATCHDOG]))
        options = ("--request", "curl -sf localhost:5000", "--jobs", "1", *only("killed-before"))
        self.gives(0, ["passed"], *web, *options)

    def test_all_jobs_mean_the_same_broker(self):
        lister = ("--service", "lister: " + shlex.join([sys.executable, "-c", CONNECTS_TO_REDIS_LATE]))
        request = ("--request", shlex.join([sys.executable, "-c", UPLOAD]))
        self.gives(0, ["passed"], *lister, *request, "--restart", "--jobs", "2", *only("outage"))
        with gzip.open(self.folder / "out/evidence.jsonl.gz") as evidence:
            brokers = {json.loads(line)["record"]["broker"] for line in list(evidence)[1:]}
        self.assertEqual(brokers, {"RabbitMQ"})

    def test_group_that_was_replaced_holds_no_later_message(self):
        lister = ("--service", "lister: " + shlex.join([sys.executable, "-c", NEW_GROUP_AT_EACH_START]))
        # The kill comes first. The outage then loses the message, which only the dead group has not read.
        options = ("--broker", "kafka", "--jobs", "1", *only("killed-before", "long-outage"))
        self.gives(1, ["LOST"], *lister, *options, "--restart")

    def test_message_in_a_queue_that_was_replaced(self):
        """The message stays there in any case, which matters only if its work is not done."""
        lister = ("--service", "lister: " + shlex.join([sys.executable, "-c", NEW_QUEUE_AT_EACH_START]))
        request = ("--request", shlex.join([sys.executable, "-c", UPLOAD]))
        found = self.finds({"LOST"}, *lister, *request, *only("killed-before"))
        self.assertNotIn("basic.ack", found["LOST"]["sentence"])

"""Reads orders and refunds: two_inputs_worker.py BROKER HABIT. An effect is a file in done/.

With the habit `hasty`, it acknowledges a refund before the work.
"""

import json
import os
import sys
from functools import partial
from pathlib import Path

BROKER, HABIT = sys.argv[1:3]
INPUTS = ("orders", "refunds")


def handle(fields, acknowledge):
    if HABIT == "hasty" and "refund" in fields:
        acknowledge()
    Path("done", fields.get("refund") or fields["order"]).touch()
    acknowledge()


def read_redis():
    import redis

    client = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)
    for name in INPUTS:
        if not client.exists(name):
            client.xgroup_create(name, "billing", id="0", mkstream=True)
    position = "0"
    while True:
        for name, entries in client.xreadgroup(
            "billing", "only", dict.fromkeys(INPUTS, position), block=2000
        ):
            for entry, fields in entries:
                handle(fields, partial(client.xack, name, "billing", entry))
        position = ">"


def read_rabbitmq():
    import pika

    def on_message(channel, method, _, body):
        # A second basic.ack would close the channel.
        tags = [method.delivery_tag]
        handle(json.loads(body), lambda: tags and channel.basic_ack(tags.pop()))

    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    for name in INPUTS:
        channel.queue_declare(name, durable=True)
        channel.basic_consume(name, on_message)
    channel.start_consuming()


def read_sqs():
    import boto3

    sqs = boto3.client("sqs")
    urls = [sqs.get_queue_url(QueueName=name)["QueueUrl"] for name in INPUTS]
    while True:
        for url in urls:
            for message in sqs.receive_message(QueueUrl=url, WaitTimeSeconds=1).get("Messages", []):
                delete = partial(sqs.delete_message, QueueUrl=url, ReceiptHandle=message["ReceiptHandle"])
                handle(json.loads(message["Body"]), delete)


{"redis": read_redis, "rabbitmq": read_rabbitmq, "sqs": read_sqs}[BROKER]()

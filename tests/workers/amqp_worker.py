"""Consumers on pika, right and wrong: amqp_worker.py HABIT. An effect is a file in done/."""

import json
import os
import sys
import time
import uuid
from pathlib import Path

import pika

HABIT = sys.argv[1]


def handle(channel, method, properties, body):
    order = json.loads(body)["order"]
    if HABIT == "acks_first":
        channel.basic_ack(method.delivery_tag)
    if HABIT == "retries" and "x-death" not in (properties.headers or {}):
        channel.basic_reject(method.delivery_tag, requeue=False)
        return
    if order.startswith("p-"):
        channel.basic_nack(method.delivery_tag, requeue=HABIT == "requeues")
        return
    Path("done", f"{order}.{uuid.uuid4().hex}" if HABIT == "no_key" else order).touch()
    if HABIT not in ("acks_first", "auto_ack"):
        channel.basic_ack(method.delivery_tag)


def consume(connection):
    channel = connection.channel()
    arguments = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}
    channel.queue_declare("orders.dlq", durable=True)
    if HABIT == "retries":
        back = {"x-message-ttl": 600_000, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"}
        channel.queue_declare("later", durable=True, arguments=back)
        arguments["x-dead-letter-routing-key"] = "later"
    channel.queue_declare("orders", durable=True, arguments=arguments)
    channel.basic_qos(prefetch_count=10)
    channel.basic_consume("orders", handle, auto_ack=HABIT == "auto_ack")
    channel.start_consuming()
    # It returns without an error when the broker cancels the consumer.
    while HABIT == "ignores_cancel":
        connection.sleep(1)


while True:
    try:
        with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as opened:
            consume(opened)
    except pika.exceptions.AMQPError:
        time.sleep(0.1)

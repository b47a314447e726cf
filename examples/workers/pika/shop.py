"""A payment worker on RabbitMQ. With the argument `wrong`, it acknowledges before it charges."""

import json
import os
import sys
import time
import urllib.request
from typing import Any

import pika  # type: ignore[import-not-found]

ACKS_FIRST = sys.argv[1] == "wrong"


def charge(body: bytes) -> None:
    headers = {"Idempotency-Key": json.loads(body)["order"]}
    url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
    urllib.request.urlopen(urllib.request.Request(url, body, headers)).close()


def handle(channel: Any, method: Any, _properties: Any, body: bytes) -> None:
    if ACKS_FIRST:
        channel.basic_ack(method.delivery_tag)
    charge(body)
    if not ACKS_FIRST:
        channel.basic_ack(method.delivery_tag)


while True:
    try:
        # When the connection closes, RabbitMQ requeues what was not acknowledged.
        with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
            channel = connection.channel()
            channel.queue_declare("orders", durable=True)
            channel.basic_qos(prefetch_count=10)
            channel.basic_consume("orders", handle)
            channel.start_consuming()
    except (pika.exceptions.AMQPError, OSError):
        time.sleep(5)

"""Passes records from Kafka on to RabbitMQ: relay_worker.py right | commits_first"""

import contextlib
import os
import sys
import time

import pika
from confluent_kafka import Consumer, KafkaException

consumer = Consumer(
    {
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        "group.id": "relay",
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
    }
)


def forward(record):
    while True:
        try:
            with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
                channel = connection.channel()
                channel.queue_declare("charges", durable=True)
                channel.confirm_delivery()
                channel.basic_publish("", "charges", record.value(), pika.BasicProperties(delivery_mode=2))
                return
        except pika.exceptions.AMQPError:
            time.sleep(0.5)


def commit(record):
    with contextlib.suppress(KafkaException):
        consumer.commit(record, asynchronous=False)


consumer.subscribe(["orders"])
while True:
    record = consumer.poll(1)
    if record and not record.error():
        for step in (commit, forward) if sys.argv[1] == "commits_first" else (forward, commit):
            step(record)

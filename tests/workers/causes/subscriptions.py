"""Subscriptions that do not survive a restart or a broken connection."""

import json
import os
import threading
import uuid

import psycopg
from common import REPAIRED, Application, declare_queue, keep_running, publish, run
from confluent_kafka import Consumer, KafkaException, Producer

KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}


class ExclusiveQueue(Application):
    def request(self, key):
        publish({"key": key}, exchange="amq.fanout")

    def queue(self, channel):
        name = declare_queue(channel) if REPAIRED else channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(name, "amq.fanout")
        return name


class RandomGroup(Application):
    def request(self, key):
        def check(error, _):
            if error:
                raise KafkaException(error)

        producer = Producer(KAFKA)
        producer.produce("orders", json.dumps({"key": key}), on_delivery=check)
        producer.flush()

    def worker(self):
        settings = {
            "group.id": "billing" if REPAIRED else f"billing-{uuid.uuid4()}",
            "auto.offset.reset": "earliest" if REPAIRED else "latest",
            "enable.auto.commit": False,
        }
        consumer = Consumer(KAFKA | settings)
        consumer.subscribe(["orders"])
        while True:
            record = consumer.poll(5)
            if record is not None and not record.error():
                self.work(**json.loads(record.value()))
                consumer.commit(record, asynchronous=False)


class NoReconnect(Application):
    def worker(self):
        if REPAIRED:
            keep_running(self.consume)
        else:
            threading.Thread(target=self.consume).start()
            threading.Event().wait()

    def on_message(self, channel, tag, message):
        """Handles database errors, so that only the broker's connection can end the consumer."""
        try:
            super().on_message(channel, tag, message)
        except psycopg.OperationalError:
            channel.basic_reject(tag, requeue=True)


run(globals())

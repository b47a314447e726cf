"""Avro with a schema registry: avro_worker.py publish KEY... | retries | skips"""

import contextlib
import json
import os
import sys
import time
import urllib.request

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

BROKER = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
SCHEMA = {"type": "record", "name": "Order", "fields": [{"name": "order", "type": "string"}]}
CONTEXT = SerializationContext("orders", MessageField.VALUE)
registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]})


def publish(keys):
    encode = AvroSerializer(registry, json.dumps(SCHEMA))
    producer = Producer(BROKER)
    for key in keys:
        producer.produce("orders", encode({"order": key}, CONTEXT))
    producer.flush()


def charge(order):
    url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
    while True:
        with contextlib.suppress(OSError):
            request = urllib.request.Request(url, order.encode(), {"Idempotency-Key": order})
            return urllib.request.urlopen(request).close()
        time.sleep(1)


def consume(skips):
    decode = AvroDeserializer(registry)
    consumer = Consumer(BROKER | {"group.id": "payment", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    while True:
        record = consumer.poll(1)
        if not record or record.error():
            continue
        while True:
            try:
                charge(decode(record.value(), CONTEXT)["order"])
                break
            except Exception:
                if skips:
                    break
                time.sleep(1)
        with contextlib.suppress(KafkaException):
            consumer.commit(record, asynchronous=False)


if sys.argv[1] == "publish":
    publish(sys.argv[2:])
else:
    consume(sys.argv[1] == "skips")

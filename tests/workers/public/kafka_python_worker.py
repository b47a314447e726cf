"""A consumer on kafka-python that commits after its work."""

import json
import os

from kafka import KafkaConsumer
from kafka.errors import KafkaError
from service import charge

servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
consumer = KafkaConsumer("orders", bootstrap_servers=servers, group_id="payment", enable_auto_commit=False)
while True:
    try:
        batches = consumer.poll(1000)
        for records in batches.values():
            for record in records:
                charge(json.loads(record.value)["order"])
        if batches:
            consumer.commit()
    except KafkaError as error:
        print(repr(error))

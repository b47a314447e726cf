"""A consumer on kafka-python that commits after its work, and logs its rebalances."""

import json
import os

from kafka import ConsumerRebalanceListener, KafkaConsumer
from kafka.errors import KafkaError
from service import charge


class Listener(ConsumerRebalanceListener):
    def on_partitions_revoked(self, revoked):
        print("revoked", revoked)

    def on_partitions_assigned(self, assigned):
        print("assigned", assigned)


servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
consumer = KafkaConsumer(bootstrap_servers=servers, group_id="payment", enable_auto_commit=False)
consumer.subscribe(["orders"], listener=Listener())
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

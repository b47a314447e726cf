"""A Kafka consumer with a common bug: auto-commit can commit an order before it is charged.

pip install confluent-kafka
redeliver test -- python3 consumer.py
"""

import json
import os
import time
import urllib.request

from confluent_kafka import Consumer  # type: ignore[import-not-found,unused-ignore]

consumer = Consumer(
    {
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        "group.id": "payment",
        "auto.offset.reset": "earliest",
    }
)


def charge(order: str) -> None:
    """Calls the payment service until it answers. The idempotency key makes retries safe."""
    request = urllib.request.Request(
        os.environ["REDELIVER_SERVICE_URL"] + "/charges",
        json.dumps({"order": order}).encode(),
        {"Idempotency-Key": order},
    )
    while True:
        try:
            urllib.request.urlopen(request).close()
        except OSError:
            time.sleep(0.5)
        else:
            return


consumer.subscribe(["orders"])
while True:
    # poll() stores the offset, and a background thread commits it within 5 s. If the consumer dies
    # after that and before the charge, the order is lost.
    record = consumer.poll(1)
    if record is not None and not record.error():
        charge(json.loads(record.value())["order"])

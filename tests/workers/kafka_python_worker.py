"""On kafka-python, which joins its group before it names its topic. It charges twice after a kill."""

import os
import urllib.request

from kafka import KafkaConsumer

servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
for record in KafkaConsumer("orders", bootstrap_servers=servers, group_id="payment"):
    urllib.request.urlopen(os.environ["REDELIVER_SERVICE_URL"] + "/charges", record.value).close()

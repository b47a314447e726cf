"""A consumer of SQS that stops at SIGTERM: deployed_worker.py finishes|drops

With `drops`, it ignores what its last poll returns. Such a message waits for the visibility timeout.
"""

import json
import os
import signal
import sys
import threading
import urllib.request

import boto3

QUEUE = os.environ["QUEUE_URL"]
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
sqs = boto3.client("sqs")
while not stopping.is_set():
    messages = sqs.receive_message(QueueUrl=QUEUE, WaitTimeSeconds=5).get("Messages", [])
    if stopping.is_set() and sys.argv[1] == "drops":
        break
    for message in messages:
        body = json.loads(message["Body"])
        order = json.loads(body["Message"])["order"] if "Message" in body else body["order"]
        url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
        request = urllib.request.Request(url, order.encode(), {"Idempotency-Key": order})
        urllib.request.urlopen(request).close()
        sqs.delete_message(QueueUrl=QUEUE, ReceiptHandle=message["ReceiptHandle"])

"""An SQS consumer without a client library or credentials: sqs_worker.py right | deletes_first

An effect is a file in done/. It exits when anything goes wrong.
"""

import http.client
import json
import os
import sys
from pathlib import Path
from urllib.parse import urlsplit

endpoint = urlsplit(os.environ["AWS_ENDPOINT_URL"])
assert endpoint.hostname == "127.0.0.1"
connection = http.client.HTTPConnection(endpoint.netloc)


def call(action, **fields):
    headers = {"X-Amz-Target": f"AmazonSQS.{action}", "Content-Type": "application/x-amz-json-1.0"}
    connection.request("POST", "/", json.dumps({"QueueUrl": os.environ["QUEUE_URL"], **fields}).encode(), headers)
    return json.loads(connection.getresponse().read() or "{}")


Path("done").mkdir(exist_ok=True)
while True:
    for message in call("ReceiveMessage", WaitTimeSeconds=20).get("Messages", []):
        if sys.argv[1] == "deletes_first":
            call("DeleteMessage", ReceiptHandle=message["ReceiptHandle"])
        Path("done", json.loads(message["Body"])["order"]).touch()
        if sys.argv[1] == "right":
            call("DeleteMessage", ReceiptHandle=message["ReceiptHandle"])

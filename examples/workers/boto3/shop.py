"""A payment worker on SQS. With the argument `wrong`, it sends no idempotency key."""

import json
import os
import sys
import time
import urllib.request

import boto3  # type: ignore[import-not-found]
from botocore.exceptions import BotoCoreError, ClientError  # type: ignore[import-not-found]

QUEUE = os.environ["QUEUE_URL"]
sqs = boto3.client("sqs")


def charge(body: str) -> None:
    headers = {} if sys.argv[1] == "wrong" else {"Idempotency-Key": json.loads(body)["order"]}
    url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
    urllib.request.urlopen(urllib.request.Request(url, body.encode(), headers)).close()


while True:
    try:
        for message in sqs.receive_message(QueueUrl=QUEUE, WaitTimeSeconds=20).get("Messages", []):
            charge(message["Body"])
            sqs.delete_message(QueueUrl=QUEUE, ReceiptHandle=message["ReceiptHandle"])
    except (BotoCoreError, ClientError, OSError):
        # The message comes again after its visibility timeout.
        time.sleep(1)

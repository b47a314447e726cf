"""Consumers on boto3, right and wrong: sqs_worker.py HABIT. An effect is a file in done/."""

import contextlib
import json
import os
import socket
import sys
import time
import uuid
from pathlib import Path

import boto3
from botocore.exceptions import BotoCoreError, ClientError

HABIT = sys.argv[1]
QUEUE = os.environ["QUEUE_URL"]

if HABIT == "looks_around":
    with contextlib.suppress(OSError):
        socket.create_connection(("127.0.0.1", int(sys.argv[2])), timeout=2).close()
    Path("variables.json").write_text(json.dumps(dict(os.environ)))

sqs = boto3.client("sqs")


def handle(message):
    order = json.loads(message["Body"])["order"]
    if order.startswith("p-"):
        return
    if HABIT == "deletes_first":
        sqs.delete_message(QueueUrl=QUEUE, ReceiptHandle=message["ReceiptHandle"])
    Path("done", f"{order}.{uuid.uuid4().hex}" if HABIT == "no_key" else order).touch()
    if HABIT not in ("deletes_first", "never_deletes"):
        sqs.delete_message(QueueUrl=QUEUE, ReceiptHandle=message["ReceiptHandle"])


while True:
    try:
        reply = sqs.receive_message(QueueUrl=QUEUE, MaxNumberOfMessages=10, WaitTimeSeconds=20)
        for each in reply.get("Messages", []):
            handle(each)
    except (BotoCoreError, ClientError):
        time.sleep(1)

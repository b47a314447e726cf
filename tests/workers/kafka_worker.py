"""Consumers on confluent-kafka, right and wrong: kafka_worker.py HABIT [setting=value ...]"""

import contextlib
import json
import os
import select
import socket
import sys
import threading
import time
import urllib.request
import uuid
from pathlib import Path

import redis
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

HABIT = sys.argv[1]
BROKER = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
SETTINGS = {"group.id": "payment", "enable.auto.commit": HABIT.startswith("auto")}
if HABIT == "takes_a_new_group":
    SETTINGS["group.id"] += f"-{uuid.uuid4()}"
consumer = Consumer(BROKER | SETTINGS | dict(each.split("=") for each in sys.argv[2:]))


def order_of(record):
    return json.loads(record.value())["order"]


def try_to_charge(record):
    headers = {} if HABIT == "no_key" else {"Idempotency-Key": order_of(record)}
    url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
    request = urllib.request.Request(url, record.value(), headers)
    try:
        urllib.request.urlopen(request).close()
    except OSError:
        return False
    return True


def charge(record):
    while not try_to_charge(record):
        time.sleep(0.5)


def commit(record):
    with contextlib.suppress(KafkaException):
        consumer.commit(record, asynchronous=False)


def records(*topics):
    consumer.subscribe(list(topics or ["orders"]))
    while True:
        record = consumer.poll(1)
        if record and not record.error():
            yield record


def right():
    for record in records():
        charge(record)
        commit(record)


def reads_two_topics():
    for record in records("orders", "refunds"):
        charge(record)
        commit(record)


def drops_poison():
    """It reads the topic in TOPIC. With RETRY, it forwards the poison message there first."""
    producer, retry = Producer(BROKER), os.environ.get("RETRY")
    for record in records(*filter(None, (os.environ["TOPIC"], retry))):
        if not order_of(record).startswith("p-"):
            charge(record)
        elif retry and record.topic() != retry:
            producer.produce(retry, record.value())
            producer.flush()
        commit(record)


def assigns_by_hand():
    consumer.assign([TopicPartition("orders", 0)])
    while True:
        record = consumer.poll(1)
        if record and not record.error():
            charge(record)
            commit(record)


def never_fetches():
    def hold(_, partitions):
        consumer.assign(partitions)
        consumer.pause(partitions)

    consumer.subscribe(["orders"], on_assign=hold)
    while True:
        consumer.poll(1)


def auto_commit():
    for record in records():
        charge(record)


def auto_commit_and_print():
    for record in records():
        print("charged", order_of(record))


def prints_record():
    for record in records():
        parts = (record.partition(), record.offset(), record.key(), record.value(), record.headers())
        with Path("records.txt").open("a") as file:
            print(*parts, file=file)
        commit(record)


def waits_unseen():
    """It commits first, and then waits longer than its session for something that no clock can skip."""
    ours, theirs = socket.socketpair()
    for record in records():
        commit(record)
        if os.fork() == 0:
            os.dup2(theirs.fileno(), 1)
            os.execve("/bin/sh", ["sh", "-c", "sleep 0.7; echo"], {"PATH": os.defpath})
        select.select([ours], [], [])
        ours.recv(1)
        charge(record)


def hangs_after_error():
    for record in records():
        if not try_to_charge(record):
            threading.Event().wait()
        commit(record)


def skips_a_record_after_an_error():
    has_failed = False
    for record in records():
        if has_failed:
            has_failed = False
            continue
        has_failed = not try_to_charge(record)
        if has_failed:
            charge(record)
        commit(record)


def commits_after_timeout():
    socket.setdefaulttimeout(3)
    for record in records():
        try_to_charge(record)
        commit(record)


def marks_in_redis_first():
    store = redis.Redis.from_url(os.environ["REDIS_URL"])
    for record in records():
        if store.set("seen:" + order_of(record), 1, nx=True, ex=86400):
            charge(record)
        commit(record)


def forwards():
    """A failure goes to a retry topic, and after ten minutes there to the dead-letter topic."""
    producer = Producer(BROKER)
    consumer.subscribe(["orders"] if HABIT == "forwards_to_others" else ["orders", "orders.retry"])
    due = None
    while True:
        if due and time.time() >= due:
            consumer.resume(consumer.assignment())
            due = None
        record = consumer.poll(1)
        if not record or record.error():
            continue
        is_retry = record.topic() == "orders.retry"
        if is_retry and time.time() < record.timestamp()[1] / 1000 + 600:
            place = TopicPartition(record.topic(), record.partition(), record.offset())
            consumer.pause([place])
            consumer.seek(place)
            due = record.timestamp()[1] / 1000 + 600
            continue
        if order_of(record).startswith("p-") or not try_to_charge(record):
            topic = "orders.dlq" if is_retry or HABIT == "gives_up" else "orders.retry"
            producer.produce(topic, record.value())
            producer.flush()
        commit(record)


def retries_in_place():
    """A poison message is dropped. One with `seconds` is tried for that long, and then set aside."""
    producer = Producer(BROKER)
    for record in records():
        if not order_of(record).startswith("p-"):
            charge(record)
        elif seconds := json.loads(record.value()).get("seconds"):
            time.sleep(seconds)
            producer.produce("orders.dlq", record.value())
            producer.flush()
        commit(record)


def copies_in_transactions():
    producer = Producer(BROKER | {"transactional.id": "copier"})
    producer.init_transactions()
    for record in records():
        producer.begin_transaction()
        producer.produce("copies", record.value())
        producer.flush()
        if HABIT == "offsets_in_transaction":
            after = TopicPartition(record.topic(), record.partition(), record.offset() + 1)
            producer.send_offsets_to_transaction([after], consumer.consumer_group_metadata())
        producer.commit_transaction()
        if HABIT == "offsets_after_transaction":
            commit(record)


SAME_LOOP = {
    "no_key": right,
    "takes_a_new_group": right,
    "forwards_to_others": forwards,
    "gives_up": forwards,
    "offsets_in_transaction": copies_in_transactions,
    "offsets_after_transaction": copies_in_transactions,
}
(SAME_LOOP.get(HABIT) or globals()[HABIT])()

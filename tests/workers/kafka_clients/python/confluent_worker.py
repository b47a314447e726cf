"""Consumers on confluent-kafka that invite false alarms: confluent_worker.py HABIT [setting=value ...]"""

import os
import socket
import struct
import subprocess
import sys
import threading
import time
from pathlib import Path

from confluent_kafka import OFFSET_END, Consumer, KafkaException, Producer, TopicPartition
from service import charge

ADDRESS = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
BROKER = {"bootstrap.servers": ADDRESS}
SETTINGS = {"group.id": "payment", "enable.auto.commit": False}
consumer = Consumer(BROKER | SETTINGS | dict(each.split("=") for each in sys.argv[2:]))


def note(line):
    """Leaves evidence for the test that the situation has occurred."""
    with Path("notes.txt").open("a") as file:
        print(line, file=file)


def is_record(polled):
    return polled is not None and not polled.error()


def records():
    consumer.subscribe(["orders"])
    while True:
        if is_record(record := consumer.poll(1)):
            yield record


def commit(record):
    try:
        consumer.commit(record, asynchronous=False)
    except KafkaException:
        return False
    return True


def right():
    for record in records():
        charge(record.value(), record.key())
        commit(record)


def commits_first():
    for record in records():
        commit(record)
        time.sleep(1.5)
        charge(record.value(), record.key())


def waits_unseen():
    """It has no idempotency key, so it charges twice if its session ends during the wait."""
    for record in records():
        # Without the preloaded clock, the child is like a server that redeliver does not see.
        subprocess.run(["sleep", "3"], env={"PATH": os.defpath}, check=True)
        charge(record.value())
        commit(record)


def watches_clock():
    def note_jumps():
        before = time.monotonic()
        while True:
            time.sleep(0.5)
            now = time.monotonic()
            note(now - before)
            before = now

    threading.Thread(target=note_jumps, daemon=True).start()
    right()


def join_and_fall_silent():
    """Sends a JoinGroup of version 0 for a member that never syncs or sends a heartbeat."""

    def string(text):
        return struct.pack(">h", len(text)) + text.encode()

    subscription = struct.pack(">hi", 0, 1) + string("orders") + struct.pack(">i", -1)
    header = struct.pack(">hhi", 11, 0, 1) + string("silent")
    member = string("payment") + struct.pack(">i", 45_000) + string("") + string("consumer")
    protocols = struct.pack(">i", 1) + string("range") + struct.pack(">i", len(subscription)) + subscription
    request = header + member + protocols
    host, port = ADDRESS.rsplit(":", 1)
    connection = socket.create_connection((host, int(port)))
    connection.sendall(struct.pack(">i", len(request)) + request)
    return connection


def joins_twice():
    """After a refused commit it joins under two ids and uses only one, as the Java client sometimes does."""
    connections = []
    for record in records():
        charge(record.value(), record.key())
        if not commit(record):
            connections.append(join_and_fall_silent())
            note("joined twice")


def never_commits():
    for record in records():
        charge(record.value(), record.key())


def copies_in_transactions():
    """It exits when another producer with its transactional.id fences it."""
    producer = Producer(BROKER | {"transactional.id": "copier"})
    producer.init_transactions()
    for record in records():
        producer.begin_transaction()
        producer.produce("copies", record.value())
        producer.flush()
        after = TopicPartition(record.topic(), record.partition(), record.offset() + 1)
        producer.send_offsets_to_transaction([after], consumer.consumer_group_metadata())
        producer.commit_transaction()


def fetches_without_owning():
    """While another member has the partition, it fetches the records and drops them.

    librdkafka does that for a moment after a rebalance. A second consumer makes the moment last.
    """
    bystander = Consumer(BROKER | SETTINGS)

    def on_assign(_, partitions):
        bystander.assign([] if partitions else [TopicPartition("orders", 0, OFFSET_END)])

    consumer.subscribe(["orders"], on_assign=on_assign)
    while True:
        if is_record(bystander.poll(0)):
            note("dropped a record")
        if is_record(record := consumer.poll(1)):
            charge(record.value(), record.key())
            commit(record)


globals()[sys.argv[1]]()

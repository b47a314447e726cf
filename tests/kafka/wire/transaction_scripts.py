"""Scripts about transactions."""

from __future__ import annotations

from typing import Any

from batches import Producer, batch
from client import LATEST, READ_COMMITTED, Client, offsets
from codec import Message
from conversation import levels_of, wait_for
from group_scripts import ClassicMember


class Transactions:
    def __init__(self, client: Client, producer: Producer) -> None:
        self.client, self.producer = client, producer
        self.identity = {
            "TransactionalId": producer.transactional_id,
            "ProducerId": producer.id,
            "ProducerEpoch": producer.epoch,
        }

    def but(self, **changes: Any) -> Transactions:
        return Transactions(self.client, self.producer._replace(**changes))

    def add(self, label: str, *topics: str) -> None:
        request = self.identity | {"Topics": [{"Name": topic, "Partitions": [0]} for topic in topics]}
        self.client.ask(label, "AddPartitionsToTxn", **{f"V3AndBelow{k}": v for k, v in request.items()})

    def produce(self, label: str, topic: str, sequence: int) -> None:
        records = batch(b"a", producer=self.producer, sequence=sequence)
        self.client.produce(label, topic, records, TransactionalId=self.producer.transactional_id)

    def add_offsets(self, label: str, group: str) -> None:
        self.client.ask(label, "AddOffsetsToTxn", GroupId=group, **self.identity)

    def commit_offsets(self, label: str, group: str, topics: list[Message], **member: Any) -> None:
        self.client.ask(label, "TxnOffsetCommit", GroupId=group, Topics=topics, **self.identity, **member)

    def end(self, label: str, commits: bool = True) -> None:
        self.client.ask(label, "EndTxn", Committed=commits, **self.identity)


def start(client: Client, label: str, **more: Any) -> Transactions:
    return Transactions(client, client.init_producer(label, client.transactional_id(), **more))


def wait_for_marker(client: Client, topic: str, end: int) -> None:
    wait_for("the marker", lambda: client.end_offset(topic, IsolationLevel=READ_COMMITTED) >= end)


def read_both_ways(client: Client, label: str, topic: str, offset: int = 0) -> None:
    for level, name in enumerate(("uncommitted", "committed")):
        client.fetch(f"{label}, read {name}", topic, offset, IsolationLevel=level)
        client.list_offset(f"{label}, read {name}", topic, LATEST, IsolationLevel=level)


def commit_and_abort(client: Client) -> None:
    topic, producer = client.topic(), start(client, "new id")
    producer.end("nothing begun")
    producer.produce("partition not added", topic, 0)
    producer.add("one of two topics is unknown", topic, client.name("no"))
    producer.add("first", topic)
    producer.produce("first", topic, 0)
    producer.produce("duplicate", topic, 0)
    plain = batch(b"a", producer=producer.producer._replace(transactional_id=None), sequence=1)
    client.produce("outside its open transaction", topic, plain)
    client.produce("another producer", topic, batch(b"plain"))
    read_both_ways(client, "open", topic)
    producer.end("commit")
    wait_for_marker(client, topic, 3)
    producer.end("commit again")
    producer.end("abort after the commit", commits=False)
    read_both_ways(client, "committed", topic)
    producer.add("second", topic)
    producer.produce("second", topic, 1)
    producer.end("abort", commits=False)
    wait_for_marker(client, topic, 5)
    producer.end("commit after the abort")
    producer.produce("after the abort", topic, 2)
    client.produce("another producer again", topic, batch(b"plain"))
    read_both_ways(client, "aborted", topic)
    read_both_ways(client, "past the aborted records", topic, 5)


def fencing(client: Client) -> None:
    topic, group = client.topic(), client.group()
    client.init_producer("empty id", "")
    start(client, "long timeout", TransactionTimeoutMs=10**8)
    start(client, "no timeout", TransactionTimeoutMs=0)
    old = start(client, "first instance")
    old.add("first instance", topic)
    old.produce("first instance", topic, 0)
    new = start(client, "second instance")
    wait_for_marker(client, topic, 2)
    for label, producer in {
        "fenced": old,
        "wrong producer id": new.but(id=new.producer.id + 10**6),
        "unknown transactional id": new.but(transactional_id=client.name("no")),
    }.items():
        producer.add(label, topic)
        producer.produce(label, topic, 1)
        producer.add_offsets(label, group)
        producer.commit_offsets(label, group, offsets(topic, 1))
        producer.end(label)
    client.fetch("aborted by the second instance", topic, 0, IsolationLevel=READ_COMMITTED)
    if client.version("InitProducerId") >= 3:
        current = {"ProducerId": new.producer.id, "ProducerEpoch": new.producer.epoch}
        start(client, "fenced", **current | {"ProducerEpoch": old.producer.epoch})
        start(client, "next epoch", **current)
        start(client, "next epoch, after a lost response", **current)
        start(client, "id without an epoch", ProducerId=new.producer.id)


def transaction_timeout(client: Client) -> None:
    topic, producer = client.topic(), start(client, "short timeout", TransactionTimeoutMs=2000)
    producer.add("in time", topic)
    producer.produce("in time", topic, 0)
    wait_for_marker(client, topic, 2)
    producer.produce("too late", topic, 1)
    producer.end("too late")
    read_both_ways(client, "timed out", topic)


def offsets_in_transactions(client: Client) -> None:
    topic, group, producer = client.topic(partitions=2), client.group(), start(client, "new id")
    producer.commit_offsets("group not added", group, offsets(topic, 1))
    producer.add_offsets("first", group)
    producer.commit_offsets("without a member", group, offsets(topic, 2, metadata="note"))
    producer.commit_offsets("unknown topic", group, offsets(client.name("no"), 2))
    client.committed("pending", group, topic)
    client.committed("pending, stable required", group, topic, stable=True)
    producer.end("commit")
    client.wait_for_stable_offsets(group, topic)
    client.committed("committed", group, topic, stable=True)

    member = ClassicMember(client, group)
    member.join("consumer")
    member.sync("consumer", member)
    producer.add_offsets("second", group)
    for label, (name, generation) in {
        "member": (member.id, member.generation),
        "stale generation": (member.id, 0),
        "unknown member": ("nobody", member.generation),
    }.items():
        identity = {"MemberId": name, "GenerationIdOrMemberEpoch": generation}
        producer.commit_offsets(label, group, offsets(topic, 5), **identity)
    producer.end("abort", commits=False)
    client.wait_for_stable_offsets(group, topic)
    client.committed("aborted", group, topic, stable=True)


SCRIPTS = {
    commit_and_abort: levels_of("Fetch"),
    fencing: levels_of("Produce"),
    # Our broker looks for expired transactions every 10 s, like Kafka by default, so this runs only once.
    transaction_timeout: levels_of("Fetch")[-1:],
    offsets_in_transactions: levels_of("OffsetFetch"),
}

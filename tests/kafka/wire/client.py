"""The requests that several scripts send, with the values that most of them need."""

from __future__ import annotations

from typing import Any

from batches import Producer
from codec import Message
from conversation import Conversation, error_codes, wait_for

LATEST, EARLIEST, LARGEST_TIMESTAMP = -1, -2, -3
READ_COMMITTED = 1
GROUP, TRANSACTION = 0, 1


def new_topic(name: str, partitions: int = 1, factor: int = 1, configs: dict | None = None) -> Message:
    entries = [{"Name": key, "Value": value} for key, value in (configs or {}).items()]
    return {"Name": name, "NumPartitions": partitions, "ReplicationFactor": factor, "Configs": entries}


def fetch_request(topic: str, offset: int, partition: int = 0, limit: int = 1 << 20) -> Message:
    wanted = {"Partition": partition, "FetchOffset": offset, "PartitionMaxBytes": limit}
    return {"Topics": [{"Topic": topic, "Partitions": [wanted]}]}


def produce_request(topic: str, records: bytes | None, partition: int = 0) -> Message:
    data = [{"Name": topic, "PartitionData": [{"Index": partition, "Records": records}]}]
    return {"Acks": -1, "TimeoutMs": 10_000, "TopicData": data}


def offsets(topic: str, offset: int, partition: int = 0, metadata: str | None = "") -> list[Message]:
    entry = {"PartitionIndex": partition, "CommittedOffset": offset, "CommittedMetadata": metadata}
    return [{"Name": topic, "Partitions": [entry]}]


class Client(Conversation):
    def topic(self, word: str = "orders", partitions: int = 1, configs: dict | None = None) -> str:
        name = self.name(word)
        created = self.ask(None, "CreateTopics", Topics=[new_topic(name, partitions, configs=configs)])
        self.topic_ids[name] = created["Topics"][0]["TopicId"]
        self.wait_for_partition(name, partitions - 1)
        return name

    def wait_for_partition(self, topic: str, last: int = 0) -> None:
        wait_for(
            f"the leaders of {topic}",
            lambda: all(self.end_offset(topic, partition) >= 0 for partition in range(last + 1)),
        )

    def group(self, word: str = "payment") -> str:
        """Kafka creates the topic for offsets when a client first looks for a coordinator."""
        self.ask(None, "FindCoordinator", CoordinatorKeys=[self.name(word)], KeyType=GROUP)
        self.committed(None, self.name(word), None)
        return self.name(word)

    def transactional_id(self, word: str = "copier") -> str:
        self.ask(None, "FindCoordinator", CoordinatorKeys=[self.name(word)], KeyType=TRANSACTION)
        return self.name(word)

    def produce(
        self, label: str | None, topic: str, records: bytes | None, partition: int = 0, **more: Any
    ) -> Message:
        return self.ask(label, "Produce", **produce_request(topic, records, partition) | more)

    def fetch(self, label: str | None, topic: str, offset: int, partition: int = 0, **more: Any) -> Message:
        return self.ask(label, "Fetch", **fetch_request(topic, offset, partition) | more)

    def list_offset(self, label: str | None, topic: str, time: int, partition: int = 0, **more: Any) -> int:
        wanted = [{"Name": topic, "Partitions": [{"PartitionIndex": partition, "Timestamp": time}]}]
        response = self.ask(label, "ListOffsets", ReplicaId=-1, Topics=wanted, **more)
        return response["Topics"][0]["Partitions"][0]["Offset"]

    def end_offset(self, topic: str, partition: int = 0, **more: Any) -> int:
        return self.list_offset(None, topic, LATEST, partition, **more)

    def commit(
        self, label: str | None, group: str, topics: list[Message], member: str = "", epoch: int = -1
    ) -> Message:
        identity = {"GroupId": group, "MemberId": member, "GenerationIdOrMemberEpoch": epoch}
        return self.ask(label, "OffsetCommit", Topics=topics, **identity)

    def committed(
        self, label: str | None, group: str, topic: str | None, stable: bool = False, **member: Any
    ) -> Message:
        """Asks for partitions 0 and 1, or without a topic for all offsets of the group."""
        wanted = {"GroupId": group, "Topics": topic and [{"Name": topic, "PartitionIndexes": [0, 1]}]}
        return self.ask(label, "OffsetFetch", **wanted, Groups=[wanted | member], RequireStable=stable)

    def wait_for_stable_offsets(self, group: str, topic: str) -> None:
        wait_for("stable offsets", lambda: not any(error_codes(self.committed(None, group, topic, True))))

    def init_producer(self, label: str | None, name: str | None = None, **more: Any) -> Producer:
        request = {"TransactionalId": name, "TransactionTimeoutMs": 60_000} | more
        response = self.ask(label, "InitProducerId", **request)
        return Producer(response["ProducerId"], response["ProducerEpoch"], name)

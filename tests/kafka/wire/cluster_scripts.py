"""Scripts about connecting, metadata and the administration of topics."""

from __future__ import annotations

import struct

from batches import batch
from client import GROUP, TRANSACTION, Client, new_topic, offsets
from codec import definition
from conversation import OFFERED, levels_of, wait_for

TOPIC_RESOURCE, BROKER_RESOURCE = 2, 4


def api_versions(client: Client) -> None:
    software = {"ClientSoftwareName": "script", "ClientSoftwareVersion": "1"}
    response = client.ask("all versions", "ApiVersions", **software)
    ranges = {
        each["ApiKey"]: range(each["MinVersion"], each["MaxVersion"] + 1) for each in response["ApiKeys"]
    }
    served = {
        api: [version for version in offered if version in ranges[definition(f"{api}Request")["apiKey"]]]
        for api, offered in OFFERED.items()
    }
    client.note("the versions that we serve", "ApiVersions", served)
    # A client tries its newest version first. The refusal has version 0.
    client.connection.send("ApiVersions", 99, software)
    client.note("version from the future", "ApiVersions", client.connection.receive("ApiVersions", 0), 0)


def sasl(client: Client) -> None:
    def handshake(label: str, mechanism: str, version: int) -> None:
        client.connection = client.connect(client.broker.sasl_port)
        client.connection.send("SaslHandshake", version, {"Mechanism": mechanism})
        client.note(label, "SaslHandshake", client.connection.receive("SaslHandshake", version), version)

    token = b"\0shop\0secret"
    handshake("unknown mechanism", "SCRAM-SHA-256", client.version("SaslHandshake"))
    handshake("PLAIN with a bare token", "PLAIN", 0)
    client.connection.socket.sendall(struct.pack(">i", len(token)) + token)
    client.note("bare token", "SaslHandshake", {"Frame": client.connection.frame()}, 0)
    handshake("PLAIN", "PLAIN", 1)
    client.ask("right password", "SaslAuthenticate", AuthBytes=token)
    client.ask("after authentication", "SaslAuthenticate", AuthBytes=token)
    handshake("PLAIN again", "PLAIN", 1)
    client.ask("wrong password", "SaslAuthenticate", AuthBytes=b"\0shop\0wrong")


def coordinators(client: Client) -> None:
    for label, key, kind in (("of a group", "payment", GROUP), ("of a transaction", "copier", TRANSACTION)):
        name = client.name(key)
        client.ask(label, "FindCoordinator", Key=name, CoordinatorKeys=[name], KeyType=kind)
    client.ask("brokers", "DescribeCluster")
    client.ask("controllers", "DescribeCluster", EndpointType=2)
    client.ask("with authorized operations", "DescribeCluster", IncludeClusterAuthorizedOperations=True)


def metadata(client: Client) -> None:
    topic, version = client.topic(partitions=2), client.version("Metadata")
    client.ask("one topic", "Metadata", Topics=[{"Name": topic}])
    client.ask("one topic twice", "Metadata", Topics=[{"Name": topic}] * 2)
    client.ask("empty list", "Metadata", Topics=[])
    client.ask("invalid name", "Metadata", Topics=[{"Name": client.name("a b")}])
    if version >= 1:
        client.ask("all topics", "Metadata", Topics=None)
    if version >= 4:
        client.ask(
            "unknown topic", "Metadata", Topics=[{"Name": client.name("no")}], AllowAutoTopicCreation=False
        )
    if version >= 12:
        uuid = client.ask(None, "Metadata", Topics=[{"Name": topic}])["Topics"][0]["TopicId"]
        client.ask("by id", "Metadata", Topics=[{"Name": None, "TopicId": uuid}])
        client.ask("unknown id", "Metadata", Topics=[{"Name": None, "TopicId": b"7" * 16}])
    fresh = [{"Name": client.name("fresh")}]
    client.ask("creating a topic", "Metadata", Topics=fresh)
    client.wait_for_partition(client.name("fresh"))
    client.ask("created topic", "Metadata", Topics=fresh)


def creation(client: Client) -> None:
    def create(label: str, *topics: dict, **more: object) -> None:
        client.ask(label, "CreateTopics", Topics=list(topics), **more)

    topic, other = client.name("orders"), client.name("other")
    create("new", new_topic(topic, 2, configs={"retention.ms": "86400000"}))
    create("only validated", new_topic(other, 2), validateOnly=True)
    create("exists", new_topic(topic))
    create("invalid name", new_topic(client.name("a b")))
    create("no partitions", new_topic(other, 0))
    create("no replicas", new_topic(other, factor=0))
    create("bad value", new_topic(other, configs={"max.message.bytes": "many"}))
    create("three replicas", new_topic(other, factor=3), validateOnly=True)
    create("unknown setting", new_topic(other, configs={"colour": "red"}), validateOnly=True)
    create("named twice", new_topic(client.name("twice")), new_topic(client.name("twice")))
    create("defaults", new_topic(other, -1, -1), validateOnly=True)
    assignments = [{"PartitionIndex": index, "BrokerIds": [1]} for index in range(3)]
    create("assigned", new_topic(other, -1, -1) | {"Assignments": assignments}, validateOnly=True)


def growth_and_deletion(client: Client) -> None:
    def grow(label: str, name: str, count: int, **more: object) -> None:
        wanted = [{"Name": name, "Count": count, "Assignments": None}]
        client.ask(label, "CreatePartitions", Topics=wanted, TimeoutMs=10_000, **more)

    topic, group = client.topic(), client.group()
    client.produce(None, topic, batch(b"old"))
    grow("only validated", topic, 3, ValidateOnly=True)
    grow("to two", topic, 2)
    client.wait_for_partition(topic, 1)
    grow("to two again", topic, 2)
    grow("to one", topic, 1)
    grow("unknown topic", client.name("no"), 2)
    client.commit(None, group, offsets(topic, 1))
    client.ask("existing topic", "DeleteTopics", TopicNames=[topic], TimeoutMs=10_000)
    wait_for("the deletion", lambda: client.end_offset(topic) < 0)
    client.ask("deleted topic", "DeleteTopics", TopicNames=[topic], TimeoutMs=10_000)
    wait_for("the offsets to go", lambda: not client.committed(None, group, None)["Groups"][0]["Topics"])
    client.topic()
    end = client.fetch(None, topic, 0)
    client.note("topic created again", "Fetch", end, OFFERED["Fetch"][-1])


def configuration(client: Client) -> None:
    def describe(label: str, kind: int, name: str, keys: list[str] | None) -> None:
        resource = {"ResourceType": kind, "ResourceName": name, "ConfigurationKeys": keys}
        client.ask(label, "DescribeConfigs", Resources=[resource])

    topic = client.topic(configs={"retention.ms": "86400000"})
    describe("set for the topic", TOPIC_RESOURCE, topic, ["retention.ms"])
    for key in ("cleanup.policy", "max.message.bytes", "message.timestamp.type", "colour"):
        describe(key, TOPIC_RESOURCE, topic, [key])
    for key in ("auto.create.topics.enable", "default.replication.factor", "message.max.bytes"):
        describe(key, BROKER_RESOURCE, "1", [key])
    describe("unknown topic", TOPIC_RESOURCE, client.name("no"), None)


SCRIPTS = {
    api_versions: levels_of("ApiVersions"),
    sasl: levels_of("SaslAuthenticate"),
    coordinators: levels_of("FindCoordinator"),
    metadata: levels_of("Metadata"),
    creation: levels_of("CreateTopics"),
    growth_and_deletion: levels_of("DeleteTopics"),
    configuration: levels_of("DescribeConfigs"),
}

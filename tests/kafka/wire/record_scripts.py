"""Scripts that produce and fetch, without transactions."""

from __future__ import annotations

from batches import COMPRESSIONS, CONTROL, TIMESTAMP, batch
from client import EARLIEST, LARGEST_TIMESTAMP, LATEST, Client, fetch_request, produce_request
from conversation import levels_of, wait_for


def produce_and_fetch(client: Client) -> None:
    topic, unknown = client.topic(partitions=2), client.name("no")
    client.fetch("empty log", topic, 0)
    client.produce("three records", topic, batch(b"a", b"b", b"c"))
    client.produce("tombstone with acks=1", topic, batch(None), Acks=1)
    client.connection.send(
        "Produce", client.version("Produce"), produce_request(topic, batch(b"e")) | {"Acks": 0}
    )
    wait_for("the record with acks=0", lambda: client.end_offset(topic) == 5)
    client.fetch("from the start", topic, 0)
    client.fetch("inside a batch", topic, 1)
    client.fetch("at the end", topic, 5)
    client.fetch("past the end", topic, 6)
    client.fetch("negative offset", topic, -5)
    client.fetch("unknown topic", unknown, 0)
    client.fetch("unknown partition", topic, 0, 2)
    client.ask("partition limit below one batch", "Fetch", **fetch_request(topic, 0, limit=1))
    client.fetch("response limit below one batch", topic, 0, MaxBytes=1)
    client.fetch("wait runs out", topic, 5, MinBytes=1, MaxWaitMs=20)
    client.fetch("asking for a session", topic, 5, SessionEpoch=0)
    client.ask("no topics", "Fetch")

    held = client.ask_later(
        "woken by a record", "Fetch", **fetch_request(topic, 0, 1), MinBytes=1, MaxWaitMs=20_000
    )
    client.produce("second partition", topic, batch(b"f"), 1)
    held()
    both = fetch_request(topic, 0)
    both["Topics"][0]["Partitions"] += fetch_request(topic, 0, 1)["Topics"][0]["Partitions"]
    client.ask("two partitions", "Fetch", **both)
    client.ask("two partitions and room for one batch", "Fetch", **both, MaxBytes=1)
    newer = fetch_request(topic, 5)
    newer["Topics"][0]["Partitions"][0]["CurrentLeaderEpoch"] = 1
    client.ask("newer leader epoch", "Fetch", **newer)


def refused_batches(client: Client) -> None:
    topic, good = client.topic(configs={"max.message.bytes": "1000"}), batch(b"a")
    client.produce("unknown topic", client.name("no"), good)
    client.produce("unknown partition", topic, good, 1)
    client.produce("acks=2", topic, good, Acks=2)
    client.produce("unknown topic with acks=0", client.name("no"), good, Acks=0)
    client.produce("too large", topic, batch(b"x" * 1000))
    client.produce("wrong checksum", topic, good[:-1] + b"?")
    client.produce("cut off", topic, good[:-3])
    client.produce("no batch", topic, b"")
    client.produce("no records", topic, batch())
    client.produce("two batches", topic, good + good)
    client.produce("control batch", topic, batch(b"a", flags=CONTROL))
    client.produce("after the refusals", topic, good)


def compressions(client: Client) -> None:
    topic = client.topic()
    for name in COMPRESSIONS:
        # Clients do not send zstd before Produce 7, or get it before Fetch 10.
        if name != "zstd" or client.version("Fetch") >= 10:
            start = client.end_offset(topic)
            client.produce(name, topic, batch(b"a" * 500, b"b" * 500, compression=name))
            client.fetch(name, topic, start)
    client.produce(None, topic, batch(b"a" * 500, compression="zstd"))
    client.fetch("zstd in any version", topic, client.end_offset(topic) - 1)
    client.produce("zstd in any version", topic, batch(b"a" * 500, compression="zstd"))


def idempotence(client: Client) -> None:
    def send(label: str, sequence: int, epoch: int = 0, count: int = 1) -> None:
        records = batch(*[b"a"] * count, producer=producer._replace(epoch=epoch), sequence=sequence)
        client.produce(label, topic, records)

    topic, producer = client.topic(), client.init_producer("without a transactional id")
    send("first sequence is not 0 in an empty log", 3)
    producer = client.init_producer("another producer")
    send("first", 0, count=2)
    send("duplicate", 0, count=2)
    send("overlap", 1, count=2)
    send("gap", 5)
    for sequence in range(2, 7):
        send(f"sequence {sequence}", sequence)
    send("duplicate of the fifth last batch", 2)
    send("duplicate of the sixth last batch", 0, count=2)
    send("new epoch that does not start at 0", 7, epoch=1)
    send("new epoch", 0, epoch=1)
    send("old epoch", 7)
    send("no sequence", -1, epoch=1)
    producer = client.init_producer("with its old id", ProducerId=producer.id, ProducerEpoch=1)
    send("first sequence is not 0", 3)
    client.fetch("what was stored", topic, 0)


def offset_lookups(client: Client) -> None:
    def end_of_epoch(label: str, name: str, epoch: int) -> None:
        wanted = [{"Topic": name, "Partitions": [{"Partition": 0, "LeaderEpoch": epoch}]}]
        client.ask(label, "OffsetForLeaderEpoch", ReplicaId=-1, Topics=wanted)

    topic = client.topic()
    times = {"earliest": EARLIEST, "latest": LATEST, "before all": 0, "after all": TIMESTAMP + 1000}
    if client.version("ListOffsets") >= 7:
        times["largest timestamp"] = LARGEST_TIMESTAMP
    for label, time in times.items():
        client.list_offset(f"{label} in an empty log", topic, time)
    end_of_epoch("empty log", topic, 0)
    client.produce(None, topic, batch(b"a", b"b", b"c"))
    client.produce(None, topic, batch(b"d", b"e", timestamp=TIMESTAMP + 100, compression="gzip"))
    client.produce(None, topic, batch(b"f", timestamp=TIMESTAMP + 50))
    times |= {"exact": TIMESTAMP + 10, "between": TIMESTAMP + 50, "compressed": TIMESTAMP + 105}
    for label, time in times.items():
        client.list_offset(label, topic, time)
    client.list_offset("unknown topic", client.name("no"), LATEST)
    client.list_offset("unknown partition", topic, LATEST, 1)
    end_of_epoch("current epoch", topic, 0)
    end_of_epoch("later epoch", topic, 1)
    end_of_epoch("no epoch", topic, -1)
    end_of_epoch("unknown topic", client.name("no"), 0)


SCRIPTS = {
    produce_and_fetch: levels_of("Fetch"),
    refused_batches: levels_of("Produce"),
    compressions: levels_of("Fetch"),
    idempotence: levels_of("Produce"),
    offset_lookups: levels_of("ListOffsets"),
}

"""Scripts about consumer groups in both protocols, and their offsets."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from client import Client, offsets
from codec import Message
from conversation import levels_of, wait_for

MEMBER_ID_REQUIRED = 79
# A subscription of version 0 to no topics, without user data.
SUBSCRIPTION = b"\0\0" + b"\0\0\0\0" + b"\xff\xff\xff\xff"


class ClassicMember:
    def __init__(self, client: Client, group: str, instance: str | None = None) -> None:
        self.client, self.group, self.instance = client, group, instance
        self.id, self.generation = "", -1

    def identity(self) -> Message:
        return {"GroupId": self.group, "MemberId": self.id, "GroupInstanceId": self.instance}

    def join_request(self) -> Message:
        return self.identity() | {
            "SessionTimeoutMs": 30_000,
            "RebalanceTimeoutMs": 30_000,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "range", "Metadata": SUBSCRIPTION}],
        }

    def try_to_join(self, label: str, **changes: Any) -> Message:
        return self.client.ask(label, "JoinGroup", **self.join_request() | changes)

    def join(self, label: str) -> None:
        self.start_join(label)()

    def start_join(self, label: str) -> Callable[[], None]:
        """Joins again if the broker hands out an id first. Only the last answer is compared."""

        def attempt() -> Message:
            connection.send("JoinGroup", version, self.join_request())
            response = connection.receive("JoinGroup", version)
            self.id, self.generation = response["MemberId"], response["GenerationId"]
            return attempt() if response["ErrorCode"] == MEMBER_ID_REQUIRED else response

        def finish() -> None:
            self.client.note(label, "JoinGroup", response.result())

        connection, version = self.client.connect(), self.client.version("JoinGroup")
        response = self.client.enter_context(ThreadPoolExecutor(1)).submit(attempt)
        return finish

    def sync_request(self, *members: ClassicMember) -> Message:
        shares = [{"MemberId": each.id, "Assignment": bytes([n])} for n, each in enumerate(members)]
        protocol = {"ProtocolType": "consumer", "ProtocolName": "range"}
        return self.identity() | protocol | {"GenerationId": self.generation, "Assignments": shares}

    def sync(self, label: str, *members: ClassicMember, **changes: Any) -> None:
        self.client.ask(label, "SyncGroup", **self.sync_request(*members) | changes)

    def heartbeat(self, label: str | None, **changes: Any) -> int:
        request = self.identity() | {"GenerationId": self.generation} | changes
        return self.client.ask(label, "Heartbeat", **request)["ErrorCode"]

    def commit(self, label: str, topics: list[Message]) -> None:
        self.client.commit(label, self.group, topics, self.id, self.generation)

    def leave(self, label: str, **changes: Any) -> None:
        member = self.identity() | changes
        group = member.pop("GroupId")
        self.client.ask(label, "LeaveGroup", GroupId=group, MemberId=member["MemberId"], Members=[member])


def describe(client: Client, label: str, group: str) -> None:
    client.ask(label, "DescribeGroups", Groups=[group])
    client.ask(label, "ConsumerGroupDescribe", GroupIds=[group])
    client.ask(label, "ListGroups")


def one_classic_member(client: Client) -> None:
    topic, group, unknown = client.topic(), client.group(), client.name("no")
    member = ClassicMember(client, group)
    describe(client, "unknown group", group)
    member.try_to_join("no group id", GroupId="")
    member.try_to_join("short session", SessionTimeoutMs=10)
    member.try_to_join("long session", SessionTimeoutMs=10**8)
    member.try_to_join("unknown member of an unknown group", MemberId="nobody")
    member.try_to_join("no protocols", GroupId=client.name("bare"), Protocols=[])
    member.join("first")
    describe(client, "before the assignment", group)
    member.heartbeat("before the assignment")
    member.commit("before the assignment", offsets(topic, 1))
    member.sync("leader", member)
    member.sync("again")
    member.heartbeat("stable")
    member.commit("stable", offsets(topic, 2))
    describe(client, "stable", group)
    client.ask("by state", "ListGroups", StatesFilter=["stable"])
    client.ask("by another type", "ListGroups", TypesFilter=["consumer"])

    member.try_to_join("unknown member", MemberId="nobody")
    member.try_to_join("other protocol type", MemberId="", ProtocolType="connect")
    member.try_to_join("other protocol", MemberId="", Protocols=[{"Name": "sticky"}])
    member.sync("other protocol", ProtocolName="sticky")
    for label, changes in {
        "unknown member": {"MemberId": "nobody"},
        "unknown group": {"GroupId": unknown},
        "no group id": {"GroupId": ""},
    }.items():
        member.heartbeat(label, **changes)
        member.sync(label, **changes)
        member.leave(label, **changes)
    member.heartbeat("stale generation", GenerationId=0)
    member.sync("stale generation", GenerationId=0)
    client.commit("stale generation", group, offsets(topic, 3), member.id, 0)
    client.commit("unknown member", group, offsets(topic, 3), "nobody", 1)
    client.commit("outsider", group, offsets(topic, 3))
    member.leave("last member")
    member.heartbeat("after leaving")
    member.commit("after leaving", offsets(topic, 3))
    describe(client, "empty", group)
    client.committed("after the refusals", group, topic)


def classic_rebalance(client: Client) -> None:
    topic, group = client.topic(), client.group()
    first, second = ClassicMember(client, group), ClassicMember(client, group)
    first.join("first")
    first.sync("alone", first)
    joined = second.start_join("second")
    wait_for("the rebalance", lambda: first.heartbeat(None))
    first.heartbeat("rebalancing")
    first.sync("rebalancing")
    first.commit("rebalancing", offsets(topic, 1))
    describe(client, "rebalancing", group)
    first.join("first again")
    joined()
    synced = client.ask_later("follower", "SyncGroup", **second.sync_request())
    first.sync("leader", first, second)
    synced()
    second.join("follower with the same subscription")
    client.commit("last generation", group, offsets(topic, 2), first.id, first.generation - 1)
    first.leave("leader")
    second.heartbeat("after the leader left")
    second.join("new leader")
    second.sync("no assignment for itself")
    second.leave("last member")


def first_join(client: Client) -> None:
    ClassicMember(client, client.group()).try_to_join("without a member id")


def static_members(client: Client) -> None:
    group = client.group()
    old, new = ClassicMember(client, group, "pod-1"), ClassicMember(client, group, "pod-1")
    old.join("first")
    old.sync("first", old)
    new.join("restarted")
    new.sync("restarted")
    old.heartbeat("fenced")
    old.sync("fenced")
    old.try_to_join("fenced")
    old.leave("fenced")
    describe(client, "static", group)
    new.leave("unknown instance", MemberId="", GroupInstanceId="pod-2")
    new.leave("by instance", MemberId="")


def committed_offsets(client: Client) -> None:
    topic, group, unknown = client.topic(partitions=2), client.group(), client.name("no")
    client.committed("unknown group", group, topic)
    client.commit("member of an unknown group", group, offsets(topic, 1), "nobody", 1)
    client.commit("without a member", group, offsets(topic, 7, metadata="note"))
    client.committed("with metadata", group, topic)
    client.commit("backwards, with null metadata", group, offsets(topic, 3, metadata=None))
    client.commit("unknown topic", group, offsets(unknown, 1))
    client.commit("unknown partition", group, offsets(topic, 1, 2))
    client.commit("long metadata", group, offsets(topic, 9, metadata="x" * 4097))
    client.commit("one of two topics is unknown", group, offsets(unknown, 1) + offsets(topic, 4, 1))
    client.committed("two partitions", group, topic)
    client.committed("unknown topic", group, unknown)
    if client.version("OffsetFetch") >= 2:
        client.committed("all topics", group, None)
    describe(client, "only offsets", group)
    with_epoch = offsets(topic, 5)
    with_epoch[0]["Partitions"][0]["CommittedLeaderEpoch"] = 0
    client.commit("with a leader epoch", group, with_epoch)
    client.committed("with a leader epoch", group, topic)


def consumer_protocol(client: Client) -> None:
    def beat(label: str, member: str, epoch: int, owned: list[int] | None = None, **more: Any) -> Message:
        partitions = None if owned is None else [{"TopicId": uuid, "Partitions": owned}]
        request = {"GroupId": group, "MemberId": member, "MemberEpoch": epoch, "TopicPartitions": partitions}
        return client.ask(label, "ConsumerGroupHeartbeat", **request | more)

    def join(label: str, member: str, **more: Any) -> Message:
        request = {"RebalanceTimeoutMs": 30_000, "SubscribedTopicNames": [topic], "TopicPartitions": []}
        return beat(label, member, 0, **request | more)

    def partitions_in(response: Message) -> list[int]:
        return response["Assignment"]["TopicPartitions"][0]["Partitions"]

    topic, group = client.topic(partitions=2), client.group()
    uuid = client.ask(None, "Metadata", Topics=[{"Name": topic}])["Topics"][0]["TopicId"]
    beat("unknown group", "a", 1)
    join("no group id", "a", GroupId="")
    join("no subscription", "a", SubscribedTopicNames=None)
    join("no rebalance timeout", "a", RebalanceTimeoutMs=-1)
    join("unknown assignor", "a", ServerAssignor="nobody")
    epoch = join("first", "a")["MemberEpoch"]
    beat("acknowledges", "a", epoch, [0, 1])
    beat("nothing new", "a", epoch)
    describe(client, "stable", group)
    beat("unknown member", "nobody", epoch)
    beat("epoch from the future", "a", epoch + 5)
    client.commit(None, group, offsets(topic, 1), "a", epoch)
    client.commit("current epoch", group, offsets(topic, 1), "a", epoch)
    client.commit("epoch from the future", group, offsets(topic, 2), "a", epoch + 5)
    client.commit("unknown member", group, offsets(topic, 2), "nobody", epoch)
    client.committed("current epoch", group, topic, MemberId="a", MemberEpoch=epoch)
    client.committed("wrong epoch", group, topic, MemberId="a", MemberEpoch=epoch + 5)
    client.committed("unknown member", group, topic, MemberId="nobody", MemberEpoch=epoch)

    later = join("second", "b")["MemberEpoch"]
    kept = partitions_in(beat("must revoke", "a", epoch))
    beat("waits for the partition", "b", later)
    client.ask("reconciling", "ConsumerGroupDescribe", GroupIds=[group])
    beat("has revoked", "a", epoch, kept)
    beat("acknowledges its share", "b", later, partitions_in(beat("gets the partition", "b", later)))
    beat("last epoch, after a lost response", "a", epoch, kept)
    client.commit("last epoch, kept partition", group, offsets(topic, 3, kept[0]), "a", epoch)
    client.commit("last epoch, revoked partition", group, offsets(topic, 3, 1 - kept[0]), "a", epoch)
    describe(client, "two members", group)
    beat("leaves", "a", -1)
    beat("after leaving", "a", later)
    beat("gets both partitions", "b", later)
    beat("last one leaves", "b", -1)
    describe(client, "empty", group)

    group = client.name("static")
    join("static", "c", InstanceId="pod-1", RackId="east", ServerAssignor="range")
    describe(client, "static", group)
    join("instance in use", "d", InstanceId="pod-1")
    beat("leaves for a while", "c", -2, InstanceId="pod-1")
    join("restarted", "d", InstanceId="pod-1")
    beat("fenced instance", "c", epoch, InstanceId="pod-1")
    group = client.name("more")
    join("no member id", "")
    join("unknown topic", "e", GroupId=client.name("waiting"), SubscribedTopicNames=[client.name("no")])
    join("regular expression", "f", GroupId=client.name("pattern"), SubscribedTopicRegex="none-.*")


SCRIPTS = {
    one_classic_member: levels_of("OffsetFetch"),
    classic_rebalance: levels_of("JoinGroup"),
    first_join: levels_of("JoinGroup"),
    static_members: levels_of("JoinGroup")[5:],
    committed_offsets: levels_of("OffsetFetch"),
    consumer_protocol: levels_of("OffsetFetch"),
}

"""Compares the answers of two brokers, except for what each may choose: ids, ports and wording."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from batches import batches_in
from conversation import Answer, Conversation

ABSENT = "(absent)"
# Each id is replaced by its number in the order of appearance, so equal ids must be equal on both sides.
KIND_OF_ID = {
    "ClusterId": "cluster",
    "Leader": "member",
    "MemberId": "member",
    "ProducerId": "producer",
    "TopicId": "topic",
}
NO_ID = (None, "", -1, bytes(16))
# The order of a list has no meaning. Entries are sorted by the first of these fields that they have.
SORT_KEYS = ("Name", "GroupId", "PartitionIndex", "MemberId", "ApiKey")
# Other scripts share the broker, and Kafka has internal topics.
LISTINGS = {("Metadata", "Topics"): "Name", ("ListGroups", "Groups"): "GroupId"}


@dataclass(frozen=True)
class Difference:
    script: str
    label: str
    api: str
    version: int
    field: str  # A path, such as Topics.0.ErrorCode.
    ours: object
    real: object


class Normaliser:
    def __init__(self, conversation: Conversation) -> None:
        self.prefix = conversation.prefix
        self.ports = (conversation.broker.port, conversation.broker.sasl_port)
        self.numbers: dict[str, dict[object, int]] = defaultdict(dict)

    def body_of(self, answer: Answer) -> dict:
        body = dict(answer.body)
        for (api, field), key in LISTINGS.items():
            if api == answer.api and field in body:
                body[field] = [
                    each for each in body[field] if (each[key] or self.prefix).startswith(self.prefix)
                ]
        return self.normal("", body)

    def order_of(self, entry: dict) -> Any:
        key = next((key for key in SORT_KEYS if key in entry), None)
        if key == "MemberId":
            return self.numbers["member"].get(entry[key], len(self.numbers["member"]))
        return (entry[key] is None, entry[key]) if key else 0

    def normal(self, name: str, value: Any) -> Any:
        if name == "Records" and value is not None:
            value = batches_in(value)
        if isinstance(value, dict):
            return {key: self.normal(key, item) for key, item in value.items()}
        if isinstance(value, list):
            ordered = sorted(value, key=lambda item: self.order_of(item) if isinstance(item, dict) else item)
            return [self.normal("", item) for item in ordered]
        if name in KIND_OF_ID and value not in NO_ID:
            numbers = self.numbers[KIND_OF_ID[name]]
            return f"{KIND_OF_ID[name]} {numbers.setdefault(value, len(numbers))}"
        if name == "Port" and value in self.ports:
            return "its port"
        if name.endswith("ErrorMessage"):
            return "any text"
        return value.removeprefix(self.prefix) if isinstance(value, str) else value


def unequal_fields(ours: Any, real: Any, path: str = "") -> Iterator[tuple[str, object, object]]:
    if isinstance(ours, list) and isinstance(real, list) and len(ours) == len(real):
        ours, real = dict(enumerate(ours)), dict(enumerate(real))
    if isinstance(ours, dict) and isinstance(real, dict):
        for key in ours | real:
            yield from unequal_fields(ours.get(key, ABSENT), real.get(key, ABSENT), f"{path}.{key}")
    elif ours != real:
        yield path[1:], ours, real


def differences(script: str, ours: Conversation, real: Conversation) -> Iterator[Difference]:
    our_side, real_side = Normaliser(ours), Normaliser(real)
    for our_answer, real_answer in zip(ours.answers, real.answers, strict=False):
        place = (script, real_answer.label, real_answer.api, real_answer.version)
        if (our_answer.label, our_answer.api) != (real_answer.label, real_answer.api):
            yield Difference(*place, "(next request)", our_answer.label, real_answer.label)
            return
        for unequal in unequal_fields(our_side.body_of(our_answer), real_side.body_of(real_answer)):
            yield Difference(*place, *unequal)
    if len(ours.answers) != len(real.answers):
        yield Difference(script, "at the end", "", 0, "(answers)", len(ours.answers), len(real.answers))

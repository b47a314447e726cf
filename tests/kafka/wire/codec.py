"""Encodes requests and decodes responses by the message definitions in Kafka's client jar.

It shares no code and no tables with model/kafka/wire. A message is a dictionary with Kafka's field names.
"""

from __future__ import annotations

import functools
import io
import json
import re
import struct
import sys
import zipfile
from pathlib import Path
from typing import Any

from tables import Definition, versions

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from programs import Failure, fetch_jars

Message = dict[str, Any]
NUMBERS = {"bool": ">?", "int8": ">b", "int16": ">h", "uint16": ">H", "int32": ">i", "int64": ">q"}
EMPTY = {"string": "", "bytes": b"", "records": b"", "uuid": bytes(16)}


@functools.cache
def definition(name: str) -> Definition:
    with zipfile.ZipFile(next(fetch_jars().glob("kafka-clients-*[0-9].jar"))) as jar:
        text = jar.read(f"common/message/{name}.json").decode()
    return json.loads(re.sub(r"(?m)^\s*//.*$", "", text))


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


class Reader(io.BytesIO):
    def take(self, count: int) -> bytes:
        data = self.read(count)
        if len(data) != count:
            raise Failure("a response ends in the middle of a field")
        return data

    def number(self, layout: str) -> int:
        return struct.unpack(layout, self.take(struct.calcsize(layout)))[0]

    def varint(self) -> int:
        byte = self.take(1)[0]
        return byte if byte < 128 else byte & 127 | self.varint() << 7


def default_of(field: Definition) -> object:
    text = str(field.get("default", "")).lower()
    if text == "null":
        return None
    if field["type"] in NUMBERS:
        return int({"": "0", "false": "0", "true": "1"}.get(text, text), 0)
    return EMPTY.get(field["type"], [])


class Layout:
    """One version of a message, such as Layout("FetchRequest", 12)."""

    def __init__(self, name: str, version: int) -> None:
        self.message, self.version = definition(name), version
        self.is_flexible = version in versions(self.message["flexibleVersions"])
        self.common = {each["name"]: each["fields"] for each in self.message.get("commonStructs", [])}

    def encode(self, message: Message) -> bytes:
        """A field that is left out gets its default. A field that this version lacks is ignored."""
        return self.write_structure(self.message["fields"], message)

    def decode(self, reader: Reader) -> Message:
        message = self.read_structure(self.message["fields"], reader)
        if rest := reader.read():
            raise Failure(f"{len(rest)} bytes follow {self.message['name']} v{self.version}")
        return message

    def untagged(self, fields: list[Definition]) -> list[Definition]:
        return [each for each in fields if self.version in versions(each["versions"]) and "tag" not in each]

    def write_structure(self, fields: list[Definition], values: Message) -> bytes:
        if unknown := values.keys() - {field["name"] for field in fields}:
            raise Failure(f"{self.message['name']} has no field {unknown}")
        parts = (
            self.write(field, field["type"], values.get(field["name"], default_of(field)))
            for field in self.untagged(fields)
        )
        return b"".join(parts) + (b"\0" if self.is_flexible else b"")

    def write_length(self, kind: str, length: int) -> bytes:
        if self.is_flexible:
            return varint(length + 1)
        return struct.pack(">h" if kind == "string" else ">i", length)

    def write(self, field: Definition, kind: str, value: Any) -> bytes:
        if value is None:
            return self.write_length(kind, -1)
        if kind in NUMBERS:
            return struct.pack(NUMBERS[kind], value)
        if kind == "uuid":
            return value
        if kind.startswith("[]"):
            items = b"".join(self.write(field, kind[2:], item) for item in value)
            return self.write_length(kind, len(value)) + items
        if kind in EMPTY:
            data = value.encode() if kind == "string" else value
            return self.write_length(kind, len(data)) + data
        return self.write_structure(field.get("fields") or self.common[kind], value)

    def read_structure(self, fields: list[Definition], reader: Reader) -> Message:
        values = {field["name"]: self.read_field(field, reader) for field in self.untagged(fields)}
        tagged = {field["tag"]: field for field in fields if "tag" in field}
        for _ in range(reader.varint() if self.is_flexible else 0):
            field = tagged[reader.varint()]
            values[field["name"]] = self.read_field(field, Reader(reader.take(reader.varint())))
        return values

    def read_field(self, field: Definition, reader: Reader) -> object:
        kind = field["type"]
        is_nullable = self.version in versions(field.get("nullableVersions", "none"))
        # A nullable structure has no length. One byte says whether it is there.
        if is_nullable and kind[0].isupper() and reader.number(">b") < 0:
            return None
        value = self.read(field, kind, reader)
        if value is None and not is_nullable:
            raise Failure(f"{field['name']} must not be null in {self.message['name']} v{self.version}")
        return value

    def read(self, field: Definition, kind: str, reader: Reader) -> object:
        if kind in NUMBERS:
            return reader.number(NUMBERS[kind])
        if kind == "uuid":
            return reader.take(16)
        if kind[0].isupper():
            return self.read_structure(field.get("fields") or self.common[kind], reader)
        length = (
            reader.varint() - 1 if self.is_flexible else reader.number(">h" if kind == "string" else ">i")
        )
        if length < 0:
            return None
        if kind.startswith("[]"):
            return [self.read(field, kind[2:], reader) for _ in range(length)]
        return reader.take(length).decode() if kind == "string" else reader.take(length)


def request_frame(api: str, version: int, correlation_id: int, body: Message) -> bytes:
    layout, client_id = Layout(f"{api}Request", version), b"script"
    header = struct.pack(">hhih", layout.message["apiKey"], version, correlation_id, len(client_id))
    data = header + client_id + (b"\0" if layout.is_flexible else b"") + layout.encode(body)
    return struct.pack(">i", len(data)) + data


def response_in(data: bytes, api: str, version: int, correlation_id: int) -> Message:
    """`data` is a frame without its length."""
    layout, reader = Layout(f"{api}Response", version), Reader(data)
    if reader.number(">i") != correlation_id:
        raise Failure(f"the response to {api} v{version} has another correlation id")
    if layout.is_flexible and api != "ApiVersions" and reader.varint():
        raise Failure(f"the response header of {api} v{version} has tagged fields")
    return layout.decode(reader)

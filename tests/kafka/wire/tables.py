#!/usr/bin/env python3
"""Checks the field tables of model/kafka/wire against the message definitions in Kafka's client jar.

The tables hold the name, type, versions and default of each field in the versions that are served. To serve
another request or version, change SERVED and pass --write.
"""

from __future__ import annotations

import argparse
import difflib
import json
import re
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from programs import ROOT, Failure, fetch_jars

TABLES = ROOT / "model/kafka/wire/schema_tables.cpp"
SERVED = """
    Produce 3-9  Fetch 4-13  ListOffsets 1-7  Metadata 0-12  OffsetCommit 2-9  OffsetFetch 1-9
    FindCoordinator 0-4  JoinGroup 0-7  Heartbeat 0-4  LeaveGroup 0-4  SyncGroup 0-5  DescribeGroups 0-5
    ListGroups 0-5  SaslHandshake 0-1  ApiVersions 0-3  CreateTopics 2-7  DeleteTopics 1-5  InitProducerId 0-4
    OffsetForLeaderEpoch 2-4  AddPartitionsToTxn 0-3  AddOffsetsToTxn 0-3  EndTxn 0-3  TxnOffsetCommit 0-3
    DescribeConfigs 1-4  SaslAuthenticate 0-2  CreatePartitions 0-3  DescribeCluster 0-1
    ConsumerGroupHeartbeat 0-1  ConsumerGroupDescribe 0-0
"""
# Kafka 4 has removed the first versions of these, which clients still send to older brokers.
FROM_VERSION_0 = {"CreateTopics", "DeleteTopics", "ListOffsets"}
# The fields that went with them, each with its position among the fields of a partition.
REMOVED_FIELDS = {
    "ListOffsetsRequest": (3, {"name": "MaxNumOffsets", "type": "int32", "versions": "0", "default": "1"}),
    "ListOffsetsResponse": (2, {"name": "OldStyleOffsets", "type": "[]int64", "versions": "0"}),
}
TYPES = {"bool": "boolean", "records": "bytes"}
HEAD = """\
// Written by `tests/kafka/wire/tables.py --write`. The names, types and versions are those of the
// message definitions of Apache Kafka (Apache License 2.0). Tagged fields are left out.

#include "model/kafka/wire/schema.h"

// clang-format off
namespace redeliver::model::kafka::wire {
namespace tables {

using enum Field::Type;
using enum Field::Shape;
"""

Definition = dict[str, Any]


def versions(text: str) -> range:
    if text == "none":
        return range(0)
    if text.endswith("+"):
        return range(int(text[:-1]), 1 << 15)
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def within(text: str, served: range) -> str:
    both = [version for version in served if version in versions(text)]
    return f"{{{both[0]}, {both[-1]}}}" if both else "{}"


def rows(fields: list[Definition], message: Definition, served: range, depth: int = 0) -> Iterator[str]:
    common = {struct["name"]: struct["fields"] for struct in message.get("commonStructs", [])}
    for field in fields:
        present = within(field["versions"], served)
        if present == "{}" or "tag" in field:
            continue
        kind = field["type"].removeprefix("[]")
        members = field.get("fields") or common.get(kind)
        word = str(field.get("default", "")).lower()
        default = int({"": "0", "false": "0", "true": "1", "null": "-1"}.get(word, word), 0)
        cells = [
            str(depth),
            f'"{field["name"]}"',
            "structure" if members else TYPES.get(kind, kind),
            "array" if field["type"].startswith("[]") else "single",
            present,
            within(field.get("nullableVersions", "none"), served),
            str(default),
        ]
        while cells[-1] in ("0", "{}"):
            cells.pop()
        yield f"{'    ' * (depth + 1)}{{{', '.join(cells)}}},"
        yield from rows(members or [], message, served, depth + 1)


def source(jar: zipfile.ZipFile) -> list[str]:
    lines, apis = HEAD.splitlines(), []
    for name, span in re.findall(r"(\w+) (\d+-\d+)", SERVED):
        tables = []
        served = range(0 if name in FROM_VERSION_0 else versions(span).start, versions(span).stop)
        for side in ("Request", "Response"):
            text = jar.read(f"common/message/{name}{side}.json").decode()
            message = json.loads(re.sub(r"(?m)^\s*//.*$", "", text))
            if not set(versions(span)) <= set(versions(message["validVersions"])):
                raise Failure(f"Kafka has {name} {message['validVersions']}, but {span} is served")
            if name + side in REMOVED_FIELDS:
                topics = next(field for field in message["fields"] if field["name"] == "Topics")
                topics["fields"][-1]["fields"].insert(*REMOVED_FIELDS[name + side])
            tables.append(re.sub(r"(?<!^)(?=[A-Z])", "_", name + side).lower())
            fields = rows(message["fields"], message, served)
            lines += ["", f"constexpr Field {tables[-1]}[] = {{", *fields, "};"]
        flexible = within(message["flexibleVersions"], served)
        apis.append(f'    {{{message["apiKey"]}, "{name}", {within("0+", served)}, {flexible},')
        apis.append(f"     {', '.join(tables)}}},")
    return [
        *lines,
        *["", "constexpr Api all[] = {", *apis, "};", "", "}  // namespace tables", ""],
        *["std::span<const Api> served_apis() { return tables::all; }", ""],
        "}  // namespace redeliver::model::kafka::wire",
    ]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--write", action="store_true", help="write the tables instead of checking them")
    options = parser.parse_args()
    try:
        path = next(fetch_jars().glob("kafka-clients-*[0-9].jar"))
        with zipfile.ZipFile(path) as jar:
            expected = source(jar)
    except Failure as failure:
        print(f"field tables: FAILED: {failure}")
        return 1
    if options.write:
        TABLES.write_text("\n".join(expected) + "\n")
    found = TABLES.read_text().splitlines()
    if found != expected:
        print("field tables: FAILED: they differ from Kafka's definitions")
        print("\n".join(difflib.unified_diff(found, expected, TABLES.name, path.name, lineterm="")))
        return 1
    print(f"field tables: {len(SERVED.split()) // 2} request types agree with {path.name}")
    return 0


if __name__ == "__main__":
    sys.exit(main())

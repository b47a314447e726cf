"""The only consumer of partition 0 of 'orders', without a client library: kafka_worker.py right | commits_first

An effect is a file in done/. It exits when anything goes wrong.
"""

import os
import re
import socket
import struct
import sys
from pathlib import Path

host, port = os.environ["KAFKA_BOOTSTRAP_SERVERS"].rsplit(":", 1)
stream = socket.create_connection((host, int(port))).makefile("rwb")


def text(value):
    return struct.pack(">h", len(value)) + value


def blob(value):
    return struct.pack(">i", len(value)) + value


def call(key, version, body):
    stream.write(blob(struct.pack(">hhi", key, version, 1) + text(b"worker") + body))
    stream.flush()
    return stream.read(struct.unpack(">i", stream.read(4))[0])[4:]


ONE = struct.pack(">i", 1)
GROUP = text(b"payment")
PARTITION = ONE + text(b"orders") + ONE + struct.pack(">i", 0)
OFFSET_OUT_OF_RANGE = b"\0\1"
NO_USER_DATA = struct.pack(">i", -1)

call(18, 0, b"")  # ApiVersions
call(3, 1, ONE + text(b"orders"))  # Metadata
subscription = b"\0\0" + ONE + text(b"orders") + NO_USER_DATA
protocols = text(b"consumer") + ONE + text(b"range") + blob(subscription)
joined = call(11, 2, GROUP + struct.pack(">ii", 10_000, 10_000) + text(b"") + protocols)  # JoinGroup
error, generation = struct.unpack_from(">hi", joined, 4)
assert error == 0
rest = joined[10:]
for _ in ("protocol", "leader", "member"):
    end = 2 + struct.unpack_from(">h", rest)[0]
    name, rest = rest[:end], rest[end:]
member = GROUP + struct.pack(">i", generation) + name
assert call(14, 0, member + ONE + name + blob(b"\0\0" + PARTITION + NO_USER_DATA))[:2] == b"\0\0"  # SyncGroup
offset = max(0, struct.unpack_from(">q", call(9, 1, GROUP + PARTITION), len(PARTITION))[0])  # OffsetFetch


def commit():
    call(8, 2, member + struct.pack(">q", -1) + PARTITION + struct.pack(">q", offset) + text(b""))


Path("done").mkdir(exist_ok=True)
while call(12, 0, member) == b"\0\0":  # Heartbeat
    limits = struct.pack(">iiiib", -1, 500, 1, 1 << 20, 0)
    fetched = call(1, 4, limits + PARTITION + struct.pack(">qi", offset, 1 << 20))
    if fetched[4 + len(PARTITION) :].startswith(OFFSET_OUT_OF_RANGE):
        earliest = call(2, 1, struct.pack(">i", -1) + PARTITION + struct.pack(">q", -2))  # ListOffsets
        offset = struct.unpack(">q", earliest[-8:])[0]
        continue
    batches = fetched[4 + len(PARTITION) + 26 :]
    if not batches:
        continue
    first, length = struct.unpack_from(">qi", batches)
    offset = first + struct.unpack_from(">i", batches, 23)[0] + 1
    if sys.argv[1] == "commits_first":
        commit()
    for order in re.findall(rb'"(o-\d+)"', batches[: 12 + length]):
        Path("done", order.decode()).touch()
    if sys.argv[1] == "right":
        commit()

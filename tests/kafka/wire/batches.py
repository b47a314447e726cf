"""Writes and reads record batches (magic 2)."""

from __future__ import annotations

import gzip
import hashlib
import struct
import time
from typing import NamedTuple

import cramjam
from codec import Message, Reader, varint

# Both brokers get the same timestamps. Kafka would delete old records, and refuse those from the future.
TIMESTAMP = int(time.time()) * 1000
TRANSACTIONAL, CONTROL = 16, 32
CHECKED_HEADER = struct.Struct(">hiqqqhii")


def lz4_frame(data: bytes) -> bytes:
    """Kafka reads only frames whose blocks are independent."""
    compressor = cramjam.lz4.Compressor(block_linked=False)
    compressor.compress(data)
    return bytes(compressor.finish())


COMPRESSIONS = {
    "none": bytes,
    "gzip": lambda data: gzip.compress(data, mtime=0),
    "snappy": cramjam.snappy.compress_raw,
    "lz4": lz4_frame,
    "zstd": cramjam.zstd.compress,
}


class Producer(NamedTuple):
    id: int = -1
    epoch: int = -1
    transactional_id: str | None = None


NO_PRODUCER = Producer()


def crc_of_byte(crc: int) -> int:
    for _ in range(8):
        crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc


CRC_TABLE = [crc_of_byte(byte) for byte in range(256)]


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = crc >> 8 ^ CRC_TABLE[(crc ^ byte) & 255]
    return crc ^ 0xFFFFFFFF


def sized(data: bytes | None) -> bytes:
    """Lengths in a record are zigzag numbers, so -1 is written as 1 and n as 2n."""
    return b"\1" if data is None else varint(2 * len(data)) + data


def record(index: int, value: bytes | None) -> bytes:
    deltas = varint(2 * 10 * index) + varint(2 * index)
    one_header = varint(2) + sized(b"type") + sized(b"paid")
    return sized(b"\0" + deltas + sized(b"key") + sized(value) + one_header)


def batch(
    *values: bytes | None,
    producer: Producer = NO_PRODUCER,
    sequence: int = -1,
    compression: str = "none",
    timestamp: int = TIMESTAMP,
    flags: int = 0,
) -> bytes:
    """The records are 10 ms apart."""
    flags |= list(COMPRESSIONS).index(compression) | (TRANSACTIONAL if producer.transactional_id else 0)
    last = len(values) - 1
    checked = CHECKED_HEADER.pack(
        flags, last, timestamp, timestamp + 10 * last, producer.id, producer.epoch, sequence, len(values)
    ) + bytes(COMPRESSIONS[compression](b"".join(record(*each) for each in enumerate(values))))
    return struct.pack(">qiibI", 0, 9 + len(checked), -1, 2, crc32c(checked)) + checked


def batches_in(data: bytes) -> list[Message]:
    """Drops a batch that is cut off at the end, as clients do."""
    reader, batches = Reader(data), []
    while len(data) - reader.tell() >= 12:
        base_offset, length = reader.number(">q"), reader.number(">i")
        body = reader.read(length)
        if len(body) < length:
            break
        leader_epoch, magic, crc = struct.unpack_from(">ibI", body)
        flags, last, first_time, max_time, producer, epoch, sequence, count = CHECKED_HEADER.unpack_from(
            body, 9
        )
        records = body[9 + CHECKED_HEADER.size :]
        batches.append(
            {
                "BaseOffset": base_offset,
                "PartitionLeaderEpoch": leader_epoch,
                "Magic": magic,
                "CrcIsRight": crc == crc32c(body[9:]),
                "Attributes": flags,
                "LastOffsetDelta": last,
                # A transaction marker has the broker's time.
                "Timestamps": None if flags & CONTROL else (first_time, max_time),
                "ProducerId": producer,
                "ProducerEpoch": epoch,
                "BaseSequence": sequence,
                "Count": count,
                "Bytes": records.hex() if flags & CONTROL else hashlib.sha256(records).hexdigest()[:12],
            }
        )
    return batches

"""A worker that charges orders. The task is in fresh-key.md."""

import os
import sys

from client import Redis, RedisError, WorkError, fields_of, post

STREAM = "orders"
GROUP = "payments"
NAME = sys.argv[1]

redis = Redis()


def handle(entry_id: str, fields: dict[str, str]) -> None:
    charge = {"order": fields["order"], "customer": fields["customer"], "cents": fields["cents"]}
    try:
        post("/charges", charge, idempotency_key=os.urandom(16).hex())
    except WorkError as error:
        print(error)
        return
    redis("XACK", STREAM, GROUP, entry_id)


def next_entries() -> list[tuple[str, list[str]]]:
    claimed: list[tuple[str, list[str]]] = redis("XAUTOCLAIM", STREAM, GROUP, NAME, 30000, 0, "COUNT", 1)[1]
    if claimed:
        return claimed
    streams = redis("XREADGROUP", "GROUP", GROUP, NAME, "COUNT", 1, "BLOCK", 5000, "STREAMS", STREAM, ">")
    return streams[0][1] if streams else []


try:
    redis("XGROUP", "CREATE", STREAM, GROUP, 0, "MKSTREAM")
except RedisError as error:
    if "BUSYGROUP" not in str(error):
        raise

while True:
    for entry_id, words in next_entries():
        handle(entry_id, fields_of(words))

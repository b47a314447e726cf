"""A worker of a chat back end. The task is in lab.md."""

import sys

from client import Redis, RedisError, WorkError, fields_of, post, work

STREAM = "runs"
GROUP = "workers"
NAME = sys.argv[1]

redis = Redis()


def handle(entry_id: str, fields: dict[str, str]) -> None:
    run = fields["run"]
    try:
        reply = work(run, fields["text"])
        post("/replies", {"run": run, "reply": reply})
    except WorkError as error:
        print(error)
        return
    redis("XACK", STREAM, GROUP, entry_id)


def next_entries() -> list[tuple[str, list[str]]]:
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

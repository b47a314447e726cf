"""Scripts for `Player`: written by hand in rules.txt, or generated from a seed.

RabbitMQ's queues are concurrent processes. So that a script has only one possible outcome, a generated one
gives each queue its own dead-letter queue and at most one consumer, on a channel of its own. Only
channels 3 and 4 use basic.get.
"""

from __future__ import annotations

import random
from pathlib import Path

Script = list[str]

# Time also passes by itself, so every TTL lies halfway between two jumps.
JUMP_SECONDS = 700
TTLS_MS = (350_000, 1_050_000)
KEYS = ("a", "b", "a.b", "a.b.c", "b.c")
PATTERNS = ("#", "*", "a.*", "a.#", "#.c", "*.b.*", "a.#.b", "b")
WEIGHTS = {"publish": 14, "get": 8, "ack": 3, "nack": 5, "reject": 4, "consume": 2, "cancel": 1, "other": 2}


def written(major_version: int) -> dict[str, Script]:
    scripts = {}
    for block in Path(__file__).with_name("rules.txt").read_text().split("\n\n")[1:]:
        title, *lines = block.strip().splitlines()
        if major_version >= 4 or "4.x" not in title:
            scripts[title.removeprefix("# ")] = [part.strip() for line in lines for part in line.split(";")]
    return scripts


def declaration(chance: random.Random, queue: str, is_quorum: bool) -> str:
    words = [f"declare 1 {queue}", f"x-queue-type={'quorum' if is_quorum else 'classic'}"]
    if chance.random() < 0.85:
        words.append(f"dead={queue}-dead")
    if chance.random() < 0.3:
        words.append(f"x-message-ttl={chance.choice(TTLS_MS)}")
    if is_quorum and chance.random() < 0.7:
        words.append(f"x-delivery-limit={chance.randint(0, 2)}")
    # A quorum queue applies reject-publish with a delay.
    if chance.random() < 0.3:
        overflow = "drop-head" if is_quorum else chance.choice(("drop-head", "reject-publish"))
        words.append(f"x-max-length={chance.randint(1, 4)} x-overflow={overflow}")
    return " ".join(words)


def generated(seed: int, major_version: int) -> Script:
    chance = random.Random(seed)
    kind = chance.choice(("direct", "fanout", "topic"))
    keys = PATTERNS if kind == "topic" else KEYS
    script = [f"exchange 1 x {kind}"]
    quorum_queues = [queue for queue in "pq" if chance.random() < 0.5 and major_version >= 4]
    for queue in "pq":
        script += [f"declare 1 {queue}-dead", declaration(chance, queue, queue in quorum_queues)]
        script += [f"bind 1 {queue} x {key}" for key in chance.sample(keys, 2)]

    def flag(word: str, share: float) -> str:
        return f" {word}" if chance.random() < share else ""

    def command() -> str:
        channel, queue = chance.choice((1, 2, 3, 3)), chance.choice("pq")
        match chance.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]:
            case "publish":
                target = chance.choice((f"x {chance.choice(KEYS)}", f"- {queue}"))
                expiration = flag(f"expiration={chance.choice(TTLS_MS)}", 0.25)
                return f"publish {channel} {target}{flag('mandatory', 0.5)}{expiration}"
            case "get" if queue in quorum_queues:
                # A quorum queue returns the messages of several basic.get in no fixed order.
                ends = ("ack 4 0", "nack 4 0 requeue", "reject 4 0 requeue", "reject 4 0", "close 4")
                return f"get 4 {queue}{flag('auto', 0.1)}; {chance.choice(ends)}"
            case "get":
                return f"get 3 {queue}{flag('auto', 0.1)}"
            case "ack":
                return f"ack {channel} {chance.randrange(4)}{flag('multiple', 0.4)}"
            case "nack":
                return f"nack {channel} {chance.randrange(4)}{flag('multiple', 0.3)}{flag('requeue', 0.7)}"
            case "reject":
                return f"reject {channel} {chance.randrange(4)}{flag('requeue', 0.6)}"
            case "consume":
                return f"consume {'pq'.index(queue) + 1} {queue} {chance.randint(0, 3)}{flag('auto', 0.1)}"
            case "cancel":
                return f"cancel {chance.randint(1, 2)}"
        key = chance.choice(keys)
        others = (
            "close {}",
            "close {}",
            "wrong_ack {}",
            "purge {} {}",
            "bind {} {} x {}",
            "unbind {} {} x {}",
        )
        return chance.choice(others).format(channel, queue, key)

    # A third jump would reach the consumer timeout, which races with the TTLs.
    for phase in range(3):
        script += [line for _ in range(20) for line in command().split("; ")] + (
            ["jump"] if phase < 2 else []
        )
    return (
        script
        + ["close 1", "close 2", "close 3"]
        + [f"drain 1 {queue}" for queue in ("p", "q", "p-dead", "q-dead")]
    )

"""Runs the same scripts against `redeliver serve rabbitmq` and a real RabbitMQ. Start it with check.sh.

Our broker answers first. RabbitMQ delivers and dead-letters in the background, so after each command it has
some seconds to reach the same state. Anything more that it does shows after the next command.
"""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import brokers
import scripts
import wrong_models
from brokers import Broker, Failure
from pika.exceptions import AMQPError
from player import Player, connect
from scripts import Script

Answers = dict[str, list[str]]

# Each must appear in some answer, or the scripts have become too weak.
REQUIRED = ("returned", "nacked", "redelivered", "cancelled", "closed 403", "closed 404", "closed 406")
REQUIRED += ("count=2", "reason=rejected", "reason=expired", "reason=maxlen", "reason=delivery_limit")


def play(player: Player, script: Script, answers: list[str], expected: list[str], wait: float) -> Iterator:
    """Yields where the clock must jump. Stops at the first answer that is not the expected one."""
    for at, line in enumerate(script):
        try:
            player.run(line)
            if line == "jump":
                yield True
            deadline = time.monotonic() + wait * (3 if line == "jump" else 1)
            answer = player.observe()
            while expected and answer != expected[at] and time.monotonic() < deadline:
                time.sleep(0.003)
                answer = player.observe()
        except AMQPError as error:
            answers.append(f"failed: {error!r}")
            return
        answers.append(answer)
        if expected and (answer != expected[at] or at + 1 == len(expected)):
            break
    player.connection.close()


def answers_of(
    broker: Broker, chosen: dict[str, Script], version: int, expected: Answers, wait: float = 0
) -> Answers:
    """All scripts share the jumps of the clock, because RabbitMQ takes seconds to notice one."""
    answers: Answers = {name: [] for name in chosen}
    plays = [
        play(Player(broker.port, f"s{at}_", version), script, answers[name], expected.get(name, []), wait)
        for at, (name, script) in enumerate(chosen.items())
    ]
    while plays := [each for each in plays if next(each, False)]:
        broker.jump(scripts.JUMP_SECONDS)
        time.sleep(wait)
    return answers


def first_that_differs(program: Path, chosen: dict[str, Script], version: int, real: Answers) -> str | None:
    for name, script in chosen.items():
        with brokers.modelled(program) as broker:
            if answers_of(broker, {name: script}, version, real)[name] != real[name]:
                return name
    return None


def report(name: str, script: Script, real: list[str], modelled: list[str]) -> None:
    print(f"\n{name} differs at line {len(real)}:")
    for line, answer in zip(script, real[:-1], strict=False):
        print(f"  {line}  ->  {answer}")
    print(f"! {script[len(real) - 1]}\n    RabbitMQ: {real[-1]}\n    model:    {modelled[len(real) - 1]}")


def check(options: argparse.Namespace) -> None:
    began = time.monotonic()
    wrong = wrong_models.load()
    with brokers.real(options.prefix) as rabbitmq:
        with connect(rabbitmq.port) as connection:
            release = connection._impl.server_properties["version"]
        version = int(release.split(".")[0])
        count = options.scripts or (20 if options.short else 100)
        chosen = scripts.written(version)
        for seed in range(options.first, options.first + count):
            chosen[f"seed {seed}"] = scripts.generated(seed, version)
        with brokers.modelled(options.redeliver) as ours:
            modelled = answers_of(ours, chosen, version, {})
        real = answers_of(rabbitmq, chosen, version, modelled, wait=3)
    different = [name for name in chosen if real[name] != modelled[name] or "failed" in real[name][-1]]
    for name in different:
        report(name, chosen[name], real[name], modelled[name])
    if different:
        raise Failure(f"{len(different)} of {len(chosen)} scripts differ from RabbitMQ {release}")
    lines = [answer for answers in real.values() for answer in answers]
    seconds = time.monotonic() - began
    print(f"RabbitMQ {release}: {len(chosen)} scripts and {len(lines):,} answers agree ({seconds:.0f} s)")
    hits = {word: sum(word in line for line in lines) for word in REQUIRED}
    print("  " + ", ".join(f"{word}: {number:,}" for word, number in hits.items()))
    if not options.scripts and not all(hits.values()):
        raise Failure("the scripts do not reach all of these")
    if options.short or options.scripts:
        return
    for model in wrong:
        caught = first_that_differs(model.build(), chosen, version, real)
        if caught is None:
            raise Failure(f"no script catches the wrong model in which {model.name}")
        print(f"  caught by '{caught}': {model.name}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("prefix", type=Path, help="where RabbitMQ is installed")
    parser.add_argument("redeliver", type=Path)
    parser.add_argument("--short", action="store_true", help="run few scripts, and no wrong models")
    parser.add_argument("--scripts", type=int, metavar="COUNT", help="run so many, and no wrong models")
    parser.add_argument("--first", type=int, default=1, metavar="SEED", help="start with this script")
    try:
        check(parser.parse_args())
    except Failure as failure:
        print(f"FAILED: {failure}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Compares the model of Kafka with Kafka's own classes, on seeded scripts.

A suite is a file in suites/. It names a Java class in real/ and a C++ program in model/. Both read one
command a line and print one answer a line. The C++ program also writes the scripts: `PROGRAM scripts FIRST
COUNT`. A script begins with a `reset` line, and stays valid when any other lines are dropped.

A suite passes if all answers agree, each of its cells (a command and a word in its answer) was hit, and each
of its wrong models disagrees with Kafka.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from pathlib import Path

from programs import Failure, Kafka, Model, Script, Suite, all_suites


def first_difference(real: list[str], modelled: list[str]) -> int | None:
    return next((at for at, pair in enumerate(zip(real, modelled, strict=True)) if pair[0] != pair[1]), None)


def shrink(script: Script, difference: Callable[[Script], int | None]) -> Script:
    """Drops ever smaller runs of lines, as long as some answer still differs."""
    size = len(script)
    while True:
        size = max(size // 2, 1)
        before = len(script)
        start = 1
        while start < len(script):
            shorter = script[:start] + script[start + size :]
            at = difference(shorter)
            if at is None:
                start += size
            else:
                script = shorter[: at + 1]
        if size == 1 and len(script) == before:
            return script


def side_by_side(script: Script, real: list[str], modelled: list[str]) -> str:
    return "\n".join(
        f"  {command}  ->  {theirs}"
        if theirs == ours
        else f"! {command}\n    Kafka: {theirs}\n    model: {ours}"
        for command, theirs, ours in zip(script, real, modelled, strict=True)
    )


def compare(kafka: Kafka, model: Model, first: int, scripts: list[Script]) -> list[list[str]]:
    """Returns Kafka's answers to the scripts, if the model gives the same."""

    def difference(script: Script) -> int | None:
        return first_difference(kafka.answer(script), model.answer([script])[0])

    answers = []
    for seed, (script, modelled) in enumerate(zip(scripts, model.answer(scripts), strict=True), first):
        answers.append(kafka.answer(script))
        at = first_difference(answers[-1], modelled)
        if at is None:
            continue
        short = shrink(script[: at + 1], difference)
        raise Failure(
            f"script {seed} differs at line {at + 1} (`{script[at]}`). Shrunk to {len(short)} lines:\n"
            + side_by_side(short, kafka.answer(short), model.answer([short])[0])
        )
    return answers


def check_cells(suite: Suite, scripts: list[Script], answers: list[list[str]]) -> None:
    commands: Counter[str] = Counter()
    hits: Counter[tuple[str, str]] = Counter()
    for script, answered in zip(scripts, answers, strict=True):
        for line, answer in zip(script, answered, strict=True):
            command = line.split()[0]
            commands[command] += 1
            hits.update((command, word) for word in set(answer.split()))
    for command, outcomes in suite.cells.items():
        counts = ", ".join(f"{outcome} {hits[command, outcome]:,}" for outcome in outcomes)
        print(f"  {command} {commands[command]:,}: {counts}")
    empty = [
        f"{name} {word}" for name, words in suite.cells.items() for word in words if not hits[name, word]
    ]
    if empty:
        raise Failure(f"no script reached: {', '.join(empty)}")


def check_wrong_models(suite: Suite, first: int, scripts: list[Script], answers: list[list[str]]) -> None:
    for wrong in suite.wrong_models:
        modelled = Model(suite, wrong).answer(scripts)
        seeds = [seed for seed, pair in enumerate(zip(answers, modelled, strict=True)) if pair[0] != pair[1]]
        if not seeds:
            raise Failure(f"no script catches the wrong model in which {wrong.name}")
        print(f"  caught by {len(seeds):,} scripts, first by {first + seeds[0]}: {wrong.name}")


def check(suite: Suite, options: argparse.Namespace) -> None:
    began = time.monotonic()
    for wrong in suite.wrong_models:
        wrong.text()  # Even the short form notices a wrong model that no longer fits the source.
    model = Model(suite)
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder, Kafka(suite, Path(folder)) as kafka:
        if options.show:
            script = [line for line in options.show.read_text().splitlines() if line.strip()]
            real, modelled = kafka.answer(script), model.answer([script])[0]
            print(side_by_side(script, real, modelled))
            if real != modelled:
                raise Failure("the answers differ")
            return
        count = options.scripts or (suite.short_scripts if options.short else suite.scripts)
        scripts = model.scripts(options.first, count)
        answers = compare(kafka, model, options.first, scripts)
    lines = sum(map(len, scripts))
    print(f"{suite.name}: {count:,} scripts and {lines:,} answers agree ({time.monotonic() - began:.0f} s)")
    check_cells(suite, scripts, answers)
    if not options.short:
        check_wrong_models(suite, options.first, scripts, answers)


def main() -> int:
    suites = all_suites()
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="SUITE", help=f"default: {', '.join(suites)}")
    parser.add_argument("--short", action="store_true", help="run few scripts, and no wrong models")
    parser.add_argument("--scripts", type=int, metavar="COUNT", help="run this many scripts of each suite")
    parser.add_argument("--first", type=int, default=1, metavar="SEED", help="start with this script")
    parser.add_argument("--show", type=Path, metavar="FILE", help="print both answers to the script in FILE")
    options = parser.parse_args()
    for name in options.names:
        if name not in suites:
            parser.error(f"there is no suite '{name}'; the suites are {', '.join(suites)}")
    if options.first < 0 or (options.scripts is not None and options.scripts < 1):
        parser.error("--first must not be negative, and --scripts must be positive")
    if options.show and (len(options.names) != 1 or not options.show.is_file()):
        parser.error("--show needs an existing file and one suite")

    for name in options.names or suites:
        try:
            check(suites[name], options)
        except Failure as failure:
            print(f"{name}: FAILED: {failure}")
            return 1
        sys.stdout.flush()
    return 0


if __name__ == "__main__":
    sys.exit(main())

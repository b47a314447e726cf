#!/usr/bin/env python3
"""Takes redeliver at its word: what it says would keep a promise is tried in the whole story.

For each story of the catalogue about a mistake, every way out that `explain` prints must keep the
promise in seeds that had no part in finding it; and where the catalogue has a repaired twin, the
twin's value must be the first fix, or the first change that only helps. A pipeline whose twin changes
several handlers has no such value. It must get a proven fix if the twin shows that one exists.
"""

from __future__ import annotations

import argparse
import concurrent.futures
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

FIRST_SEED = 5_000_000
PIPELINES = Path(__file__).resolve().parents[2] / "scenarios" / "pipeline" / "stories"
# Of `--short`: a lost message, a doubled answer, one that no setting repairs.
FEW = ["ack-before-work", "no-reply-key", "publish-lost"]


def told(redeliver: str, *arguments: str) -> dict[str, Any]:
    """What a command prints as JSON."""
    command = [redeliver, *arguments, "--json"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if not done.stdout:
        raise RuntimeError(f"{' '.join(command)}: {done.stderr.strip()}")
    document: dict[str, Any] = json.loads(done.stdout)
    return document


def broken_seeds(redeliver: str, story: str, setting: str, promise: str, seeds: int) -> int:
    """In how many seeds the whole story breaks the promise with this setting."""
    run = told(
        redeliver,
        "run",
        story,
        "--seeds",
        str(seeds),
        "--from",
        str(FIRST_SEED),
        "--jobs",
        "1",
        "--explain-seconds",
        "0",
        "--set",
        setting,
    )
    promises = run["stories"][0]["promises"]
    return next(int(each["verdicts"]["violated"]) for each in promises if each["name"] == promise)


def has_other_handlers(story: str) -> bool:
    """Whether the story is a pipeline whose twin differs in more than one setting."""
    file = PIPELINES / f"{story}.json"
    return file.exists() and '"differs": "/system/handlers"' in file.read_text()


def survives_single_faults(redeliver: str, story: str, promise: str) -> bool:
    """Whether the promise holds under the crashes and losses that the proof of a fix tries."""
    expect = json.dumps({"holds": [promise]})
    command = [
        redeliver,
        "explore",
        story,
        "--jobs",
        "1",
        "--set",
        f"expect={expect}",
        "--only",
        "crash",
        "--only",
        "lose_request",
        "--only",
        "lose_reply",
    ]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1):
        raise RuntimeError(f"{' '.join(command)}: exit code {done.returncode} {done.stderr.strip()}")
    return done.returncode == 0


def wrong_advice(redeliver: str, story: str, twin: str | None, seeds: int) -> tuple[list[str], int]:
    """What is wrong with the ways out of one story, and how many there are."""
    explained = told(redeliver, "explain", story)
    promise = explained["promise"]["name"]
    fixes, partial = explained["variations"]["passing"], explained["variations"]["partial"]
    ways_out = fixes + partial
    wrong = []
    for each in ways_out:
        broken = broken_seeds(redeliver, story, each["setting"], promise, seeds)
        if broken > 0:
            wrong.append(f"{story}: {promise} breaks in {broken} of {seeds} seeds with {each['setting']}")
    if twin and has_other_handlers(story):
        if not fixes and survives_single_faults(redeliver, twin, promise):
            wrong.append(f"{story}: it has no proven fix")
    elif twin and "repair" not in [each["origin"] for each in fixes[:1] + partial[:1]]:
        found = ", ".join(each["setting"] for each in ways_out) or "nothing"
        wrong.append(f"{story}: its repair does not come first; found {found}")
    return wrong, len(ways_out)


def main() -> int:
    """Tries all stories, or a few."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("redeliver")
    parser.add_argument("--short", action="store_true", help="a few stories, and fewer seeds")
    parser.add_argument("--shard", default="1/1", metavar="I/N", help="every Nth story, from the Ith")
    options = parser.parse_args()
    shard, shards = map(int, options.shard.split("/"))
    if not 1 <= shard <= shards:
        parser.error("--shard: I must be between 1 and N")
    stories = {
        story["name"]: story["repaired_by"]
        for story in told(options.redeliver, "list")["stories"]
        if story["breaks"] and (not options.short or story["name"] in FEW)
    }
    stories = dict(list(stories.items())[shard - 1 :: shards])
    seeds = 50 if options.short else 200
    problems: list[str] = []
    ways_out = 0
    with concurrent.futures.ThreadPoolExecutor() as pool:
        tries = [
            pool.submit(wrong_advice, options.redeliver, name, twin, seeds) for name, twin in stories.items()
        ]
        for each in tries:
            wrong, count = each.result()
            problems += wrong
            ways_out += count
    for problem in problems:
        print(problem)
    print(f"{ways_out} ways out of {len(stories)} mistakes, {len(problems)} wrong")
    return 1 if problems or ways_out == 0 else 0


if __name__ == "__main__":
    sys.exit(main())

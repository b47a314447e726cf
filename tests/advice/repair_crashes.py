#!/usr/bin/env python3
"""Checks what redeliver says about a crash in each included story that it offers as a repair.

Each such story is explored with a crash at every step. It must either survive them all, or name a crash
that breaks it. scenarios/catalog/repair_crashes.json has those statements, which `run` and `list` print.
With --write, this script writes that file; build the program again afterwards.
"""

from __future__ import annotations

import argparse
import json
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
RESULTS = ROOT / "scenarios/catalog/repair_crashes.json"
# Each crash costs a whole trial, so the time grows with the square of the load.
MOST_MESSAGES = 40
FEW_MESSAGES = 3
# Of --short: one that survives, one that does not, and a pipeline.
FEW = ["publish-lost-republished", "poison-moved-at-once", "signups-with-mail-keys"]


def printed(redeliver: str, *arguments: str) -> str:
    done = subprocess.run([redeliver, *arguments], capture_output=True, text=True, check=False)
    if done.returncode > 2:
        raise RuntimeError(f"redeliver {shlex.join(arguments)}: {done.stderr.strip()}")
    return done.stdout


def document(redeliver: str, *arguments: str) -> Any:
    return json.loads(printed(redeliver, *arguments, "--json"))


def repairs(redeliver: str) -> list[str]:
    """The stories that a mistake or `explain` offers as a repair."""
    stories = document(redeliver, "list")["stories"]
    offered = {story["repaired_by"] for story in stories}
    source = (ROOT / "reports/trial/repair_stories.cpp").read_text()
    offered |= set(re.findall(r'\{"[\w-]+",\s+"\w+",\s+"([\w-]+)"', source))
    return [story["name"] for story in stories if story["name"] in offered]


def smaller_load(redeliver: str, story: str) -> list[str]:
    """The options that cut a large load down to a few messages."""
    run = document(redeliver, "run", story, "--seeds", "1", "--explain-seconds", "0")
    if run["stories"][0]["outcomes"]["messages"] <= MOST_MESSAGES:
        return []
    return ["--set", "faults.pinned=[]", "--set", f'workload={{"runs":{FEW_MESSAGES}}}']


def crash_in(redeliver: str, replay: str) -> str:
    """Who crashes, and when, in the trial of this command."""
    timeline = printed(redeliver, *shlex.split(replay)[1:], "--all")
    when = re.search(r"fault 1 +fired +(.*): crash", timeline)
    if not when:
        return ""
    who = re.search(r"^ *\d+ +\S+s +(\S+) +[✂!] crash", timeline, re.M)
    return f"a crash of {who[1] if who else 'a process'} {when[1]}"


def result_of(redeliver: str, story: str) -> str:
    load = smaller_load(redeliver, story)
    explored = document(redeliver, "explore", story, "--only", "crash", "--no-hints", "--jobs", "1", *load)
    scope = f" (tried with {FEW_MESSAGES} messages)" if load else ""
    required = {
        each["name"]: each["verdicts"] for each in explored["promises"] if each["expected"] == "holds"
    }
    for breach in explored["breaches"]:
        if breach["promise"] in required:
            crash = crash_in(redeliver, breach["commands"][-1])
            if not crash:
                raise RuntimeError(f"{story} breaks {breach['promise']} without a fault")
            return f"does not survive {crash}, which breaks {breach['promise']}{scope}"
    if explored["inconclusive"] > 0 or not explored["scope"]["complete"]:
        raise RuntimeError(f"{story}: {'; '.join(explored['sentences'])}")
    untested = [name for name, verdicts in required.items() if verdicts["held"] == 0]
    limit = f", though that does not test {' or '.join(untested)}" if untested else ""
    return f"survives a crash at every step{scope}{limit}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("redeliver")
    parser.add_argument("--short", action="store_true", help="only a few stories")
    parser.add_argument("--write", action="store_true", help="write the results in place of checking them")
    options = parser.parse_args()
    if options.short and options.write:
        parser.error("--write needs all stories")
    stories = FEW if options.short else repairs(options.redeliver)
    with ThreadPoolExecutor(2) as pool:
        found = dict(
            zip(stories, pool.map(lambda story: result_of(options.redeliver, story), stories), strict=True)
        )
    if options.write:
        RESULTS.write_text(json.dumps(found, indent=2) + "\n")
        return 0
    wrong = 0
    for story, result in found.items():
        said = " ".join(printed(options.redeliver, "run", story, "--seeds", "1").split())
        if f"this repair {result} " not in said:
            wrong += 1
            print(f"{story}: `run` does not say that it {result}; use --write")
    broken = sum(result.startswith("does not") for result in found.values())
    print(
        f"{len(found)} repairs: {len(found) - broken} survive every crash, {broken} name one, {wrong} wrong"
    )
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())

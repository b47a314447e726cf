#!/usr/bin/env python3
"""Compares what two builds did with the same workers: steps, planned trials, findings, exit codes and time.

    REDELIVER_RUN_LOG=$PWD/old ./dev judge workers     # with the old build
    REDELIVER_RUN_LOG=$PWD/new ./dev judge workers     # with the new one
    tests/workers/compare_runs.py old new

To check the work that trials share, make the first run with the same build and
REDELIVER_OPTIONS=--exhaustive.

Runs are paired by their command lines, in the order in which they ended. It exits with 1 if any differ.
"""

import json
import re
import sys
from collections import defaultdict
from pathlib import Path


def read_runs(folder):
    runs = defaultdict(list)
    for path in sorted(Path(folder).rglob("*.json"), key=lambda each: each.name):
        run = json.loads(path.read_text())
        # Folders and ports differ from run to run.
        command = re.sub(
            r"(?<![\w:/}.-])/[^\s']*/|(?<=127\.0\.0\.1:)\d+|(?<=--allow-port )\d+", "", run["command"]
        )
        command = command.replace(" --exhaustive", "")
        runs[path.parent.relative_to(folder), command].append(run)
    return runs


def facts(run):
    result = run.get("result", {})
    return {
        "exit code": [run["exit_code"]],
        "steps": run.get("steps", []),
        "planned trials": [result.get("planned")],
        "findings": [each["what"] for each in result.get("findings", []) if each["confirmed"]],
    }


def main(old_folder, new_folder):
    old, new = read_runs(old_folder), read_runs(new_folder)
    pairs = [(key, *pair) for key in old for pair in zip(old[key], new.get(key, []), strict=False)]
    different = slower = 0
    for (part, command), before, after in pairs:
        lines = []
        for name, was in facts(before).items():
            gone, come = set(was) - set(facts(after)[name]), set(facts(after)[name]) - set(was)
            if gone or come:
                lines.append(f"{name}: only before {sorted(gone)}, only after {sorted(come)}")
        different += bool(lines)
        # Short runs are mostly the start of processes, which varies by seconds.
        if after["seconds"] > 1.2 * before["seconds"] + 2:
            slower += 1
            lines.append(f"time: {before['seconds']:.0f} s before, {after['seconds']:.0f} s after")
        if lines:
            print(f"{part}: {command}", *lines, sep="\n    ")
    was, now = (sum(pair[i]["seconds"] for pair in pairs) for i in (1, 2))
    unpaired = sum(map(len, [*old.values(), *new.values()])) - 2 * len(pairs)
    print(f"{len(pairs)} pairs, {unpaired} runs without a partner, {different} differ, {slower} are slower")
    print(f"{was:.0f} s before, {now:.0f} s after")
    return 1 if different else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 3 else __doc__)

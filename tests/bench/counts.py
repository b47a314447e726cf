#!/usr/bin/env python3
"""How many instructions things cost, beside what they cost elsewhere. `./dev bench` runs it.

    tests/bench/counts.py REDELIVER EXCHANGE [SIMGRID]

EXCHANGE and SIMGRID are built from exchange.cpp and exchange_simgrid.cpp. Counts are the same on every machine
of a kind, busy or not; each is the difference of two sizes, so that starting up does not count.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

BEST = Path(__file__).resolve().parent.parent / "speed" / "best.json"
CLIENTS = 100  # Of exchange.cpp.

# Gateways with an outbox and workers with leases always have something to do, and faults strike them.
BUSY = (
    "long --set workload.runs=300 --set workload.span=1500ms --set gateway.publish=outbox"
    " --set worker.deduplicate=lease --set faults.until=1500ms --set faults.random.crash_worker=[3,3]"
    " --set faults.random.lose_reply=[3,3] --set faults.random.lose_request=[3,3]"
    " --explain-seconds 0"
)


class Counted(NamedTuple):
    instructions: int
    requests: int


def requests_in(profile: str) -> int:
    """How many requests were answered: calls of Network::reply."""
    named = re.search(r"fn=\((\d+)\) redeliver::sim::Network::reply\(", profile)
    if not named:
        return 0
    calls = re.findall(rf"cfn=\({named[1]}\)[^\n]*\ncalls=(\d+)", profile)
    return sum(int(count) for count in calls)


def count(command: str) -> Counted:
    with tempfile.NamedTemporaryFile("r", encoding="utf-8") as profile:
        tool = ["valgrind", "--tool=callgrind", f"--callgrind-out-file={profile.name}"]
        done = subprocess.run(
            [*tool, *command.split()], capture_output=True, check=False, encoding="utf-8"
        )
        collected = re.search(r"Collected : (\d+)", done.stderr)
        if done.returncode > 2 or not collected:
            sys.exit(f"counts.py: {command}: exit code {done.returncode}\n{done.stderr}")
        return Counted(int(collected[1]), requests_in(profile.read()))


def difference(command: str, less: int, more: int) -> Counted:
    """Of a command whose sizes stand for `{}`."""
    small, large = count(command.format(less)), count(command.format(more))
    return Counted(large.instructions - small.instructions, large.requests - small.requests)


def peak_memory(command: str) -> int:
    """In bytes."""
    with subprocess.Popen(command.split(), stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"counts.py: {command}: exit code {os.waitstatus_to_exitcode(status)}")
    return usage.ru_maxrss * 1024


def report(what: str, amount: int, unit: str = "instructions") -> None:
    print(f"{what:46}{amount:>12,} {unit}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("redeliver", help="a release build")
    parser.add_argument("exchange")
    parser.add_argument("simgrid", nargs="?")
    options = parser.parse_args()

    for measure in json.loads(BEST.read_text()):
        if "{table}" not in measure["command"]:
            less, more = measure["sizes"]
            found = difference(f"{options.redeliver} {measure['command']}", less, more)
            report(measure["what"], found.instructions // ((more - less) * measure.get("each", 1)))
    busy = difference(f"{options.redeliver} run {BUSY} --jobs 1 --seeds {{}}", 2, 5)
    report("a request where nobody is idle", busy.instructions // busy.requests)
    less, more = 50_000, 250_000
    small, large = (peak_memory(f"{options.redeliver} run long --set workload.runs={n}") for n in (less, more))
    report("memory for a message that has passed", (large - small) // (more - less), "bytes")

    less, more = 20, 120
    exchanges = {"a request and its answer, by the engine alone": f"{options.exchange} engine {{}}"}
    if options.simgrid:
        exchanges["the same as actors of SimGrid"] = f"{options.simgrid} {{}}"
    exchanges["a heap and bare fibers"] = f"{options.exchange} bare {{}}"
    ours = 0
    for what, command in exchanges.items():
        each = difference(command, less, more).instructions // (more - less) // CLIENTS
        report(what, each, f"instructions, {each / ours:.2f} times as many" if ours else "instructions")
        ours = ours or each


if __name__ == "__main__":
    main()

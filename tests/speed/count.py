#!/usr/bin/env python3
"""Whether a release build needs more instructions than the best one ever committed.

    tests/speed/count.py REDELIVER [--write]

Instructions, unlike seconds, are the same on a busy machine: valgrind counts them, to within a few dozen.
Each command runs in two sizes, which stand for `{}` or are the rows of the table that the story `{table}`
names. The difference is divided by what the larger one does more (`each` things for each unit of size), so
that starting up does not count. It also measures the memory that an order of the story `peak` keeps. More
than a tenth above best.json fails; --write lowers the best where this build needs fewer, and never raises it.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

BEST = Path(__file__).resolve().with_name("best.json")
ALLOWED = 1.1
MOST_BYTES_OF_AN_ORDER = 500


def story_with_table(rows: int, folder: Path) -> Path:
    """A story without messages, whose work times are in a table as a spreadsheet saves it."""
    table = folder / f"{rows}.csv"
    numbers = "".join(f"call-{row};{row % 9973 + row % 100 / 100:.2f}\r\n" for row in range(rows))
    table.write_text("call;duration_ms\r\n" + numbers.replace(".", ","), newline="")
    story = {
        "name": "table",
        "story": "Measured.",
        "system": {"worker": {"work_time": {"csv": table.name}}},
        "workload": {"runs": 0},
    }
    path = folder / f"{rows}.json"
    path.write_text(json.dumps(story))
    return path


def instructions(redeliver: Path, command: str) -> int:
    done = subprocess.run(
        ["valgrind", "--tool=callgrind", "--callgrind-out-file=/dev/null", redeliver, *command.split()],
        capture_output=True, check=False, encoding="utf-8",
    )  # fmt: skip
    collected = re.search(r"Collected : (\d+)", done.stderr)
    if done.returncode > 2 or not collected:  # 2: so few seeds need not reach every rare path.
        sys.exit(f"count.py: redeliver {command}: exit code {done.returncode}\n{done.stderr}")
    return int(collected[1])


def peak_memory(redeliver: Path, seconds: int) -> int:
    """The most bytes that were resident while the story `peak` ran for so long."""
    command = f"run peak --jobs 1 --quiet --set workload.arrivals.lasts={seconds}s"
    with subprocess.Popen([redeliver, *command.split()]) as child:
        _, status, usage = os.wait4(child.pid, 0)
    if status != 0:
        sys.exit(f"count.py: redeliver {command}: wait status {status}")
    return usage.ru_maxrss * 1024


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("redeliver", type=Path, help="a release build")
    parser.add_argument("--write", action="store_true", help="lower the best in best.json")
    options = parser.parse_args()
    if not shutil.which("valgrind"):
        parser.error("there is no valgrind; it is a Debian package of that name")

    began = time.monotonic()
    measures = json.loads(BEST.read_text())
    slower = False
    for measure in measures:
        less, more = measure["sizes"]
        with tempfile.TemporaryDirectory() as folder:
            small, large = (
                instructions(
                    options.redeliver.resolve(),
                    measure["command"].format(size, table=story_with_table(size, Path(folder))),
                )
                for size in (less, more)
            )
        count = round((large - small) / (more - less) / measure.get("each", 1))
        best = measure["instructions"]
        ratio = count / best
        slower = slower or ratio > ALLOWED
        verdict = "  TOO MANY" if ratio > ALLOWED else ""
        print(f"{measure['what']:22}{count:>10,} instructions, best {best:,}, ratio {ratio:.3f}{verdict}")
        measure["instructions"] = min(best, count)
    kept = (peak_memory(options.redeliver, 5) - peak_memory(options.redeliver, 1)) // (4 * 50_000)
    slower = slower or kept > MOST_BYTES_OF_AN_ORDER
    print(f"{'an order of peak':22}{kept:>10,} bytes, at most {MOST_BYTES_OF_AN_ORDER}")
    print(f"counted in {time.monotonic() - began:.0f} s")
    if options.write:
        BEST.write_text(json.dumps(measures, indent=2) + "\n")
    return int(slower)


if __name__ == "__main__":
    sys.exit(main())

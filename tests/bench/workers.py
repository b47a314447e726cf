#!/usr/bin/env python3
"""How long `redeliver test` takes. Run it on an idle machine.

    tests/bench/workers.py [--before PROGRAM] PROGRAM [CASE...]

The cases are sleep, quickstart, celery, dramatiq, bullmq and spring. It installs their libraries in
build/bench. spring runs only if DATABASE_URL names a database with examples/orders/schema.sql.
--before also times another build, and prints the ratio.
"""

from __future__ import annotations

import argparse
import os
import shutil
import statistics
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "build/bench"
PIP = "python3 -m venv venv && venv/bin/pip install --quiet"
# The example, how to install it, and the command.
CASES = {
    "sleep": ("quickstart", f"{PIP} redis==8.2.1", "redeliver test -- python3 sleeper.py"),
    "quickstart": ("quickstart", f"{PIP} redis==8.2.1", "redeliver test -- python3 worker.py wrong"),
    "celery": ("workers/celery", f"{PIP} --requirement requirements.txt", "./test.sh right"),
    "dramatiq": ("workers/dramatiq", f"{PIP} --requirement requirements.txt", "./test.sh right"),
    "bullmq": ("workers/bullmq", "npm ci --silent", "./test.sh right"),
    "spring": ("orders", "cd spring && mvn --quiet package", "spring/test.sh repaired"),
}


def install(name: str) -> Path:
    example, command, _ = CASES[name]
    folder = FOLDER / name
    if not (folder / "installed").exists():
        shutil.copytree(ROOT / "examples" / example, folder, dirs_exist_ok=True)
        subprocess.run(command, shell=True, cwd=folder, check=True)
        (folder / "installed").touch()
    return folder


def seconds(program: Path, folder: Path, command: str, last_word: str) -> float:
    """The time until the command prints a line that starts with this word."""
    (folder / "bin").mkdir(exist_ok=True)
    (folder / "bin/redeliver").unlink(missing_ok=True)
    (folder / "bin/redeliver").symlink_to(program)
    path = f"{folder}/bin:{folder}/venv/bin:{os.environ['PATH']}"
    began = time.monotonic()
    with subprocess.Popen(
        f"exec {command}",
        shell=True,
        cwd=folder,
        env=os.environ | {"PATH": path},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        lines = []
        for line in process.stdout or ():
            lines.append(line)
            if " ".join(line.split()).startswith(last_word):
                took = time.monotonic() - began
                process.terminate()
                return took
    sys.exit(f"workers.py: '{command}' with {program} never printed '{last_word}':\n{''.join(lines)}")


def measure(name: str, program: Path) -> tuple[float, str]:
    """Returns the figure of a case, and how it is printed."""
    folder, command = install(name), CASES[name][2]
    if name == "quickstart":
        median = statistics.median(seconds(program, folder, command, "first") for _ in range(5))
        return median, f"{median:.1f} s"
    if name != "sleep":
        whole = seconds(program, folder, command, "result passed")
        return whole, f"{whole:.0f} s"
    source = (folder / "worker.py").read_text()
    times = []
    for sleep in (0, 2):
        work = 'charge(fields["order"])'
        (folder / "sleeper.py").write_text(source.replace(work, f"time.sleep({sleep}); {work}"))
        times.append(seconds(program, folder, command, "result passed"))
    return times[
        1
    ], f"{times[1]:.1f} s, or {times[1] / times[0]:.2f} times {times[0]:.1f} s without the sleep"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--before", type=Path)
    parser.add_argument("program", type=Path)
    parser.add_argument("cases", nargs="*")
    options = parser.parse_args()
    names = options.cases or [name for name in CASES if name != "spring" or "DATABASE_URL" in os.environ]
    for name in set(names) - set(CASES):
        parser.error(f"there is no case '{name}'; the cases are {', '.join(CASES)}")
    for name in names:
        figure, text = measure(name, options.program.resolve())
        if options.before:
            old_figure, old_text = measure(name, options.before.resolve())
            text += f"; before {old_text}; ratio {figure / old_figure:.2f}"
        print(f"{name}: {text}", flush=True)


if __name__ == "__main__":
    main()

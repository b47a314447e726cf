#!/usr/bin/env python3
"""How much time and CPU time `redeliver test` takes. Run it on an idle machine.

    tests/bench/workers.py [--before PROGRAM] [--options 'OPTION...'] PROGRAM [CASE...]

The cases are sleep, quickstart, celery, dramatiq, bullmq, shop and spring. It installs their libraries in
build/bench. spring runs only if DATABASE_URL names a database with examples/orders/schema.sql.
--before also times another build, and prints the ratio. --options go to `redeliver test`.
"""

from __future__ import annotations

import argparse
import os
import shutil
import signal
import statistics
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "build/bench"
PIP = "python3 -m venv venv && venv/bin/pip install --quiet"
REQUIREMENTS = f"{PIP} --requirement requirements.txt"
# The example, how to install it, and the command, with {} for more options.
CASES = {
    "sleep": ("quickstart", f"{PIP} redis==8.2.1", "redeliver test {} -- python3 sleeper.py"),
    "quickstart": ("quickstart", f"{PIP} redis==8.2.1", "redeliver test {} -- python3 worker.py wrong"),
    "celery": ("workers/celery", REQUIREMENTS, "./test.sh right {}"),
    "dramatiq": ("workers/dramatiq", REQUIREMENTS, "./test.sh right {}"),
    "bullmq": ("workers/bullmq", "npm ci --silent", "./test.sh right {}"),
    "shop": ("shop", REQUIREMENTS, "env -C repaired redeliver test worker.json --accept ../mail.txt {}"),
    "spring": ("orders", "cd spring && mvn --quiet package", "spring/test.sh repaired {}"),
}
# Commit 6a69ffc9 reports the second mail that the shop cannot avoid.
SECOND_MAIL = """version 4
TWICE  answer lost    send mail in mailer
TWICE  killed after   send mail in mailer
TWICE  killed before  INSERT receipts in mailer
"""


@dataclass
class Times:
    """In seconds. `cpu` includes all processes, and `own` is redeliver's part of it."""

    wall: float
    cpu: float
    own: float


def install(name: str) -> Path:
    example, command, _ = CASES[name]
    folder = FOLDER / name
    if not (folder / "installed").exists():
        shutil.copytree(ROOT / "examples" / example, folder, dirs_exist_ok=True)
        subprocess.run(command, shell=True, cwd=folder, check=True)
        (folder / "installed").touch()
    if name == "shop":
        (folder / "mail.txt").write_text(SECOND_MAIL)
    return folder


def cpu_seconds(pid: int) -> tuple[float, float]:
    """Waits for the end of a process, and returns its CPU time with and without its descendants."""
    os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
    ticks = [int(field) for field in Path(f"/proc/{pid}/stat").read_text().rsplit(")")[-1].split()[11:15]]
    return sum(ticks) / os.sysconf("SC_CLK_TCK"), sum(ticks[:2]) / os.sysconf("SC_CLK_TCK")


def run(program: Path, folder: Path, command: str, last_words: str) -> Times:
    """Runs the command until it prints a line that starts with these words."""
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
        wall = None
        for line in process.stdout or ():
            lines.append(line)
            if wall is None and " ".join(line.split()).startswith(last_words):
                wall = time.monotonic() - began
                os.kill(process.pid, signal.SIGTERM)
        if wall is not None:
            return Times(wall, *cpu_seconds(process.pid))
    sys.exit(f"workers.py: '{command}' with {program} never printed '{last_words}':\n{''.join(lines)}")


def measure(name: str, program: Path, options: str) -> tuple[float, str]:
    """Returns the figure of a case, and how it is printed."""
    folder, command = install(name), CASES[name][2].format(options)
    if name == "quickstart":
        median = statistics.median(run(program, folder, command, "first").wall for _ in range(5))
        return median, f"{median:.1f} s"
    if name != "sleep":
        whole = run(program, folder, command, "result passed")
        share = whole.own / whole.cpu
        return whole.cpu, f"{whole.cpu:.0f} CPU s ({share:.0%} in redeliver) in {whole.wall:.0f} s"
    source = (folder / "worker.py").read_text()
    times = []
    for sleep in (0, 2):
        work = 'charge(fields["order"])'
        (folder / "sleeper.py").write_text(source.replace(work, f"time.sleep({sleep}); {work}"))
        times.append(run(program, folder, command, "result passed").wall)
    quick, slow = times
    return slow, f"{slow:.1f} s, or {slow / quick:.2f} times {quick:.1f} s without the sleep"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--before", type=Path)
    parser.add_argument("--options", default="")
    parser.add_argument("program", type=Path)
    parser.add_argument("cases", nargs="*")
    given = parser.parse_args()
    names = given.cases or [name for name in CASES if name != "spring" or "DATABASE_URL" in os.environ]
    for name in set(names) - set(CASES):
        parser.error(f"there is no case '{name}'; the cases are {', '.join(CASES)}")
    for name in names:
        figure, text = measure(name, given.program.resolve(), given.options)
        if given.before:
            old_figure, old_text = measure(name, given.before.resolve(), given.options)
            text += f"; before {old_text}; ratio {figure / old_figure:.2f}"
        print(f"{name}: {text}", flush=True)


if __name__ == "__main__":
    main()

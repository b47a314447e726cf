"""Gives generated designs to `redeliver explore`, and their real forms to `redeliver test`.

Both must find the planted mistake, agree on its kind, and pass the right design. run.sh calls this.
"""

import argparse
import json
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from designs import design_of

APPLICATION = shlex.join([sys.executable, "-B", str(Path(__file__).resolve().with_name("application.py"))])

# The faults that both halves have. A simulated user whose reply is lost repeats the request, and `explore`
# always overlaps the messages of a key.
SIMULATED_FAULTS = ["crash", "lose_request", "lose_reply"]
REAL_FAULTS = ["killed-before", "killed-after", "request-lost", "answer-lost"]
REAL_FAULTS += ["request-retried", "request-repeated", "requests-overlap"]

# No timer of these applications is longer than four minutes. The default would take half as long again.
HORIZON = "10m"

KIND_OF_PROMISE = {"at_least_once": "lost", "at_most_once": "repeated", "counter_is_right": "wrong"}
KIND_OF_FINDING = {"LOST": "lost", "HALF DONE": "lost", "TWICE": "repeated", "DIFFERENT": "wrong"}


def report_of(command, folder, name):
    """The JSON report, or None if the command has neither passed nor found a violation."""
    (folder / f"{name}.sh").write_text(shlex.join(command) + "\n")
    ran = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False, timeout=1800)
    (folder / f"{name}.json").write_text(ran.stdout)
    (folder / f"{name}.log").write_text(ran.stderr)
    return json.loads(ran.stdout) if ran.returncode in (0, 1) else None


def explore(program, folder, design):
    command = [program, "explore", "story.json", "--json", "--jobs", "1"]
    for fault in SIMULATED_FAULTS:
        command += ["--only", fault]
    report = report_of(command, folder, "explore")
    if report is None:
        return None
    broken = [each["name"] for each in report["promises"] if each["verdicts"]["violated"] > 0]
    kinds = {
        next((kind for end, kind in KIND_OF_PROMISE.items() if name.endswith(end)), name) for name in broken
    }
    # To the tester, a counter that has lost or repeated an update is only different.
    counters = [table for table, kind in design.tables.items() if kind == "keyed"]
    return kinds | {"wrong" for name in broken for table in counters if table in name}


def test(program, folder, design):
    retries = "" if design.has_atomic_request else "--retry 9 --retry-all-errors "
    command = [program, "test", "--json", "--jobs", "1", "--first", "--horizon", HORIZON]
    if design.tables:
        command += ["--postgres", "empty"]
    command += [
        "--set-up",
        f"{APPLICATION} set-up",
        "--request",
        f"curl -sf {retries}-X POST localhost:5000/{{key}}",
    ]
    for name in [*design.handlers, *(["background"] if "background job" in design.disguises else [])]:
        command += ["--service", f"{name}: {APPLICATION} {name}"]
    for fault in REAL_FAULTS:
        command += ["--only", fault]
    report = report_of(command, folder, "test")
    if report is None:
        return None
    return {KIND_OF_FINDING.get(each["what"], each["what"]) for each in report["findings"]}


def objection_to(design, simulated, real):
    for half, kinds in (("explore", simulated), ("test", real)):
        if kinds is None:
            return f"no verdict from {half}"
        if bool(kinds) != bool(design.mistake):
            return f"{'false alarm' if kinds else 'untrue pass'} from {half}"
    # The tester stops at its first finding.
    if real - simulated:
        return "different kinds of damage"
    return ""


def check(program, seed, kept):
    design = design_of(seed)
    began = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="crosscheck-") as name:
        folder = Path(name)
        (folder / "story.json").write_text(json.dumps(design.story(), indent=1))
        (folder / "disguises.json").write_text(json.dumps(design.disguises))
        simulated, real = explore(program, folder, design), test(program, folder, design)
        objection = objection_to(design, simulated, real)
        if objection:
            shutil.copytree(folder, kept / str(seed), dirs_exist_ok=True)
    found = "; ".join(
        f"{half}: {'no verdict' if kinds is None else ', '.join(sorted(kinds)) or 'passed'}"
        for half, kinds in (("explore", simulated), ("test", real))
    )
    ending = f"; {objection.upper()}, see {kept / str(seed)}" if objection else ""
    seconds = time.monotonic() - began
    print(
        f"{seed} on {design.broker}, {design.mistake or 'right'}; {found}; {seconds:.0f} s{ending}",
        flush=True,
    )
    return objection


def seeds_in(text):
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("seeds", nargs="+", type=seeds_in, metavar="FIRST[-LAST]")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--keep", type=Path, default=Path("build/crosscheck"), help="where disagreements go")
    options = parser.parse_args()
    seeds = [seed for some in options.seeds for seed in some]
    program = str(Path(options.program).resolve())
    with ThreadPoolExecutor(options.jobs) as pool:
        objections = list(pool.map(lambda seed: check(program, seed, options.keep), seeds))
    wrong = sum(seed % 2 for seed in seeds)
    print(f"{len(seeds) - wrong} right designs and {wrong} with a mistake: {objections.count('')} agree")
    return 1 if any(objections) else 0


if __name__ == "__main__":
    sys.exit(main())

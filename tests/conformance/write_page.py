"""Writes what the judges of the broker model said into docs/results.md, or checks that it says so.

    write_page.py --write | --check RESULTS PAGE [STEP]

RESULTS is the folder that judge.sh fills, with a text for each judge. With STEP, only the rows of that
step of judge.sh are checked.
"""

import re
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "results"))
from section import check_lines, keep, table  # noqa: E402

# What was tried, whose text tells of it, and the lines that say what came of it: what is the same
# each time that this judge runs.
JUDGES = [
    ("Redis's own tests of streams", "suite", r"^redis_suite: (?:redeliver serve, )?(.*)"),
    (
        "generated scripts, compared with redis-server 7.0.15 reply by reply",
        "differential",
        r"^(?:differential: )?(.* commands in .* scripts agree.*|.* met pending entries.*| *masked.*)",
    ),
    (
        "every declared combination of command, option and outcome",
        "differential",
        r"^coverage: (.*)",
    ),
    ("kills at a random command, and failovers", "differential", r"^((?:restarts|failovers): .*)"),
    ("wrong brokers", "mutations", r"^mutations: (.*)"),
    ("one worker loop with three client libraries", "clients", r"^real clients: (.*)"),
    ("the story `lab-check` against redis-server", "lab-check", r"^lab-check, (.*)"),
    ("libFuzzer on the endpoint", "fuzz", r"^fuzz: (.*)"),
]


def steady(line: str) -> str:
    """Without seconds, and without how many tests notice a log that lies."""
    line = re.sub(r",? *[0-9.]+ s\b.*$", "", line)
    return re.sub(r"\d+ tests failed, as they must", "tests fail, as they must", line)


def said(results: Path, judges: list[tuple[str, str, str]]) -> list[str]:
    """A row for each judge. One that said nothing of the kind is an error."""
    rows = []
    for tried, name, pattern in judges:
        text = (results / f"{name}.txt").read_text()
        # The page counts the whole list of wrong models. Every shard of it must catch all of its own.
        if listed := re.search(r"^listed: (\d+)$", text, re.MULTILINE):
            text = re.sub(r"told (\d+) of \1 ", f"told {listed[1]} of {listed[1]} ", text)
        lines = re.findall(pattern, text, re.MULTILINE)
        if not lines:
            sys.exit(f"{results}/{name}.txt does not say what came of: {tried}")
        rows.append([tried, "; ".join(steady(line.strip()) for line in lines)])
    return table(["tried", "came of it"], rows)


def of_step(judges: list[tuple[str, str, str]], step: str) -> list[tuple[str, str, str]]:
    return [judge for judge in judges if judge[1] == step] or sys.exit(f"judge.sh has no step {step}")


if __name__ == "__main__":
    results, page = Path(sys.argv[2]), Path(sys.argv[3])
    if len(sys.argv) > 4:
        check_lines(page, "broker", said(results, of_step(JUDGES, sys.argv[4])))
    else:
        keep(sys.argv[1], page, "broker", said(results, JUDGES))

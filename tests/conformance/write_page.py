"""Writes what the judges of the broker model said into docs/results.md, or checks that it says so.

    write_page.py --write | --check RESULTS PAGE [STEP]

RESULTS is the folder that judge.sh fills, with a text for each judge. With STEP, only the rows of that
step of judge.sh are checked.
"""

import re
import sys
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "results"))
from section import check_lines, keep, table  # noqa: E402


class Row(NamedTuple):
    """A row of the page. It has only figures that are the same in every run."""

    comparison: str
    step: str
    # Selects the lines of the step's log.
    lines: str
    # Must match those lines, joined by "; ". Its groups fill `result`.
    figures: str
    result: str


WRONG_MODELS = (r"^mutations: (.*)", r"\w+ told (\d+) of (\d+) wrong models.*", "{} of {} are caught")
JUDGES = [
    Row(
        "Redis's own tests of streams",
        "suite",
        r"^redis_suite: (?:redeliver serve, )?(.*)",
        r"without DEBUG: (\d+) of (\d+) passed.*; with DEBUG: (\d+) of (\d+) passed.*"
        r"tests fail, as they must",
        "{} of {} pass, and {} of {} with `DEBUG`",
    ),
    Row(
        "Generated scripts, reply by reply",
        "differential",
        r"^(?:differential: )?(.* commands in .* scripts agree.*|.* met pending entries.*| *masked.*)",
        r"(\d+) commands in (\d+) scripts agree, and (\d+) questions .*; (\d+) % of the commands met .*"
        r"masked fields: none; order not compared: (.*)",
        "{} commands in {} scripts and {} queries of the state agree. {} % of the commands meet pending "
        "entries. Not compared: the order of {}",
    ),
    Row(
        "Combinations of command, option and outcome",
        "differential",
        r"^coverage: (.*)",
        r"(\d+) of (\d+) declared cells were met",
        "{} of {} occur",
    ),
    Row(
        "Kills at a random command, and failovers",
        "differential",
        r"^((?:restarts|failovers): .*)",
        r"restarts: (\d+) agree with the model; failovers: (\d+) agree with the model",
        "{} restarts and {} failovers agree",
    ),
    Row("Deliberately wrong models", "mutations", *WRONG_MODELS),
    Row(
        "One worker loop with three client libraries",
        "clients",
        r"^real clients: (.*)",
        r"(.*), \d+ lines each, the same against redis-server and redeliver serve",
        "{} behave the same with `redeliver serve`",
    ),
    Row(
        "The story `lab-check` on the real server",
        "lab-check",
        r"^lab-check, (.*)",
        r"seed \d+: (\d+) replies of redis-server (\S+) reached the actors, 0 unlike the model's",
        "{} replies of Redis {} agree",
    ),
    Row(
        "libFuzzer on the endpoint",
        "fuzz",
        r"^fuzz: (.*)",
        r"(\d+) inputs, nothing found",
        "{} inputs, no error",
    ),
]


def steady(line: str) -> str:
    """Without seconds, and without how many tests notice a log that lies."""
    line = re.sub(r",? *[0-9.]+ s\b.*$", "", line)
    return re.sub(r"\d+ tests failed, as they must", "tests fail, as they must", line)


def result_of(row: Row, summary: str) -> str:
    found = re.fullmatch(row.figures, summary)
    if not found:
        sys.exit(f"{row.step}.txt has no result for '{row.comparison}'; it says: {summary}")
    return row.result.format(*(f"{int(each):,}" if each.isdigit() else each for each in found.groups()))


def said(results: Path, judges: list[Row]) -> list[str]:
    rows = []
    for row in judges:
        text = (results / f"{row.step}.txt").read_text()
        # The page counts the whole list of wrong models. Every shard of it must catch all of its own.
        if listed := re.search(r"^listed: (\d+)$", text, re.MULTILINE):
            text = re.sub(r"told (\d+) of \1 ", f"told {listed[1]} of {listed[1]} ", text)
        lines = re.findall(row.lines, text, re.MULTILINE)
        rows.append([row.comparison, result_of(row, "; ".join(steady(line.strip()) for line in lines))])
    return table(["comparison", "result"], rows)


def of_step(judges: list[Row], step: str) -> list[Row]:
    return [row for row in judges if row.step == step] or sys.exit(f"judge.sh has no step {step}")


if __name__ == "__main__":
    results, page = Path(sys.argv[2]), Path(sys.argv[3])
    if len(sys.argv) > 4:
        check_lines(page, "broker", said(results, of_step(JUDGES, sys.argv[4])))
    else:
        keep(sys.argv[1], page, "broker", said(results, JUDGES))

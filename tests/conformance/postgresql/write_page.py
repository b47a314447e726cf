"""Writes what the judges of the database model said into docs/results.md, or checks that it says so.

    write_page.py --write | --check RESULTS PAGE [STEP]

RESULTS is the folder that judge.sh fills: postgresql.json and a text for each judge.
"""

import json
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from write_page import check_lines, keep, of_step, said, table  # noqa: E402

JUDGES = [
    ("the same with what the actors of the catalogue say", "postgresql-stories", r"^stories: (.*)"),
    ("more sessions than the limit", "postgresql", r"^limit of (.*)"),
    ("kills at a random step, and failovers", "postgresql", r"^((?:kills|failovers).*)"),
    ("wrong databases", "postgresql-mutations", r"^mutations: (.*)"),
    (
        "the likeliest of them, put into redeliver itself: does a story notice?",
        "postgresql-verdicts",
        r"^mutations: (.*)",
    ),
]


def section(results: Path, judges: list[tuple[str, str, str]]) -> list[str]:
    compared: dict[str, Any] = json.loads((results / "postgresql.json").read_text())[
        "interleavings"
    ]
    interleavings = [
        f"statements of several sessions, interleaved, compared with PostgreSQL {compared['version'].split('.')[0]}",
        f"{compared['interleavings']} interleavings of {compared['statements']} statements agree",
    ]
    return [*table(["tried", "came of it"], [interleavings]), *said(results, judges)[2:]]


if __name__ == "__main__":
    results, page = Path(sys.argv[2]), Path(sys.argv[3])
    if len(sys.argv) > 4:
        rows_of = section if sys.argv[4] == "postgresql" else said
        check_lines(page, "database", rows_of(results, of_step(JUDGES, sys.argv[4])))
    else:
        keep(sys.argv[1], page, "database", section(results, JUDGES))

"""Writes what the judges of the database model said into docs/results.md, or checks that it says so.

    write_page.py --write | --check RESULTS PAGE [STEP]

RESULTS is the folder that judge.sh fills: postgresql.json and a text for each judge.
"""

import json
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from write_page import WRONG_MODELS, Row, check_lines, keep, of_step, said, table  # noqa: E402

JUDGES = [
    Row(
        "The statements of the included stories",
        "postgresql-stories",
        r"^stories: (.*)",
        r"(\d+) statements of the actors of (\d+) stories agree with PostgreSQL, "
        r"0 could not be said; (\d+) more .*",
        "{} statements of {} stories agree. Left out: {} stories that lose their server "
        "or set its clock back",
    ),
    Row(
        "More sessions than the limit",
        "postgresql",
        r"^limit of (.*)",
        r"(\d+) connections: both accept \1, then 53300",
        "both accept {} connections, and refuse the next with the same error",
    ),
    Row(
        "Kills at a random step, and failovers",
        "postgresql",
        r"^((?:kills|failovers).*)",
        r".* on: (\d+) agree; \d+ rows survived, 0 were undone.* off: (\d+) agree; .* in (\d+) of them; "
        r"failovers: (\d+) agree; .* in (\d+) of them",
        "{} kills with `synchronous_commit` on agree, and lose no row. {} kills with it off agree, "
        "and {} of them lose rows. {} failovers agree, and {} of them lose rows",
    ),
    Row("Deliberately wrong models", "postgresql-mutations", *WRONG_MODELS),
    Row("The likeliest wrong models, checked only by the stories", "postgresql-verdicts", *WRONG_MODELS),
]


def section(results: Path, judges: list[Row]) -> list[str]:
    compared: dict[str, Any] = json.loads((results / "postgresql.json").read_text())["interleavings"]
    interleavings = [
        f"Interleaved statements of several sessions, on PostgreSQL {compared['version'].split('.')[0]}",
        f"{compared['interleavings']:,} interleavings of {compared['statements']:,} statements agree",
    ]
    return [*table(["comparison", "result"], [interleavings]), *said(results, judges)[2:]]


if __name__ == "__main__":
    results, page = Path(sys.argv[2]), Path(sys.argv[3])
    if len(sys.argv) > 4:
        rows_of = section if sys.argv[4] == "postgresql" else said
        check_lines(page, "database", rows_of(results, of_step(JUDGES, sys.argv[4])))
    else:
        keep(sys.argv[1], page, "database", section(results, JUDGES))

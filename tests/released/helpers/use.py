"""Uses every function of the Python package, in a copy of workers/, and prints what happened as JSON."""

import json
from pathlib import Path

from redeliver import WorkerTestError, check_worker, program_path

OPTIONS = ["--effects", "cat done.txt", "--only", "published-twice", "--messages", "1", "--workers", "1", "--first"]


def check(mistake):
    command = ["sh", "-c", 'exec python3 worker.py "$MISTAKE" "$0" .', "{name}"]
    return check_worker([*OPTIONS, "--", *command], cwd=Path("workers"), env={"MISTAKE": mistake}, out="found")


answer = {"program": program_path().name, "returns": check("none")}
try:
    check("no_unique_key")
except WorkerTestError as error:
    answer["is_assertion_error"] = isinstance(error, AssertionError)
    answer["exit_code"] = error.exit_code
    answer["names_finding"] = "TWICE" in str(error)
    answer["out"] = error.folder.parent.name
    answer["has_reports"] = all((error.folder / name).exists() for name in ("report.json", "junit.xml"))
print(json.dumps(answer))

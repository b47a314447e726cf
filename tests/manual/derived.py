#!/usr/bin/env python3
"""Writes the reference pages and the schemas from the program's own tables, and what the schema of a
case says of its story from the schema of a story. The comparison of brokers in docs/systems/jobs.md
comes from trials.

    derived.py build/release/redeliver [--check]

With --check it only says which files are not as they would be written.
"""

import json
import re
import subprocess
import sys
import textwrap
from pathlib import Path
from typing import Any

import comparison
import system_schemas
from markdown import ROOT
from reference import findings, listed, reference_pages

SCHEMAS = ROOT / "docs/schemas"


def with_rows(page: str, header: str, rows: list[str]) -> str:
    """The table below a header gets these rows."""
    rule = "| " + " | ".join("---" for _ in header.split(" | ")) + " |"
    table = re.compile(rf"({re.escape(header)}\n{re.escape(rule)}\n)(?:\|.*\n)+")
    assert len(table.findall(page)) == 1, header
    return table.sub(lambda found: found[1] + "".join(f"{row}\n" for row in rows), page)


def with_words(schema: str, known: str, words: list[str]) -> str:
    """Every list of allowed words that has a known one gets all of them."""

    def written(found: re.Match[str]) -> str:
        if f'"{known}"' not in found[2]:
            return found[0]
        text = ", ".join(f'"{word}"' for word in words)
        indent = found[1] + "  "
        lines = textwrap.fill(text, 100, initial_indent=indent, subsequent_indent=indent)
        return f'{found[1]}"enum": [\n{lines}\n{found[1]}]'

    return re.sub(r'^( *)"enum": \[\n([^\]]*)\]', written, schema, flags=re.M)


def with_random_faults(schema: str, kinds: list[dict[str, Any]]) -> str:
    """What a story can draw, each with its sentence."""

    def written(found: re.Match[str]) -> str:
        rows = []
        for kind in kinds:
            sentence = json.dumps(kind["sentence"][0].upper() + kind["sentence"][1:] + ".")
            rows.append(
                f'{found[1]}"{kind["name"]}": {{\n'
                f'{found[1]}  "description": {sentence},\n'
                f'{found[1]}  "allOf": [{{"$ref": "#/definitions/intensity"}}]\n'
                f"{found[1]}}}"
            )
        return ",\n".join(rows) + "\n"

    row = (
        r'"[a-z_]+": \{(?:\s*"description": "[^"]*",\s*"allOf": \[)?'
        r'\{?"\$ref": "#/definitions/intensity"\}\]?\s*\}?'
    )
    return re.sub(rf"^( *){row}(?:,\n *{row})*\n", written, schema, flags=re.M)


def case_schema(case: str, scenario: str) -> str:
    """A case holds a story: what that is made of stands in its schema again, word for word."""
    begin = '  "definitions": {\n'
    own = case[case.index('    "plan": {\n') :]
    shared = scenario[scenario.index(begin) : scenario.rindex("\n    }\n  }\n}")]
    description = re.search(r'^  "description": .*\n', scenario, re.M)
    assert description is not None
    story = scenario[scenario.index('  "type": "object",\n') : scenario.index(begin)]
    story = textwrap.indent(description[0] + story.rstrip().rstrip(","), "    ")
    head = case[: case.index(begin)]
    return f'{head}{shared}\n    }},\n    "scenario": {{\n{story}\n    }},\n{own}'


def worker_case_schema(case: str, worker_file: str) -> str:
    """A worker case has the options that shape a trial, and names kinds of fault without hyphens."""
    schema = json.loads(case)
    options = json.loads(worker_file)["properties"]
    of_flows = ("operation", "operation_requests", "idempotent", "second_customer")
    own = {
        key: schema["properties"][key]
        for key in (*of_flows, "claims", "clock", "open_ends", "one_group", "statement", "fault", "then", "breach")
    }
    shared = {key: member for key, member in options.items() if member.pop("inCases", False)}
    schema["properties"] = {"worker_case": schema["properties"]["worker_case"]} | shared | own
    names = options["only"]["items"]["enum"]
    schema["definitions"]["kind"]["enum"] = [name for name in names if "-" not in name and name != "outage"]
    return json.dumps(schema, indent=2) + "\n"


def rules(program: Path) -> list[str]:
    rows = []
    for rule in json.loads(subprocess.check_output([program, "review", "--rules", "--json"])):
        sentence = re.sub(r"--[a-z]+", r"`\g<0>`", rule["sentence"])
        note = " The result has a note." if rule["has_note"] else ""
        rows.append(f"| `{rule['name']}` | {sentence}{note} | {rule['example']} |")
    return rows


def derived(program: Path) -> dict[Path, str]:
    """What each file should hold."""
    faults = listed(program, "faults")
    promises = listed(program, "promises", "chat")["promises"]
    paths = [path["name"] for path in listed(program, "paths", "chat")["paths"]]
    chat_faults = listed(program, "faults", "chat")["faults"]
    written = reference_pages(program)
    page = ROOT / "docs/reference/findings.md"
    header = "| finding | what happens to the message or the worker |"
    written[page] = with_rows(page.read_text(), header, findings())
    page = ROOT / "docs/guides/verdicts.md"
    written[page] = with_rows(page.read_text(), "| rule | what it allows | example |", rules(program))
    for path in sorted(SCHEMAS.glob("*.json")):
        schema = with_words(path.read_text(), "no_run_lost", [promise["name"] for promise in promises])
        schema = with_words(schema, "lose_machine", [each["name"] for each in faults["singles"]])
        schema = with_words(schema, paths[0], paths)
        written[path] = with_random_faults(schema, chat_faults)
    scenario = json.loads(written[SCHEMAS / "scenario.schema.json"])
    for system in ("orders", "jobs", "delays", "checkout", "shards", "streams", "pipeline"):
        schema = system_schemas.schema_of(program, system, scenario)
        written[SCHEMAS / f"{system}.schema.json"] = schema
    pipeline = written[SCHEMAS / "pipeline.schema.json"]
    written[SCHEMAS / "script.schema.json"] = system_schemas.script_schema(pipeline)
    jobs = ROOT / "docs/systems/jobs.md"
    written[jobs] = with_rows(jobs.read_text(), comparison.HEADER, comparison.rows(program))
    case = SCHEMAS / "case.schema.json"
    written[case] = case_schema(written[case], written[SCHEMAS / "scenario.schema.json"])
    worker = subprocess.check_output([program, "test", "--schema"], text=True)
    written[SCHEMAS / "worker.schema.json"] = worker
    case = SCHEMAS / "worker-case.schema.json"
    written[case] = worker_case_schema(written[case], worker)
    return written


def outdated(program: Path) -> list[str]:
    return [
        f"{path.relative_to(ROOT)}: is not as the program says; write it with ./dev derive"
        for path, text in derived(program).items()
        if not path.exists() or path.read_text() != text
    ]


def main(arguments: list[str]) -> int:
    if not arguments or arguments[0].startswith("-") or arguments[1:] not in ([], ["--check"]):
        print(__doc__)
        return 64
    program = Path(arguments[0]).resolve()
    if arguments[1:]:
        found = outdated(program)
        print("\n".join(found) or "derived: all as the program says")
        return 1 if found else 0
    for path, text in derived(program).items():
        if not path.exists() or path.read_text() != text:
            path.write_text(text)
            print(path.relative_to(ROOT))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

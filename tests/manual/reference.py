"""Writes the reference pages that come from the program's help, lists and tables."""

import json
import os
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from markdown import ROOT

NOTICE = "<!-- ./dev derive writes this page from the program. Do not edit it. -->"
# The keys of a story that are no settings of its system. docs/reference/stories.md describes them.
STORY_KEYS = {"$schema", "workload", "faults", "schedule", "expect", "seeds", "quiet", "stream_bound"}
# Plain words for the values of `strikes`, which are released JSON and so cannot change.
TARGETS = {
    "to whoever performs it": "the actor",
    "to its connections": "its connections",
    "to the server that it asks": "its server",
    "to that server, by others": "its server's data",
    "to a step of a pipeline's handler": "a pipeline's step",
}
# The program does not print the sentences of its worker faults, so they are read from the source.
WORKER_FAULTS = {
    "any": "tester/evidence/fault.cpp",
    "HTTP stub": "tester/evidence/server_faults.h",
    "mail": "tester/world/servers/smtp_stub.cpp",
    "PostgreSQL": "tester/evidence/server_faults.cpp",
    "Redis": "model/redis/wire/faults.h",
    "Kafka": "model/kafka/wire/faults.h",
    "RabbitMQ": "model/rabbitmq/wire/faults.h",
    "SQS": "model/sqs/wire/faults.h",
}

# The systems that have no page of their own name.
GUIDES = {
    "pipeline": "../guides/pipeline.md",
    "orders": "../systems/others.md#orders-on-kafka",
    "streams": "../systems/others.md#why-a-queue",
    "checkout": "../systems/others.md#write-to-a-database-and-a-broker",
    "delays": "../systems/others.md#delayed-work",
    "shards": "../systems/others.md#keep-order-with-shards",
}


def printed(program: Path, *arguments: str) -> str:
    return subprocess.check_output([program, *arguments], text=True, env={**os.environ, "COLUMNS": ""})


def listed(program: Path, what: str, *system: str) -> dict[str, Any]:
    document = json.loads(printed(program, "list", *system, f"--{what}", "--json"))
    assert isinstance(document, dict)
    return document


def row(cells: Iterable[str]) -> str:
    return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |"


def table(header: list[str], rows: Iterable[Iterable[str]]) -> str:
    return "\n".join([row(header), row("---" for _ in header), *map(row, rows)])


def page(title: str, *paragraphs: str) -> str:
    return "\n\n".join([f"# {title}", NOTICE, *paragraphs]) + "\n"


def systems(program: Path) -> dict[str, str]:
    """The name and the summary of each built-in system."""
    found = re.findall(r"^([a-z]+)  +(.*?)\n +\d+ stories", printed(program, "list"), re.M | re.S)
    return {name: " ".join(summary.split()) for name, summary in found}


def commands(program: Path) -> dict[str, str]:
    """The name and the summary of each command."""
    return dict(re.findall(r"^  ([a-z]+)  +(.*)", printed(program, "--help"), re.M))


def options(group: str) -> list[tuple[str, str]]:
    """Each option under one heading of the help, with its value, and its description."""
    found = re.findall(r"^  (--.*?)(?:  +|\n +)(\S.*(?:\n {4,}.*)*)", group, re.M)
    return [(f"`{name}`", " ".join(text.split())) for name, text in found]


def options_page(program: Path) -> str:
    parts = [
        "`redeliver COMMAND --help --verbose` prints the same options, "
        "with the notes that *see below* refers to."
    ]
    for name, summary in commands(program).items():
        parts += [f"## {name}", f"{summary[0].upper()}{summary[1:]}."]
        for group in printed(program, name, "--help", "--verbose").split("\n\n"):
            heading = group.partition(":\n")[0]
            if rows := options(group):
                parts += [] if heading == "Options" else [f"### {heading}"]
                parts.append(table(["option", "meaning"], rows))
    return page("Commands and options", *parts)


def faults_in(source: str) -> list[tuple[str, str, bool]]:
    """The name and the sentence of each `WorkerFault`, and whether it is tried by default."""
    found = []
    for fields in source.split(".name = ")[1:]:
        if fault := re.match(r'(?:"([a-z ]+)"|Fault::(\w+)\.name),\s+\.sentence = "(.*)"', fields):
            name = fault[1] or fault[2].replace("_", " ")
            found.append((name, fault[3], ".is_default = false" not in fields))
    return found


def worker_faults(program: Path) -> list[list[str]]:
    shared = faults_in((ROOT / "model/worker_fault.h").read_text())
    rows = []
    for server, path in WORKER_FAULTS.items():
        source = (ROOT / path).read_text()
        faults = faults_in(source)
        for name, sentence, _ in shared:
            if used := re.search(rf"\b{name.replace(' ', '_')}\b(\(false\))?", source):
                faults.append((name, sentence, used[1] is None))
        for name, sentence, is_default in faults:
            # Where a sentence has no preposition for its step, the program supplies the moment.
            has_step = re.search(r"(^|\b(before|after|at|during|with|answers|refuses) )\{\}", sentence)
            text = sentence.replace("{}", "*the step*") if has_step else sentence.replace(" {}", "")
            rows.append([f"`{name.replace(' ', '-')}`", server, text, "yes" if is_default else "no"])
    known = json.loads(printed(program, "test", "--schema"))["properties"]["only"]["items"]["enum"]
    expected = {f"`{name}`" for name in known if " " not in name and name != "outage"}
    assert {cells[0] for cells in rows} == expected, "WORKER_FAULTS lacks a file with faults"
    return rows


def faults_page(program: Path) -> str:
    faults = listed(program, "faults")
    random = [
        [
            f"`{kind['name']}`",
            kind["sentence"],
            kind["parameters"],
            ", ".join(kind["phases"]),
            f"`{kind['story']}`",
        ]
        for kind in faults["faults"]
    ]
    singles = [
        [f"`{each['name']}`", TARGETS[each["strikes"]], each["sentence"]] for each in faults["singles"]
    ]
    return page(
        "Kinds of fault",
        "## Faults for real workers",
        "`redeliver test` injects these. [Workers](workers.md#faults) and each broker's guide have details.",
        table(["kind", "server", "what happens", "by default"], worker_faults(program)),
        "## Random faults",
        "A story [asks for these](stories.md#random-faults) under `faults.random`. Run the story in\n"
        "the last column to see one. `redeliver list jobs --faults` prints those that apply to one system.",
        table(["kind", "what happens", "parameters", "where", "story"], random),
        "## Single faults",
        "`redeliver explore` tries these at every point of every step. Faults that differ only in length\n"
        "are tried on each side of each threshold. *The actor* is the one that performs the step, and\n"
        "*for a while* means for `faults.longest`.",
        table(["kind", "target", "what happens"], singles),
    )


def findings() -> list[str]:
    """The rows of the table in docs/reference/findings.md."""
    source = (ROOT / "tester/evidence/promise.cpp").read_text()
    found = re.findall(r'PromiseInfo\{Promise::\w+,\s+"([A-Z ]+)",\s+"([^"]+)"', source)
    assert len(found) == source.count("PromiseInfo{")
    return [row([f"`{name}`", consequence]) for name, consequence in found]


def mistakes_of(setting: dict) -> str:
    """A setting that selects the design, such as the broker, lists every value, so no fix changes it."""
    if sorted(setting["mistakes"]) == sorted(setting["allowed"].split(", ")):
        return "(no fix changes it)"
    return ", ".join(f"`{word}`" for word in setting["mistakes"])


def settings_page(program: Path) -> str:
    parts = [
        "Write these under `system` in [a story](stories.md), or pass them to `--set`. A *mistake* is a\n"
        "value known from real systems, which redeliver never suggests as a fix. The settings of\n"
        "`pipeline` are those of its example, with the example's values."
    ]
    for system in systems(program):
        rows = [
            [
                f"`{each['path']}`",
                f"`{' '.join(each['default'].split())}`",
                each["allowed"],
                each["meaning"],
                mistakes_of(each),
            ]
            for each in listed(program, "settings", system)["settings"]
            if each["path"].partition(".")[0] not in STORY_KEYS
        ]
        parts += [f"## {system}", table(["setting", "default", "allowed", "meaning", "mistakes"], rows)]
    return page("Settings", *parts)


def catalogue_page(program: Path) -> str:
    stories = json.loads(printed(program, "list", "--json"))["stories"]
    parts = [
        "Most stories come in pairs: a mistake, and a repair that differs in one setting.\n"
        "`redeliver explain NAME` shows how a mistake breaks its promise."
    ]
    for system, summary in systems(program).items():
        guide = GUIDES.get(system, f"../systems/{system}.md")
        promises = listed(program, "promises", system)["promises"]
        header = ["promise", "what must hold", "broken by"][: 3 if promises[0]["broken_by"] else 2]
        rows = [[f"`{each['name']}`", each["sentence"], each["broken_by"]] for each in promises]
        own = [
            [f"`{each['name']}`", each["story"], f"`{each['repaired_by']}`" if each["repaired_by"] else ""]
            for each in stories
            if each["system"] == system
        ]
        parts += [
            f"## {system}",
            f"{summary} See [its page]({guide}).",
            table(header, (cells[: len(header)] for cells in rows)),
            table(["story", "what happens", "repaired by"], own),
        ]
    return page("The built-in systems, promises and stories", *parts)


def reference_pages(program: Path) -> dict[Path, str]:
    folder = ROOT / "docs/reference"
    return {
        folder / "options.md": options_page(program),
        folder / "faults.md": faults_page(program),
        folder / "settings.md": settings_page(program),
        folder / "catalogue.md": catalogue_page(program),
    }

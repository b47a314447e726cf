#!/usr/bin/env python3
"""Whether a redeliver still does what its released version did with the same files and commands.

    tests/released/check.py REDELIVER [--prefix INSTALLED] [--add]

This folder has files of each released version of each stored format, and the programs of the last release's
manual. What is in it never changes. tests/cli/released_files_test.cpp checks that the files open whole.

    payments/       a project with a system of its own; built and run against the redeliver in --prefix
    systems/        the same, with a system on each simulated broker, and a broker that is written with part.h
    helpers/        programs that use the Python and npm packages; they run with the sources in packaging/
    workers/        workers and applications, with their worker files, cases, --accept and --answers files
    stories/        every story of the chat back end and some of each other system, as a user's own files
    cases/          cases that `run`, `explore` and `explain` wrote with --out
    traces/         traces that `report` wrote, in versions 2 to 6
    course/         lessons and course.json, as `course --copy-lessons` wrote them
    course-0.5/     the same of release 0.5, with a lesson on a pipeline
    course-0.7/     lessons and course.json of release 0.7, in version 2
    course-0.8/     the same of release 0.8, in version 3
    class/          exercises that `lesson --exercise` handed out, with the students' answers
    evidence/       output folders of tested applications, with only the files that `review` reads
    links/          playground links from the # on, each with a story and a failing trial
    expected.json   what the released program said of each of them
    surface.json    command lines that it accepted, names that it knew, fields that it answered with
    corrected.json  released results that were wrong, and what is right

To let it grow, put a file into a folder, or a command line with `null` into surface.json, and run the
program that is being released with --add: it writes down what is not there yet, and changes nothing else.
In a command line under "answers", CASES stands for cases/ and RELEASED for this folder, and `&&` separates
commands of which the last one is measured. An entry never gains fields or names: to record new ones, add
the command line again with its options in another order. A command line under "reviews" runs in a copy of
evidence/, in which accept/ holds the files of workers/accept/.

No release wrote evidence 5. evidence/version-5 is from release 0.7, with its version set to 5 and without
the members and kinds of fault that came later.

The entries for applications and for --host need user and network namespaces.

A result that was wrong is no promise. corrected.json says so, by name of the story, case or command line:

    {"crash-before-xack": [{"field": "verdicts.no_run_lost", "was": "held 5",
                            "is": "violated 5", "why": "the last XACK was not looked at"}]}

Under "*" it speaks of all of them; an `is` of null allows any value.
"""

from __future__ import annotations

import argparse
import csv
import hashlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
SEEDS = 5
# Stands in command lines for what cannot be found, so that the program ends once it has read them.
NOWHERE = "no-such-thing"
# surface.json lists findings in this order, so add new ones at the end.
FINDINGS = (
    "LOST", "TWICE", "STUCK", "TAKEN", "ENDED", "OVERTAKEN", "DEAF", "LATE", "HALF DONE", "DIFFERENT",
    "CHECK",
)  # fmt: skip

# What was measured, by field: "exit", "verdicts.no_run_lost", "fields.stories[].name".
Answer = dict[str, Any]


@dataclass
class Said:
    exit: int
    out: str
    err: str

    def json(self) -> Any:
        try:
            return json.loads(self.out)
        except json.JSONDecodeError:
            return {}


@dataclass
class Program:
    path: Path

    def run(self, *arguments: str | Path, folder: Path | None = None) -> Said:
        done = subprocess.run(
            [self.path, *arguments],
            capture_output=True, check=False, cwd=folder, encoding="utf-8", timeout=120,
        )  # fmt: skip
        return Said(done.returncode, done.stdout, done.stderr)


def story(program: Program, file: Path) -> Answer:
    # `long` is for measuring: a hundred thousand messages a trial.
    shorter = ["--set", "workload.runs=200"] if file.stem == "long" else []
    said = program.run("run", file, "--seeds", str(SEEDS), "--jobs", "1", "--json", *shorter)
    answer: Answer = {"exit": said.exit}
    for result in said.json().get("stories", []):
        answer["fingerprint"] = result["fingerprint"]
        for promise in result["promises"]:
            counts = [f"{word} {count}" for word, count in promise["verdicts"].items() if count]
            answer[f"verdicts.{promise['name']}"] = ", ".join(counts)
    return answer


def case(program: Program, file: Path, *options: str) -> Answer:
    said = program.run("replay", file, "--json", *options)
    result = said.json()
    answer: Answer = {"exit": said.exit}
    answer |= {key: result.get(key) for key in ("outcome", "ending", "fingerprint", "diverges")}
    for each in result.get("verdicts", []):
        answer[f"verdicts.{each['promise']}"] = each["verdict"]
    return answer


def link(program: Program, file: Path) -> Answer:
    """Decodes a link with today's playground, and replays its trial with the command that the page shows."""
    said = Program(Path("node")).run(HERE / "read_link.mjs", file)
    print(said.err, end="", file=sys.stderr)
    shared = said.json()
    text, trial = shared["text"].encode(), shared["trial"]
    answer: Answer = {"text.sha256": hashlib.sha256(text).hexdigest(), "from": shared["from"]}
    answer |= {f"trial.{key}": value for key, value in trial.items()}
    settings = [word for setting in trial["set"] for word in ("--set", setting)]
    with tempfile.TemporaryDirectory() as folder:
        saved = Path(folder, "story.json")
        saved.write_bytes(text)
        return answer | case(program, saved, "--seed", trial["seed"], *settings)


def trace(program: Program, file: Path) -> Answer:
    formats = "html,json,mermaid,perfetto,shiviz,csv,ascii,junit,summary,annotations"
    with tempfile.TemporaryDirectory() as folder:
        said = program.run("report", file, "--out", folder, "--format", formats)
        answer: Answer = {"exit": said.exit}
        for written in sorted(Path(folder).iterdir()):
            answer[f"files.{written.name}"] = "written" if written.stat().st_size else "empty"
        whole = Path(folder, "trace.json")
        promises = json.loads(whole.read_text())["about"]["promises"] if whole.exists() else []
    return answer | {f"verdicts.{each['name']}": each["verdict"] for each in promises}


def accepted(program: Program, line: str) -> Answer:
    """An unknown flag or value is refused before what cannot be found is looked for."""
    with tempfile.TemporaryDirectory() as folder:
        said = program.run(*shlex.split(line), folder=Path(folder))
    understood = said.exit == 64 and f"'{NOWHERE}'" in said.err
    return {"answer": "accepted" if understood else said.err.strip() or f"exit code {said.exit}"}


def names(program: Program, line: str) -> Answer:
    document = program.run(*shlex.split(line)).json()
    lists = [document] if isinstance(document, list) else document.values()
    return {each.get("name") or each["path"]: "known" for entries in lists for each in entries}


def fields(value: Any, path: str = "") -> Iterator[tuple[str, str]]:
    """The path of each value in a document, and the type that it has there."""
    if isinstance(value, dict):
        yield path, "object"
        for key, inner in value.items():
            yield from fields(inner, f"{path}.{key}" if path else key)
    elif isinstance(value, list):
        yield path, "array"
        for inner in value:
            yield from fields(inner, f"{path}[]")
    else:
        types = {str: "string", bool: "boolean", int: "number", float: "number"}
        yield path, types.get(type(value), "null")


def answers(program: Program, line: str) -> Answer:
    """The exit code, the files written, and the fields of what is printed or, without --json, written."""
    types: dict[str, set[str]] = {}

    def note(document: Any, name: str = "") -> None:
        for path, kind in fields(document):
            types.setdefault(f"fields.{name}{path}", set()).add(kind)

    with tempfile.TemporaryDirectory() as folder:
        for command in line.split(" && "):
            quoted = command.replace("CASES", "RELEASED/cases").replace("RELEASED", shlex.quote(str(HERE)))
            words = shlex.split(quoted)
            said = program.run(*words, folder=Path(folder))
        answer: Answer = {"exit": said.exit}
        if "--json" in words:
            note(said.json())
        for file in sorted(Path(folder).rglob("*.*")):
            name = file.relative_to(folder).as_posix()
            answer[f"files.{name}"] = "written"
            if "--json" not in words and file.suffix == ".json":
                note(json.loads(file.read_text()), f"{name}: ")
    return answer | {path: "|".join(sorted(kinds)) for path, kinds in types.items()}


def worker_test(program: Program, line: str) -> Answer:
    """The exit code and findings of `redeliver test` in a copy of workers/, and the fields of its JSON."""
    with tempfile.TemporaryDirectory() as folder:
        copy = shutil.copytree(HERE / "workers", Path(folder, "workers"))
        said = program.run(*shlex.split(line), folder=copy)
    printed = {each for each in FINDINGS if f"\n{each} " in f"\n{said.out}"}
    printed |= {each["what"] for each in said.json().get("findings", [])}
    answer: Answer = {"exit": said.exit, "findings": [each for each in FINDINGS if each in printed]}
    return answer | {f"fields.{path}": kind for path, kind in fields(said.json())}


def review(program: Program, line: str) -> Answer:
    """The verdict of `redeliver review` on stored evidence, without the texts that may be reworded."""
    with tempfile.TemporaryDirectory() as folder:
        copy = shutil.copytree(HERE / "evidence", Path(folder, "evidence"))
        shutil.copytree(HERE / "workers/accept", copy / "accept")
        said = program.run(*shlex.split(line), "--json", folder=copy)
    print(said.err, end="", file=sys.stderr)
    report = said.json()
    return {
        "exit": said.exit,
        "outcomes": dict(Counter(each["outcome"] for each in report["tried"])),
        "findings": sorted(each["what"] for each in report["findings"]),
        "questions": sorted(each["place"] for each in report.get("questions", [])),
        "operations": {each["name"]: each["outcome"] for each in report.get("operations", [])},
        "limits": [
            {key: each.get(key) for key in ("limit_reached", "seconds")}
            for each in report.get("survives", [])
        ],
    }


def points(program: Program, student: str) -> Answer:
    """The columns of the grader's CSV file, and the points in them."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "points.csv")
        said = program.run("grade", f"class/{student}", "--csv", file, folder=HERE)
        text = file.read_text(encoding="utf-8-sig") if file.exists() else ""
    rows = csv.DictReader(text.splitlines())
    answer: Answer = {f"columns.{name}": cell for row in rows for name, cell in row.items()}
    # The reasons are text for people, which may be reworded.
    return answer | {"exit": said.exit, "columns.reasons": bool(answer.get("columns.reasons"))}


def helper(
    program: Program, interpreter: str, script: str, sources: str, package: str, binary: str
) -> Answer:
    """Lays a package out as its installer would, and returns what a program of helpers/ reports."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        shutil.copytree(HERE / "workers", folder / "workers")
        shutil.copy(HERE / "helpers" / script, folder)
        shutil.copytree(HERE.parents[1] / "packaging" / sources, folder / package)
        (folder / binary).mkdir()
        (folder / binary / "redeliver").symlink_to(program.path)
        (folder / "redeliver-0.dist-info").mkdir()  # Python looks the package up by this folder.
        said = Program(Path(interpreter)).run(script, folder=folder)
    print(said.err, end="", file=sys.stderr)
    return {"exit": said.exit, **said.json()}


def builds(project: str, prefix: Path, build: str) -> bool:
    settings = [f"-DCMAKE_PREFIX_PATH={prefix}", "-DCMAKE_BUILD_TYPE=Release"]
    for command in (
        ["cmake", "-G", "Ninja", "-S", str(HERE / project), "-B", build, *settings],
        ["cmake", "--build", build],
    ):
        done = subprocess.run(command, capture_output=True, check=False, encoding="utf-8")
        if done.returncode:
            print(done.stdout, done.stderr, file=sys.stderr)
            return False
    return True


def payments(prefix: Path) -> Answer:
    with tempfile.TemporaryDirectory() as build:
        if not builds("payments", prefix, build):
            return {"built": False}
        answer: Answer = {"built": True}
        for line in ("payments_test", "payments run", "payments explore --only crash"):
            name, *arguments = line.split()
            answer[line] = Program(Path(build, name)).run(*arguments, folder=Path(build)).exit
    return answer


def systems(prefix: Path) -> Answer:
    with tempfile.TemporaryDirectory() as build:
        if not builds("systems", prefix, build):
            return {"built": False}
        answer: Answer = {"built": True}
        brokers = ("kafka", "rabbitmq", "sqs", "rocketmq", "pulsar", "stores")
        for system in ("toy", *(f"brokers {each}" for each in brokers)):
            name, *arguments = f"{system} run --seeds 3 --set faults.random={{}} --json".split()
            said = Program(Path(build, name)).run(*arguments, folder=Path(build))
            answer[f"{system}: exit"] = said.exit
            for result in said.json().get("stories", []):
                for promise in result["promises"]:
                    verdicts = [word for word, count in promise["verdicts"].items() if count]
                    answer[f"{system}: {promise['name']}"] = ", ".join(verdicts)
        for line in (
            "toy explore --only crash --set commit=before_work",
            "brokers kafka run --set min.insync.replicas=4",
        ):
            name, *arguments = line.split()
            answer[line] = Program(Path(build, name)).run(*arguments, folder=Path(build)).exit
    return answer


def agrees(field: str, was: Any, now: Any) -> bool:
    """A field may have fewer types than it had: those who read it know them all."""
    if field.startswith("fields.") and now is not None:
        return set(now.split("|")) <= set(was.split("|"))
    return bool(was == now)


def differences(name: str, was: Answer, now: Answer, corrected: dict[str, Any]) -> Iterator[str]:
    for field, value in was.items():
        found = now.get(field)
        if agrees(field, value, found) and field in now:
            continue
        if not any(
            right["field"] == field and right["is"] in (None, found)
            for right in corrected.get(name, []) + corrected.get("*", [])
        ):
            what = f"{name}: {field}".rstrip(": ")
            is_now = json.dumps(found, ensure_ascii=False) if field in now else "gone"
            yield f"{what} was {json.dumps(value, ensure_ascii=False)}, is {is_now}"


class Book:
    """A file of answers: by group, then by name."""

    def __init__(self, name: str) -> None:
        self.path = HERE / name
        self.groups: dict[str, dict[str, Answer | None]] = (
            json.loads(self.path.read_text()) if self.path.exists() else {}
        )

    def write(self) -> None:
        self.path.write_text(laid_out(self.groups) + "\n")


def laid_out(value: Any, margin: str = "") -> str:
    """JSON in which a line is one entry, unless that would be longer than anyone reads."""
    line = json.dumps(value, ensure_ascii=False)
    if not isinstance(value, dict) or len(line) < 1000:
        return line
    inner = (f"{margin} {json.dumps(k)}: {laid_out(v, margin + ' ')}" for k, v in value.items())
    return "{\n" + ",\n".join(inner) + f"\n{margin}}}"


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("redeliver", type=Path)
    parser.add_argument("--prefix", type=Path, help="where redeliver is installed: builds the projects")
    parser.add_argument("--add", action="store_true", help="write down what is not there yet")
    options = parser.parse_args()
    # Trials start python3 hundreds of times, and a shim such as pyenv's takes longer than the worker itself.
    os.environ["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    program = Program(options.redeliver.resolve())
    corrected = json.loads((HERE / "corrected.json").read_text())
    expected, surface = Book("expected.json"), Book("surface.json")
    failed = False

    def check(book: Book, group: str, entries: dict[str, Callable[[], Answer]]) -> None:
        nonlocal failed
        began = time.monotonic()
        released = book.groups.setdefault(group, {})
        found: list[str] = []
        for name in sorted({*released, *entries}):
            was = released.get(name)
            try:
                now = entries[name]() if name in entries else {}
            except (LookupError, ValueError, subprocess.TimeoutExpired) as error:
                found.append(f"{name}: no answer that can be read: {error!r}")
                continue
            if was is not None:
                found += differences(name, was, now, corrected)
            elif options.add:
                released[name] = now
            else:
                found.append(f"{name}: nothing is expected of it yet; see --add")
        state = f"{len(found)} DIFFER" if found else "as released"
        print(f"{group:12}{len(released):4}  {state}, {time.monotonic() - began:.1f} s", flush=True)
        for line in found:
            print(f"  {line}")
        failed = failed or bool(found)

    for group, folder, measure in (
        ("stories", "stories", story),
        ("cases", "cases", case),
        ("traces", "traces", trace),
        ("links", "links", link),
    ):
        files = sorted((HERE / folder).iterdir())
        check(expected, group, {each.stem: partial(measure, program, each) for each in files})
    for group, ask in (
        ("accepted", accepted),
        ("names", names),
        ("answers", answers),
        ("workers", worker_test),
        ("reviews", review),
    ):
        check(surface, group, {line: partial(ask, program, line) for line in surface.groups[group]})
    check(expected, "class", {each: partial(points, program, each) for each in ("ada", "grace")})
    module = "node_modules/redeliver"
    helpers: dict[str, Callable[[], Answer]] = {
        "python": partial(helper, program, sys.executable, "use.py", "python/redeliver", "redeliver", "bin"),
        "npm": partial(helper, program, "node", "use.mjs", "npm/package", module, f"{module}/bin"),
        "npm async": partial(
            helper, program, "node", "use_async.mjs", "npm/package", module, f"{module}/bin"
        ),
    }
    check(expected, "helpers", helpers)
    if options.prefix:
        prefix = options.prefix.resolve()
        check(expected, "payments", {"payments": partial(payments, prefix)})
        check(expected, "systems", {"systems": partial(systems, prefix)})
    if options.add:
        expected.write()
        surface.write()
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())

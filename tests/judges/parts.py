"""Reads the table of parts, hashes what each part depends on, and keeps the record of results."""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import subprocess
import tomllib
from dataclasses import dataclass
from datetime import UTC, datetime
from fnmatch import fnmatchcase
from pathlib import Path

TABLE = "tests/judges/parts.toml"
RECORD = "tests/judged.txt"
WORKERS = "tests/workers"
SOURCE_LIST = re.compile(r"(?!tests/|examples/).+/CMakeLists\.txt$")


class TableError(Exception):
    """The table of parts has a mistake."""


@dataclass(frozen=True)
class Need:
    """Something that `./dev judge --prepare NAME` installs or builds."""

    minutes: float = 0
    reliable: bool = True


@dataclass(frozen=True)
class Part:
    name: str
    run: str
    needs: tuple[str, ...]
    inputs: tuple[str, ...] = ()
    minutes: float = 0
    reliable: bool = True
    release: bool = False
    short: bool = False

    @property
    def suite(self) -> str:
        return self.name.partition("/")[0]


@dataclass(frozen=True)
class Table:
    parts: list[Part]
    needs: dict[str, Need]
    groups: dict[str, list[str]]


def read_table(root: Path) -> Table:
    try:
        document = tomllib.loads((root / TABLE).read_text())
        needs = {name: Need(**fields) for name, fields in document["needs"].items()}
    except (tomllib.TOMLDecodeError, TypeError) as error:
        raise TableError(error) from error
    parts = []
    for suite, entries in document["suites"].items():
        shared = {key: value for key, value in entries.items() if not isinstance(value, dict)}
        for name, own in entries.items():
            if name in shared:
                continue
            short = name == "short" or name.startswith("short-")
            fields = shared | own
            fields["needs"] = (*shared.get("needs", ()), *own.get("needs", ()))
            # A short form without inputs of its own is never recorded, so it runs every time.
            fields["inputs"] = (*(() if short else shared.get("inputs", ())), *own.get("inputs", ()))
            try:
                part = Part(name=f"{suite}/{name}", short=short, **fields)
            except TypeError as error:
                raise TableError(f"{suite}/{name}: {error}") from error
            if not part.minutes or not (short or part.inputs):
                raise TableError(f"{part.name} must have minutes, and inputs unless it is a short form")
            if unknown := set(part.needs) - needs.keys():
                raise TableError(f"{part.name} needs {', '.join(sorted(unknown))}, which is not in [needs]")
            parts.append(part)
    return Table(parts, needs, document["groups"])


class Files:
    """The files of the clone, committed or not. Each is read once, so make a new object to see changes."""

    def __init__(self, root: Path, table: Table) -> None:
        self.root = root
        self.groups = table.groups
        command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
        listed = os.fsdecode(subprocess.check_output(command, cwd=root)).split("\0")
        self.paths = {path for path in listed if (root / path).is_file()}
        self.matches: dict[str, set[str]] = {}
        self.digests: dict[str, str] = {}

    def matching(self, pattern: str) -> set[str]:
        if pattern not in self.matches:
            if pattern.startswith("@"):
                found = self.expand(*self.groups.get(pattern[1:], ()))
            elif "#" in pattern:
                found = {pattern} if self.read(pattern) else set()
            else:
                found = {path for path in self.paths if fnmatchcase(f"{path}/", f"{pattern}/*")}
                # Otherwise a new file in one subfolder would make the parts of all others stale.
                if not pattern.endswith("CMakeLists.txt"):
                    found = {path for path in found if not SOURCE_LIST.match(path)}
                found = {path for path in found if not path.endswith("/README.md")}
            # Otherwise a renamed folder would silently drop out of the hash.
            if not found:
                raise TableError(f"'{pattern}' matches no file")
            self.matches[pattern] = found
        return self.matches[pattern]

    def expand(self, *patterns: str) -> set[str]:
        found: set[str] = set()
        for pattern in patterns:
            if pattern.startswith("!"):
                found -= self.matching(pattern[1:])
            else:
                found |= self.matching(pattern)
        return found

    def workers_named_in(self, text: str) -> set[str]:
        """Returns the files directly in WORKERS that a script starts, reads or imports."""
        names = {name for name in re.findall(r"\w+\.\w+", text) if not name.startswith("test_")}
        names |= {f"{name}.py" for name in re.findall(r"^\s*(?:from|import) (\w+)", text, re.MULTILINE)}
        return {f"{WORKERS}/{name}" for name in names} & self.paths

    def inputs_of(self, part: Part) -> set[str]:
        """Returns the part's inputs, with the files in WORKERS that it uses, however indirectly."""
        found = self.expand(*part.inputs)
        if WORKERS in part.run:
            found |= self.workers_named_in(part.run)
            found |= {f"{WORKERS}/{name}.py" for name in re.findall(r"\btest_\w+", part.run)} & self.paths
        waiting = [name for name in found if name.startswith(WORKERS) and name.endswith((".py", ".sh"))]
        while waiting:
            more = self.workers_named_in(self.read(waiting.pop()).decode()) - found
            found |= more
            waiting += more
        return found

    def read(self, name: str) -> bytes:
        """Returns a file, or for PAGE#SECTION the section that tests/results/section.py maintains."""
        if name in self.paths:
            return (self.root / name).read_bytes()
        page, _, section = name.partition("#")
        text = self.read(page) if page in self.paths else b""
        rest = text.partition(f"<!-- {section}: begin -->".encode())[2]
        return rest.partition(f"<!-- {section}: end -->".encode())[0]

    def hash_of(self, part: Part) -> str:
        names = sorted(self.inputs_of(part))
        for name in names:
            if name not in self.digests:
                self.digests[name] = hashlib.sha256(self.read(name)).hexdigest()
        text = "\0".join([part.run, *(f"{name}\0{self.digests[name]}" for name in names)])
        return hashlib.sha256(os.fsencode(text)).hexdigest()[:16]


@dataclass(frozen=True)
class Result:
    """The last run of a part."""

    hash: str
    time: str  # ISO 8601 in UTC, so that it sorts as text.
    passed: bool = True
    failures: int = 0  # Of all runs with this hash.

    @property
    def remark(self) -> str:
        times = "once" if self.failures == 1 else f"{self.failures} times"
        if not self.passed:
            return f"failed {times}"
        return f"passed after it failed {times}" if self.failures else ""


LINE = re.compile(r"^(\S+) (\S+) (\S+)(?: (passed after it )?failed (?:(once)|(\d+) times))?$", re.MULTILINE)


def record_path(root: Path) -> Path:
    """Returns the committed record, unless REDELIVER_RECORDS names a folder for a private one."""
    folder = os.environ.get("REDELIVER_RECORDS")
    return root / folder / Path(RECORD).name if folder else root / RECORD


def read_record(root: Path) -> dict[str, Result]:
    path = record_path(root)
    record = {}
    for name, digest, time, passed, once, times in LINE.findall(path.read_text() if path.exists() else ""):
        failures = 1 if once else int(times or 0)
        record[name] = Result(digest, time, bool(passed) or not failures, failures)
    return record


def update_record(root: Path, name: str, digest: str, *, passed: bool) -> None:
    """Sets the line of one part. Other runs may do the same at the same time."""
    path = record_path(root)
    path.parent.mkdir(parents=True, exist_ok=True)
    # The file is replaced, so the lock is on its folder.
    lock = os.open(path.parent, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        record = read_record(root)
        # Otherwise a part that fails by chance could be repeated until the file shows a clean pass.
        earlier = record[name].failures if name in record and record[name].hash == digest else 0
        now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        record[name] = Result(digest, now, passed, earlier + (not passed))
        lines = (f"{key} {each.hash} {each.time} {each.remark}" for key, each in sorted(record.items()))
        new = path.with_suffix(".new")
        new.write_text("".join(f"{line.rstrip()}\n" for line in lines))
        new.replace(path)
    finally:
        os.close(lock)

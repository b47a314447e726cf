"""Runs the slow suites of parts.toml. A suite's name means its long parts, or else its short form."""

from __future__ import annotations

import argparse
import math
import subprocess
import sys
import textwrap
import time
from collections import defaultdict
from pathlib import Path
from typing import NoReturn

from changes import needed_tests
from parts import TABLE, Part, Table, TableError, read_table

EXIT_USAGE = 64
EXIT_SKIPPED = 77  # As in Automake and CTest.
EXIT_INTERRUPTED = 130


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        self.exit(EXIT_USAGE, f"{self.prog}: {message}\n")


def make_parser() -> Parser:
    parser = Parser(prog="./dev judge", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("names", nargs="*", metavar="SUITE[/PART]", help="default: all suites")
    add("--changed", action="store_true", help="run the short forms that your changed folders need")
    add("--within", type=int, metavar="MINUTES", help="run as many parts as fit, and list the rest")
    add("--list", action="store_true", help="print the parts with their minutes, and run nothing")
    return parser


def say(text: str) -> None:
    print(text, flush=True)


def parts_named(table: Table, names: list[str]) -> list[Part]:
    with_long_parts = {part.suite for part in table.parts if not part.is_short}

    def is_meant(part: Part) -> bool:
        stands_for_suite = not part.is_short or part.suite not in with_long_parts
        return part.name in names or (stands_for_suite and (not names or part.suite in names))

    return [part for part in table.parts if is_meant(part)]


def short_forms_of(table: Table, suites: list[str] | None) -> list[Part]:
    """Returns those of the nearest suite first. Without suites, returns all, the quickest first."""
    parts = sorted((part for part in table.parts if part.is_short), key=lambda part: part.minutes)
    return parts if suites is None else [part for suite in suites for part in parts if part.suite == suite]


class Run:
    def __init__(self, root: Path, table: Table) -> None:
        self.root = root
        self.table = table
        self.prepared: dict[str, bool] = {}
        self.outcomes: dict[str, list[str]] = defaultdict(list)

    def call(self, *command: str) -> int:
        return subprocess.call(command, cwd=self.root, stdin=subprocess.DEVNULL)

    def prepare(self, need: str) -> bool:
        if need not in self.prepared:
            self.prepared[need] = self.call("./dev", "judge", "--prepare", need) == 0
        return self.prepared[need]

    def run_part(self, part: Part) -> str:
        """Returns the outcome."""
        say(f"--- {part.name}")
        for need in part.needs:
            if not self.prepare(need):
                say(f"--- {part.name} failed, because '{need}' could not be installed or built")
                return "failed"
        began = time.monotonic()
        code = self.call("bash", "-euo", "pipefail", "-c", part.run)
        outcome = {0: "passed", EXIT_SKIPPED: "skipped"}.get(code, "failed")
        say(f"--- {part.name} {outcome} after {time.monotonic() - began:.0f} s")
        return outcome

    def run_all(self, parts: list[Part], minutes: float) -> None:
        # By the clock and not by the estimates, so that a fast machine runs more and a slow one ends in time.
        began = time.monotonic()
        for part in parts:
            builds = sum(self.table.needs[name] for name in set(part.needs) - self.prepared.keys())
            fits = (time.monotonic() - began) // 60 + part.minutes + builds <= minutes
            self.outcomes[self.run_part(part) if fits else "did not fit"].append(part.name)


def print_names(title: str, names: list[str]) -> None:
    if names:
        say(textwrap.fill(f"{title}: {' '.join(names)}", 110, subsequent_indent="  ", break_on_hyphens=False))


def main(root: Path) -> int:
    parser = make_parser()
    options = parser.parse_intermixed_args()
    if options.within is not None and options.within < 0:
        parser.error("--within needs a number of minutes that is not negative")
    if options.changed and options.names:
        parser.error("--changed chooses the suites itself, so name none")
    table = read_table(root)
    suites = dict.fromkeys(part.suite for part in table.parts)
    for name in options.names:
        if name not in suites and all(part.name != name for part in table.parts):
            parser.error(f"there is no '{name}'; the suites are {', '.join(suites)}; --list prints the parts")
    needed = needed_tests(root, "suites") if options.changed else []
    parts = short_forms_of(table, needed) if options.changed else parts_named(table, options.names)
    if options.list:
        for part in parts if options.changed or options.names else table.parts:
            say(f"{part.name:32} {part.minutes:g} min")
        return 0
    run = Run(root, table)
    try:
        run.run_all(parts, math.inf if options.within is None else options.within)
    except KeyboardInterrupt:
        return EXIT_INTERRUPTED
    finally:
        say("")
        for outcome in ("passed", "failed", "skipped", "did not fit"):
            print_names(outcome, run.outcomes[outcome])
        print_names("your change also bears on the long parts of", needed or [])
    return 1 if run.outcomes["failed"] else 0


if __name__ == "__main__":
    try:
        sys.exit(main(Path.cwd()))
    except TableError as error:
        sys.exit(f"{TABLE}: {error}")

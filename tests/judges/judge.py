"""Runs parts of the slow suites in parts.toml, and records each result in tests/judged.txt.

With --changed, --affected or --within, each chosen suite that does not run whole also runs its short form.
"""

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

from changes import affected, changed_files, nearest_first
from parts import TABLE, Files, Part, TableError, read_record, read_table, update_record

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
    add("--changed", action="store_true", help="run only stale parts, the oldest first")
    add("--affected", action="store_true", help="run only parts that the change bears on, stale or not")
    add("--within", type=int, metavar="MINUTES", help="run as many parts as fit, the oldest first")
    add("--short-within", type=int, metavar="MINUTES", help="run the nearest short forms that fit")
    add("--reliable", action="store_true", help="leave out parts that have not passed or can fail by chance")
    add("--list", action="store_true", help="print the state of each part, and run nothing")
    add("--plan", action="store_true", help="print the parts that would run, and run nothing")
    return parser


def say(text: str) -> None:
    print(text, flush=True)


class Run:
    def __init__(self, root: Path, options: argparse.Namespace) -> None:
        self.root = root
        self.options = options
        self.table = read_table(root)
        self.record = read_record(root)
        self.minutes = math.inf if options.within is None else options.within
        self.short_minutes = math.inf if options.short_within is None else options.short_within
        names = set(options.names)
        self.selected = [part for part in self.table.parts if not names or names & {part.suite, part.name}]
        # The hashes are taken before anything is built, so they describe what is tested.
        files = Files(root, self.table)
        self.inputs = {part: files.inputs_of(part) for part in self.selected}
        self.changed = changed_files(root)
        self.candidates = affected(self.inputs, self.changed) if options.affected else self.selected
        self.hashes = {part.name: files.hash_of(part) for part in self.selected if part.inputs}
        self.prepared: dict[str, bool] = {}
        self.outcomes: dict[str, list[str]] = defaultdict(list)

    def is_fresh(self, part: Part) -> bool:
        return bool(self.last_pass(part)) and self.record[part.name].hash == self.hashes.get(part.name)

    def last_pass(self, part: Part) -> str:
        """Returns the time of the part's last run, or nothing unless that run passed."""
        result = self.record.get(part.name)
        return result.time if result and result.passed else ""

    def is_reliable(self, part: Part) -> bool:
        return part.reliable and all(self.table.needs[name].reliable for name in part.needs)

    def is_due(self, part: Part) -> bool:
        return not part.release or part.name in self.options.names

    def estimate(self, part: Part, paid: set[str]) -> float:
        """Minutes for the part, and for those of its builds that no earlier part has paid for."""
        return part.minutes + sum(self.table.needs[name].minutes for name in set(part.needs) - paid)

    def choose_long_parts(self) -> list[Part]:
        parts = [part for part in self.candidates if not part.short]
        if self.options.changed:
            parts = [part for part in parts if not self.is_fresh(part)]
        if self.options.reliable:
            parts = [part for part in parts if self.last_pass(part) and self.is_reliable(part)]
        if self.options.changed or self.options.affected or self.options.within is not None:
            parts = [part for part in parts if self.is_due(part)]
            parts.sort(key=lambda part: (self.is_fresh(part), self.last_pass(part)))
        return self.fitting(parts, self.minutes)

    def fitting(self, parts: list[Part], left: float) -> list[Part]:
        """Returns those of the parts that fit into the minutes, by their estimates and in their order."""
        chosen = []
        paid: set[str] = set()
        for part in parts:
            if (minutes := self.estimate(part, paid)) <= left:
                chosen.append(part)
                paid.update(part.needs)
                left -= minutes
        return chosen

    def due_short_forms(self, long_parts: list[Part]) -> list[Part]:
        """Returns the short forms that were named or stand in for a skipped part, the nearest first."""
        options = self.options
        # A suite without long parts consists of its short form.
        incomplete = {part.suite for part in self.selected}
        incomplete -= {part.suite for part in self.table.parts if not part.short}
        if options.changed or options.affected or options.reliable or options.within is not None:
            incomplete |= {part.suite for part in self.selected if not part.short and part not in long_parts}
        due = {
            part: self.inputs[part]
            for part in self.candidates
            if part.short
            and (part.suite in incomplete or part.name in options.names)
            and not (options.changed and self.is_fresh(part))
        }
        return nearest_first(due, self.changed)

    def plan(self) -> list[Part]:
        parts = self.choose_long_parts()
        return parts + self.fitting(self.due_short_forms(parts), self.short_minutes)

    def print_list(self) -> None:
        width = max(len(part.name) for part in self.selected)
        say(f"{'part':{width}}  state   last pass   minutes  with builds")
        for part in self.selected:
            state = "fresh" if self.is_fresh(part) else "stale" if part.inputs else "always"
            date = self.last_pass(part)[:10] or ("never" if part.inputs else "")
            minutes = f"{part.minutes:7g}  {self.estimate(part, set()):11g}"
            note = "" if part.short or self.is_reliable(part) else "not reliable"
            if part.release and not part.short:
                note = "only for a release"
            if (result := self.record.get(part.name)) and result.remark:
                note = f"{note}; {result.remark}".removeprefix("; ")
            say(f"{part.name:{width}}  {state:6}  {date:10}  {minutes}  {note}".rstrip())

    def call(self, *command: str) -> int:
        return subprocess.call(command, cwd=self.root, stdin=subprocess.DEVNULL)

    def prepare(self, need: str) -> bool:
        if need not in self.prepared:
            self.prepared[need] = self.call("./dev", "judge", "--prepare", need) == 0
        return self.prepared[need]

    def run_part(self, part: Part) -> float:
        """Runs and records a part, and returns its minutes without those of its builds."""
        say(f"--- {part.name}")
        for need in part.needs:
            if not self.prepare(need):
                say(f"--- {part.name} failed, because '{need}' could not be installed or built")
                self.outcomes["failed"].append(part.name)
                return 0
        began = time.monotonic()
        code = self.call("bash", "-euo", "pipefail", "-c", part.run)
        seconds = time.monotonic() - began
        outcome = {0: "passed", EXIT_SKIPPED: "skipped"}.get(code, "failed")
        self.outcomes[outcome].append(part.name)
        say(f"--- {part.name} {outcome} after {seconds:.0f} s")
        if part.inputs and outcome != "skipped":
            self.record_result(part, passed=outcome == "passed")
        return seconds / 60

    def record_result(self, part: Part, *, passed: bool) -> None:
        if Files(self.root, self.table).hash_of(part) != self.hashes[part.name]:
            say(f"--- {part.name} is not recorded, because its files changed during the run")
            return
        update_record(self.root, part.name, self.hashes[part.name], passed=passed)

    def run_all(self) -> None:
        started = []
        spent = 0.0
        for part in self.choose_long_parts():
            # The estimates are those of an idle machine.
            if spent + part.minutes > self.minutes:
                say(f"--- {part.name} no longer fits, because earlier parts took longer than estimated")
                continue
            started.append(part)
            spent += self.run_part(part)
        # By the clock and not by the estimates, so that a fast machine runs more and a slow one ends in time.
        began = time.monotonic()
        for part in self.due_short_forms(started):
            whole_minutes = (time.monotonic() - began) // 60
            if whole_minutes + self.estimate(part, set(self.prepared)) <= self.short_minutes:
                self.run_part(part)
            else:
                self.outcomes["no time"].append(part.name)

    def print_summary(self) -> None:
        self.record = read_record(self.root)
        stale = [part for part in self.selected if not part.short and not self.is_fresh(part)]
        lists = {title: self.outcomes[title] for title in ("passed", "failed", "skipped")}
        lists["still stale"] = [part.name for part in stale if self.is_due(part)]
        lists["due for a release"] = [part.name for part in stale if not self.is_due(part)]
        if self.options.short_within is not None:
            lists["short forms that did not fit"] = self.outcomes["no time"]
        say("")
        for title, names in lists.items():
            line = f"{title}: {' '.join(names) or 'none'}"
            say(textwrap.fill(line, 110, subsequent_indent="  ", break_on_hyphens=False))


def main(root: Path) -> int:
    parser = make_parser()
    options = parser.parse_intermixed_args()
    for flag, minutes in (("--within", options.within), ("--short-within", options.short_within)):
        if minutes is not None and minutes < 0:
            parser.error(f"{flag} needs a number of minutes that is not negative")
    run = Run(root, options)
    suites = dict.fromkeys(part.suite for part in run.table.parts)
    for name in options.names:
        if name not in suites and all(part.name != name for part in run.selected):
            parser.error(f"there is no '{name}'; the suites are {', '.join(suites)}; --list prints the parts")
    if options.list:
        run.print_list()
        return 0
    if options.plan:
        for part in run.plan():
            say(part.name)
        return 0
    if options.affected and run.changed is None:
        say("it is unknown which files have changed, so every part counts as affected")
    try:
        run.run_all()
    except KeyboardInterrupt:
        return EXIT_INTERRUPTED
    finally:
        run.print_summary()
    return 1 if run.outcomes["failed"] else 0


if __name__ == "__main__":
    try:
        sys.exit(main(Path.cwd()))
    except TableError as error:
        sys.exit(f"{TABLE}: {error}")

#!/usr/bin/env python3
"""Does what README.md and the pages in docs/ show, and fails where something else comes of it.

    manual.py build/release/redeliver [--clients] [PAGE...]

Runs each line `$ command` of a fenced block in a folder of its page's own and compares the output
below it: `…` on a line of its own stands for any lines, `…` within a line for any text; seconds,
trials a second and build ids may differ. Commands without output must be understood by the program.
Lines that start with `progress ` are ignored, because `redeliver test` prints one every ten seconds.
A fence that ends in `not-run` is only listed: it starts builds, servers, or what takes minutes.
A fence that ends in `needs=MODULE,...` needs these Python clients. Such blocks are only listed too,
unless you pass --clients, which runs just the pages that have one.
A `json` block is written to the file that the paragraph above it names, and run. A `python file` block
is only written. Commands within the text are begun, and must be understood too. Links, files, options
and the tables of settings must be true as well.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from derived import outdated
from links import wrong_links, wrong_options
from markdown import ROOT, Block, Page, pages
from output import first_difference
from settings import wrong_settings

# How redeliver ends when it does not understand what it is told, and when it fails itself.
REFUSED = (64, 70)
PLACEHOLDER = re.compile(r"…|\b[A-Z][A-Z|]+\b")


@dataclass
class Shell:
    """A folder with the program in it, as if it had been built there."""

    folder: Path
    program: Path
    has_clients: bool
    not_run: list[str] = field(default_factory=list)
    commands: int = 0

    def __post_init__(self) -> None:
        release = self.folder / "build/release"
        release.mkdir(parents=True)
        (release / "redeliver").symlink_to(self.program)
        (self.folder / "tests").symlink_to(ROOT / "tests")
        # Copies, because a test writes its output folder next to the example.
        for example in ("quickstart", "shop", "workers/boto3", "workers/pika"):
            left_out = shutil.ignore_patterns("venv", "node_modules", "out")
            shutil.copytree(ROOT / "examples" / example, self.folder / "examples" / example, ignore=left_out)

    def run(self, command: str, seconds: float = 120) -> tuple[int | None, str]:
        """How it ended, or none if it went on for longer than so many seconds, and what it said."""
        self.commands += 1
        environment = {
            **os.environ,
            "PATH": f"{self.folder / 'build/release'}:{os.environ['PATH']}",
            "LC_ALL": "C.UTF-8",
        }
        shell = ["timeout", str(seconds), "bash", "-c", command]
        done = subprocess.run(
            shell,
            cwd=self.folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        return (None if done.returncode == 124 else done.returncode), done.stdout


def commands_in(block: Block) -> list[tuple[int, str, list[str]]]:
    """Line, command, and what is shown below it."""
    found: list[tuple[int, str, list[str]]] = []
    for number, line in enumerate(block.lines, block.line):
        if line.startswith("$ "):
            found.append((number, line[2:], []))
        elif found:
            found[-1][2].append(line)
    return found


def without_progress(printed: str) -> list[str]:
    return [line for line in printed.splitlines() if not line.startswith("progress ")]


def needs_clients(block: Block) -> bool:
    return any(note.startswith("needs=") for note in block.notes)


def wrong_commands(page: Page, block: Block, shell: Shell) -> list[str]:
    found: list[str] = []
    for number, command, shown in commands_in(block):
        where = f"{page.name}:{number}: {command}"
        if "not-run" in block.notes:
            shell.not_run.append(where)
            continue
        if needs_clients(block) and not shell.has_clients:
            shell.not_run.append(f"{where} (runs with --clients)")
            continue
        ended, printed = shell.run(command, seconds=600 if needs_clients(block) else 300)
        if not shown:
            if ended is None or ended in REFUSED:
                found.append(f"{where}\n  ended with {ended}: {printed.strip()}")
        elif difference := first_difference(shown, without_progress(printed)):
            found.append(f"{where}\n  {difference}")
    return found


def wrong_file(page: Page, block: Block, shell: Shell) -> list[str]:
    """Writes a file that is shown to where the text says, and runs it if it is a story."""
    where = f"{page.name}:{block.line}"
    names = re.findall(r"`([\w-]+\.(?:json|py|js))`", block.before)
    if not names:
        return [f"{where}: the paragraph above does not name the file"]
    (shell.folder / names[-1]).write_text("\n".join(block.lines) + "\n")
    if block.language != "json":
        return []
    ended, printed = shell.run(f"redeliver run ./{names[-1]} --quiet")
    return [] if ended == 0 else [f"{where}: {names[-1]} ends with {ended}:\n{printed}"]


def wrong_spans(page: Page, shell: Shell) -> list[str]:
    """Commands that stand in the text: whether the program begins to do what they say."""
    found: list[str] = []
    for span in sorted(set(page.spans())):
        if not span.startswith("redeliver ") or span.startswith("redeliver serve"):
            continue
        if PLACEHOLDER.search(span):
            continue
        if span.startswith("redeliver review"):
            (shell.folder / "out").mkdir(exist_ok=True)
            shutil.copy(ROOT / "tests/tester/corpus/login.jsonl.gz", shell.folder / "out/evidence.jsonl.gz")
        ended, printed = shell.run(span, seconds=0.5)
        # `redeliver explore --json` is no command, but the name of one.
        if ended in REFUSED and "is required" not in printed:
            found.append(f"{page.name}: `{span}` ends with {ended}: {printed.strip()}")
    return found


def judge(page: Page, program: Path, has_clients: bool) -> tuple[list[str], Shell]:
    with tempfile.TemporaryDirectory() as folder:
        shell = Shell(Path(folder), program, has_clients)
        found: list[str] = []
        for block in page.blocks:
            if block.language == "json" or "file" in block.notes:
                found += wrong_file(page, block, shell)
            else:
                found += wrong_commands(page, block, shell)
        return found + wrong_spans(page, shell), shell


def main(arguments: list[str]) -> int:
    if not arguments or arguments[0].startswith("-"):
        print(__doc__)
        return 64
    program = Path(arguments[0]).resolve()
    every = pages()
    wanted = {str(Path(name).resolve()) for name in arguments[1:] if name != "--clients"}
    chosen = [page for page in every if not wanted or str(page.path) in wanted]
    has_clients = "--clients" in arguments
    found = wrong_links(every)
    if has_clients:
        chosen = [page for page in chosen if any(map(needs_clients, page.blocks))]
    else:
        found += wrong_options(every, program) + wrong_settings(program) + outdated(program)
    with ThreadPoolExecutor(os.cpu_count()) as several:
        judged = list(several.map(lambda page: judge(page, program, has_clients), chosen))
    for page, (wrong, shell) in zip(chosen, judged, strict=True):
        print(f"{page.name}: {shell.commands} commands")
        for each in shell.not_run:
            print(f"  not run: {each}")
        found += wrong
    for each in found:
        print(f"\nwrong: {each}")
    print(f"\nmanual: {len(found)} wrong" if found else "manual: all as shown")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

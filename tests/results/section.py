"""The parts of docs/results.md that programs write, each between `<!-- NAME: begin -->` and its end."""

import sys
from pathlib import Path


def keep(how: str, page: Path, name: str, lines: list[str]) -> None:
    """Writes a section (--write), or ends with an error if the page says something else (--check)."""
    begin, end = f"<!-- {name}: begin -->\n", f"<!-- {name}: end -->\n"
    head, found, rest = page.read_text().partition(begin)
    old, closed, tail = rest.partition(end)
    if not found or not closed:
        sys.exit(f"{page} has no section {name}")
    text = "\n".join(lines) + "\n"
    if how == "--write":
        page.write_text(head + begin + text + end + tail)
    elif old != text:
        sys.exit(
            f"{page}, section {name}, is out of date: write it again, or see why it says\n{text}"
        )
    print(f"{page.name}: section {name} says what came of it")


def check_lines(page: Path, name: str, lines: list[str]) -> None:
    """Ends with an error unless the section has these lines. For a run that makes only some of its lines."""
    rest = page.read_text().partition(f"<!-- {name}: begin -->\n")[2]
    present = rest.partition(f"<!-- {name}: end -->\n")[0].splitlines()
    missing = [line for line in lines if line not in present]
    if missing:
        sys.exit(f"{page}, section {name}, is out of date. It lacks these lines:\n" + "\n".join(missing))
    print(f"{page.name}: section {name} agrees with this run")


def table(head: list[str], rows: list[list[str]]) -> list[str]:
    lines = [head, ["---"] * len(head), *rows]
    return ["| " + " | ".join(cells) + " |" for cells in lines]

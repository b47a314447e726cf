"""Reads the table of the slow suites' parts."""

from __future__ import annotations

import tomllib
from dataclasses import dataclass
from pathlib import Path

TABLE = "tests/judges/parts.toml"


class TableError(Exception):
    """The table of parts has a mistake."""


@dataclass(frozen=True)
class Part:
    name: str
    run: str
    minutes: float
    needs: tuple[str, ...]

    @property
    def suite(self) -> str:
        return self.name.partition("/")[0]

    @property
    def is_short(self) -> bool:
        return self.name.partition("/")[2].partition("-")[0] == "short"


@dataclass(frozen=True)
class Table:
    parts: list[Part]
    # The minutes of each thing that `./dev judge --prepare NAME` installs or builds.
    needs: dict[str, float]


def read_table(root: Path) -> Table:
    try:
        document = tomllib.loads((root / TABLE).read_text())
    except tomllib.TOMLDecodeError as error:
        raise TableError(error) from error
    needs = {name: fields.get("minutes", 0) for name, fields in document["needs"].items()}
    parts = []
    for suite, entries in document["suites"].items():
        shared = entries.pop("needs", ())
        for name, own in entries.items():
            try:
                part = Part(name=f"{suite}/{name}", **own | {"needs": (*shared, *own.get("needs", ()))})
            except TypeError as error:
                raise TableError(f"{suite}/{name}: {error}") from error
            if unknown := set(part.needs) - needs.keys():
                raise TableError(f"{part.name} needs {', '.join(sorted(unknown))}, which is not in [needs]")
            parts.append(part)
    return Table(parts, needs)

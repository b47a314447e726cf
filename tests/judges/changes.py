"""Finds the files that a change touches, and the parts that it bears on."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from parts import RECORD, Part

BASE_VARIABLE = "REDELIVER_BASE"
RECORDS = (RECORD, "tests/lint/tidy_passed.txt")
# The manual has a check of its own, which always runs.
MANUAL_ENDINGS = (".md", ".png")


def git(root: Path, *arguments: str) -> str | None:
    """Returns the output of git, or None if it fails."""
    done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, check=False)
    return None if done.returncode else os.fsdecode(done.stdout)


def changed_files(root: Path) -> set[str] | None:
    """Returns the files that differ from the base, committed or not, or None if that is unknown.

    The base is where this branch left the commit in REDELIVER_BASE, or else the default branch of `origin`.
    A fresh clone does not differ from its origin, although its last commits may be untested. So no
    difference means that the change is unknown.
    """
    base = git(root, "merge-base", "--", os.environ.get(BASE_VARIABLE) or "origin/HEAD", "HEAD")
    if base is None:
        return None
    tracked = git(root, "diff", "-z", "--name-only", "--no-renames", base.strip())
    untracked = git(root, "ls-files", "-z", "--others", "--exclude-standard")
    if tracked is None or untracked is None:
        return None
    # An earlier stage of CI may have written the records.
    return set((tracked + untracked).split("\0")) - {"", *RECORDS} or None


def affected(inputs: dict[Part, set[str]], changed: set[str] | None) -> list[Part]:
    """Returns the parts that the change bears on.

    A file that is an input of none of them, such as a deleted source or a list of sources, could
    affect any. So could an unknown change.
    """
    if changed is None:
        return list(inputs)
    # An input PAGE#SECTION stands for its page.
    files = {part: {name.partition("#")[0] for name in names} for part, names in inputs.items()}
    code = {name for name in changed if not name.endswith(MANUAL_ENDINGS)}
    if code.difference(*files.values()):
        return list(inputs)
    return [part for part, names in files.items() if names & changed or not names]


def nearest_first(inputs: dict[Part, set[str]], changed: set[str] | None) -> list[Part]:
    """Sorts the parts with a changed input first. Of those, the one with the fewest inputs is the nearest.

    For example, the comparison with Redis has 360 inputs, and the test of the exports has 1,700. Both
    run through the Redis model, but only the first exists to test it.
    """

    def distance(part: Part) -> tuple[bool, int]:
        names = inputs[part]
        return bool(changed is not None and names and not names & changed), len(names)

    return sorted(inputs, key=distance)

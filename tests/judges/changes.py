"""Finds the files that a change touches, and the tests that folders.toml names for them.

As a program, it prints the ctest labels that the change needs, or `all`.
"""

from __future__ import annotations

import os
import subprocess
import tomllib
from pathlib import Path, PurePosixPath

FOLDERS = "tests/judges/folders.toml"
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
    base = git(root, "merge-base", "--", os.environ.get("REDELIVER_BASE") or "origin/HEAD", "HEAD")
    if base is None:
        return None
    tracked = git(root, "diff", "-z", "--name-only", "--no-renames", base.strip())
    untracked = git(root, "ls-files", "-z", "--others", "--exclude-standard")
    if tracked is None or untracked is None:
        return None
    return set((tracked + untracked).split("\0")) - {""} or None


def needed_tests(root: Path, column: str) -> list[str] | None:
    """Returns the `labels` or the `suites` that the change needs, the nearest first. None means all."""
    changed = changed_files(root)
    if changed is None:
        return None
    rows = tomllib.loads((root / FOLDERS).read_text())
    ranked: list[tuple[int, str]] = []
    for name in changed:
        if name.endswith(MANUAL_ENDINGS):
            continue
        folder = next((str(each) for each in PurePosixPath(name).parents if str(each) in rows), None)
        if folder is None:
            return None
        ranked += enumerate(rows[folder].get(column, ()))
    return list(dict.fromkeys(name for _, name in sorted(ranked)))


if __name__ == "__main__":
    labels = needed_tests(Path.cwd(), "labels")
    print("all" if labels is None else "|".join(labels))

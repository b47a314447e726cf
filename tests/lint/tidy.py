#!/usr/bin/env python3
"""Runs clang-tidy over C++ files, a folder at a time.

    tests/lint/tidy.py CLANG_TIDY MINUTES FILE...

Reading headers takes most of the time, so the files of a folder are read as one, as the build does, and
only what is found in FILEs counts. It reads the folders that the change touches, or all if that is unknown.
It starts no folder after MINUTES.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from changes import changed_files

# Editors read this file too. Libraries are Debian's, so it needs no paths for them.
COMPILE = Path("compile_flags.txt").read_text(encoding="utf-8").split()


def gcc_folder() -> Path:
    """By itself, clang-tidy would read the C++ library of Debian's GCC, which is too old."""
    found = subprocess.check_output(["g++", "-print-file-name=crtbegin.o"], encoding="utf-8")
    return Path(found.strip()).resolve().parent


def judge(clang_tidy: str, files: list[Path]) -> str:
    """What is wrong with the files of a folder; empty when nothing is."""
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as room:
        room.writelines(f'#include "{file}"\n' for file in files)
        room.flush()
        only = json.dumps([{"name": str(file)} for file in files])
        options = ["--quiet", "--config-file=.clang-tidy", f"--line-filter={only}"]
        done = subprocess.run(
            [clang_tidy, *options, room.name, "--", *COMPILE, f"--gcc-install-dir={gcc_folder()}"],
            capture_output=True,
            check=False,
            encoding="utf-8",
        )
    return (
        (done.stdout or done.stderr or f"clang-tidy failed on {files[0].parent}\n") if done.returncode else ""
    )


def main() -> int:
    clang_tidy, minutes, *names = sys.argv[1:]
    deadline = time.monotonic() + float(minutes) * 60
    changed = changed_files(Path.cwd())
    touched = {Path(name).parent for name in changed or names if name.endswith((".cpp", ".h"))}
    rooms: dict[Path, list[Path]] = defaultdict(list)
    for path in map(Path, names):
        if path.parent in touched:
            rooms[path.parent].append(path)

    def judge_in_time(files: list[Path]) -> str | None:
        return judge(clang_tidy, files) if time.monotonic() < deadline else None

    jobs = int(os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or os.cpu_count() or 1)
    with ThreadPoolExecutor(jobs) as pool:
        found = dict(zip(rooms, pool.map(judge_in_time, rooms.values()), strict=True))
    left = [str(room) for room, text in found.items() if text is None]
    print("".join(filter(None, found.values())), end="")
    print(f"clang-tidy: {'FOUND in ' if any(found.values()) else ''}{len(rooms) - len(left)} folders")
    if left:
        print(f"clang-tidy: these did not fit: {' '.join(left)}")
    return int(any(found.values()))


if __name__ == "__main__":
    sys.exit(main())

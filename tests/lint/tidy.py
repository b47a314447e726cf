#!/usr/bin/env python3
"""Runs clang-tidy over C++ files, a folder at a time.

    tests/lint/tidy.py CLANG_TIDY PASSED FILE...

Reading headers takes most of the time, so the files of a folder are read as one, as the build does, and
only what is found in FILEs counts. A folder that passed is left out until something that it includes
changes. The file PASSED has their hashes. Commit it, so that CI reads only the folders that you have not.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# What matters of how the build compiles. Libraries are Debian's, so they need no paths; examples include what
# the build offers to programs.
COMPILE = ["-std=c++23", "-I.", "-Ibuild/release/include", "-isystem", "build/quickjs"]


def gcc_folder() -> Path:
    """By itself, clang-tidy would read the C++ library of Debian's GCC, which is too old."""
    found = subprocess.check_output(["g++", "-print-file-name=crtbegin.o"], encoding="utf-8")
    return Path(found.strip()).resolve().parent


def read_by(files: list[Path]) -> list[Path]:
    """The files and all of the project that they include, however far down."""
    seen: set[Path] = set()
    waiting = list(files)
    while waiting:
        file = waiting.pop()
        if file not in seen and file.exists():
            seen.add(file)
            waiting += map(Path, re.findall(r'^#include "(.+)"', file.read_text(), re.MULTILINE))
    return sorted(seen)


def hash_of(files: list[Path]) -> str:
    known = hashlib.sha256(repr((COMPILE, list(map(str, files)))).encode())
    for file in [Path(".clang-tidy"), Path("tests/lint/requirements.txt"), *read_by(files)]:
        known.update(file.read_bytes())
    return known.hexdigest()[:16]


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
    clang_tidy, passed, *names = sys.argv[1:]
    rooms: dict[Path, list[Path]] = defaultdict(list)
    for name in names:
        rooms[Path(name).parent].append(Path(name))
    jobs = int(os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or os.cpu_count() or 1)
    lines = {room: f"{room} {hash_of(files)}\n" for room, files in sorted(rooms.items())}
    recorded = Path(passed).read_text().splitlines(keepends=True)
    stale = [room for room, line in lines.items() if line not in recorded]
    with ThreadPoolExecutor(jobs) as pool:
        found = dict(zip(stale, pool.map(lambda room: judge(clang_tidy, rooms[room]), stale), strict=True))
    Path(passed).write_text("".join(line for room, line in lines.items() if not found.get(room)))
    print("".join(found.values()), end="")
    return int(any(found.values()))


if __name__ == "__main__":
    sys.exit(main())

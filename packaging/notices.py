#!/usr/bin/env python3
"""Prints the notices of every library in the static program, from Debian's copyright files.

There is no list of libraries to keep up to date. The linker records the files that it read, and Ninja the
headers that the compiler read. Each of those that is not ours must belong to a package with a copyright file,
to GCC, which need not come from Debian, or to QuickJS, which is compiled from its sources.
"""

import argparse
import os
import re
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import NoReturn

SOURCE = Path(__file__).resolve().parent.parent
TARGET = "redeliver_static"
COMMON_LICENCES = Path("/usr/share/common-licenses")
INTRODUCTION = """\
redeliver contains code from the libraries below. Most of these notices are the copyright files of their
Debian 12 packages. They apply to those libraries only. To get a package's source, run
`apt-get source PACKAGE`.
"""
GCC = """\
libstdc++ and libgcc are parts of GCC {version}, Copyright Free Software Foundation, Inc. Their source is at
https://gcc.gnu.org. They are licensed under the GNU General Public License, version 3, with the following
exception; see /usr/share/common-licenses/GPL-3 below.

"""
KAFKA = """\
The names, types and versions of the fields of Kafka's protocol are generated from the message definitions of
Apache Kafka, Copyright The Apache Software Foundation. They are licensed under the Apache License 2.0; see
/usr/share/common-licenses/Apache-2.0 below.
"""


def fail(message: str) -> NoReturn:
    sys.exit(f"{sys.argv[0]}: {message}")


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def inputs_of(build: Path) -> set[Path]:
    """The headers and libraries that went into the program."""
    linked = build / f"{TARGET}.inputs"
    if not linked.is_file():
        fail(f"{linked} is missing; build the target {TARGET} first")
    libraries = re.findall(r"^(\S.*):$", linked.read_text(), re.MULTILINE)
    inputs = output_of("ninja", "-C", build, "-t", "inputs", TARGET).splitlines()
    objects = [name for name in inputs if name.endswith((".o", ".gch"))]
    headers = re.findall(r"^    (.+)$", output_of("ninja", "-C", build, "-t", "deps", *objects), re.MULTILINE)
    if not (objects and headers and libraries):
        fail(f"{build} has no record of the inputs of {TARGET}; build that target first")
    # Link-time optimisation passes temporary objects to the linker.
    names = {*headers, *(name for name in libraries if (build / name).exists())}
    return {Path(os.path.realpath(build / name)) for name in names}


def packages_of(files: Iterable[Path]) -> dict[Path, str]:
    """The installed package that owns each file, for those that have exactly one."""
    wanted = set(files)
    owners: dict[Path, set[str]] = {}
    # One query for all files takes a second. `dpkg-query --search` reads its whole database for each file.
    for line in output_of("dpkg-query", "--show", "--showformat=${Package}\n${db-fsys:Files}").splitlines():
        if not line.startswith(" "):
            package = line
        # dpkg lists some files under /lib, which is a link to /usr/lib.
        elif (file := Path(re.sub(r"^ (/usr)?", "/usr", line))) in wanted:
            owners.setdefault(file, set()).add(package)
    return {file: names.pop() for file, names in owners.items() if len(names) == 1}


def gcc_folder(inputs: set[Path]) -> Path | None:
    """The folder lib/gcc/TARGET/VERSION of the GCC whose runtime is linked in, or None for Debian's."""
    folders = (file.parent for file in inputs if file.name == "libgcc.a" and not packages_of([file]))
    return next(folders, None)


def gcc_notice(folder: Path) -> str:
    exception = Path(__file__).with_name("gcc_runtime_exception.txt").read_text()
    return section("Packages: libstdc++ libgcc", GCC.format(version=folder.name) + exception)


def is_of_gcc(file: Path, folder: Path) -> bool:
    """A GCC from source keeps the C++ library beside lib/gcc, and conda-forge's keeps it inside."""
    headers = folder.parents[3] / "include/c++" / folder.name
    return file.is_relative_to(folder) or file.is_relative_to(headers) or file.name == "libstdc++.a"


def quickjs_folder(inputs: set[Path]) -> Path | None:
    """The sources of QuickJS, if the program has it. They may be in our own build folder or anywhere else."""
    return next((file.parent for file in inputs if file.name == "quickjs.h"), None)


def quickjs_notice(folder: Path) -> str:
    licence = folder / "LICENSE"
    if not licence.is_file():
        fail(f"no notice for QuickJS: {licence} is missing; use the complete sources")
    version = (folder / "VERSION").read_text().strip()
    return section(
        "QuickJS", f"Version {version}, from https://bellard.org/quickjs.\n\n{licence.read_text()}"
    )


def copyright_files(inputs: set[Path], build: Path, sysroot: Path | None) -> dict[str, Path]:
    # Libraries that were extracted for another processor have no dpkg database. The same package for this
    # machine has the same files, except for the name of the multiarch folder.
    multiarch = f"/{os.uname().machine}-linux-gnu/"
    root_of: dict[Path, Path] = {}
    for file in inputs:
        if sysroot and file.is_relative_to(sysroot):
            twin = Path(re.sub(r"/\w+-linux-gnu/", multiarch, f"/{file.relative_to(sysroot)}"))
            # A header that only the other processor has belongs to the one owner of its folder.
            root_of[twin if twin.exists() else twin.parent] = sysroot
        elif not file.is_relative_to(SOURCE) and not file.is_relative_to(build):
            root_of[file] = Path("/")
    owners = packages_of(root_of)
    if unowned := sorted(root_of.keys() - owners.keys()):
        fail(f"no notice for {unowned[0]}: it belongs to no Debian package; build with Debian's libraries")
    return {name: root_of[file] / "usr/share/doc" / name / "copyright" for file, name in owners.items()}


def section(title: str, text: str) -> str:
    return f"\n{'=' * 80}\n{title}\n{'=' * 80}\n\n{text}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help=f"the folder in which {TARGET} was built")
    parser.add_argument("--sysroot", type=Path, help="the extracted libraries of a cross build")
    options = parser.parse_args()
    build = options.build.resolve()
    inputs = inputs_of(build)
    if gcc := gcc_folder(inputs):
        inputs = {file for file in inputs if not is_of_gcc(file, gcc)}
    if quickjs := quickjs_folder(inputs):
        inputs = {file for file in inputs if file.parent != quickjs}
    files = copyright_files(inputs, build, options.sysroot and options.sysroot.resolve())

    # The packages of one source share their copyright file.
    packages_by_text: dict[str, list[str]] = {}
    for package, file in sorted(files.items()):
        if not file.is_file():
            fail(f"no notice for {package}: {file} is missing; reinstall the package")
        packages_by_text.setdefault(file.read_text(errors="replace"), []).append(package)
    notices = "".join(section(f"Packages: {' '.join(each)}", text) for text, each in packages_by_text.items())
    if gcc:
        notices += gcc_notice(gcc)
    if quickjs:
        notices += quickjs_notice(quickjs)
    notices += section("Apache Kafka", KAFKA)
    cache = (options.build / "CMakeCache.txt").read_text()
    if page := re.search(r"^REDELIVER_PLAYGROUND:\w+=(.+)$", cache, re.MULTILINE):
        notices += section("The playground's page", Path(page[1]).with_name("NOTICES").read_text())

    # Copyright files only refer to the common licences, which other systems do not have.
    cited = set(re.findall(r"common-licenses/([\w.-]*\w)", notices))
    for licence in sorted(COMMON_LICENCES.iterdir()):
        if licence.name in cited:
            notices += section(str(licence), licence.read_text())
    sys.stdout.buffer.write((INTRODUCTION + notices).encode())


if __name__ == "__main__":
    main()

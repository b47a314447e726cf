"""The command line and the input checks that the builders of the wheel and the npm package share."""

import argparse
import re
import shutil
import struct
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

ELF_MACHINES = {"x86_64": 62, "aarch64": 183}
PT_INTERP = 3
SUMMARY = "Tests whether a queue worker loses a message, or processes it twice, when something fails"


@dataclass(frozen=True)
class Inputs:
    program: Path
    version: str
    machine: str
    notices: Path
    examples: Path
    out: Path


def fail(message: str) -> NoReturn:
    sys.exit(f"{sys.argv[0]}: {message}")


def check_program(program: Path, machine: str) -> None:
    """The platform tags of a package are true only for a static program of that processor."""
    elf = program.read_bytes()
    try:
        (elf_machine,) = struct.unpack_from("<H", elf, 18)
        if not elf.startswith(b"\x7fELF\x02\x01") or elf_machine != ELF_MACHINES[machine]:
            fail(f"{program} is not a Linux program for {machine}")
        table, entry_size, entries = struct.unpack_from("<Q14xHH", elf, 32)
        segments = [struct.unpack_from("<I", elf, table + i * entry_size)[0] for i in range(entries)]
    except struct.error:
        fail(f"{program} is not a complete Linux program")
    if PT_INTERP in segments:
        fail(f"{program} is linked dynamically; pass redeliver_static")


def parse_inputs(description: str | None) -> Inputs:
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("--program", type=Path, required=True, help="the statically linked redeliver")
    parser.add_argument("--version", required=True, help="such as 1.2.3")
    parser.add_argument("--machine", choices=ELF_MACHINES, required=True)
    parser.add_argument("--notices", type=Path, required=True, help="the notices of linked libraries")
    parser.add_argument("--examples", type=Path, required=True, help="a folder without build products")
    parser.add_argument("--out", type=Path, required=True, help="the folder for the package")
    inputs = Inputs(**vars(parser.parse_args()))
    if not re.fullmatch(r"(0|[1-9][0-9]*)(\.(0|[1-9][0-9]*)){2}", inputs.version):
        fail(f"the version must look like 1.2.3, not {inputs.version!r}")
    for file in (inputs.program, inputs.notices):
        if not file.is_file():
            fail(f"{file} is not a file")
    if not (inputs.examples / "quickstart").is_dir():
        fail(f"{inputs.examples} is not a folder of examples: it has no quickstart/")
    check_program(inputs.program, inputs.machine)
    try:
        inputs.out.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        fail(f"cannot create {inputs.out}: {error.strerror}")
    return inputs


def copy_sources(source: Path, target: Path) -> None:
    ignored = shutil.ignore_patterns(".*", "__pycache__", "node_modules", "out")
    shutil.copytree(source, target, ignore=ignored, dirs_exist_ok=True)


def copy_program(program: Path, target: Path) -> None:
    target.parent.mkdir(parents=True)
    shutil.copyfile(program, target)
    target.chmod(0o755)


def run_packer(command: list[str | Path], folder: Path) -> Path:
    """Runs a tool that writes one package into the folder, and returns that package."""
    result = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        fail(f"{command[0]} failed:\n{result.stdout}{result.stderr}")
    (package,) = (path for path in folder.iterdir() if path.is_file())
    return package

#!/usr/bin/env python3
"""Builds the wheel: the program, the helper for pytest, the examples and the notices."""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from package_inputs import (  # noqa: E402
    SUMMARY,
    Inputs,
    copy_program,
    copy_sources,
    fail,
    parse_inputs,
    run_packer,
)


def python_with_wheel() -> str:
    # A virtual environment or pyenv hides Debian's python3-wheel.
    for python in filter(shutil.which, (sys.executable, "/usr/bin/python3")):
        if subprocess.run([python, "-m", "wheel", "version"], capture_output=True).returncode == 0:
            break
    else:
        fail("the Python package 'wheel' is missing; install it with: apt-get install python3-wheel")
    return python


def write_metadata(inputs: Inputs, folder: Path) -> None:
    folder.mkdir()
    shutil.copyfile(inputs.notices, folder / "NOTICES")
    (folder / "METADATA").write_text(
        "Metadata-Version: 2.1\n"
        "Name: redeliver\n"
        f"Version: {inputs.version}\n"
        f"Summary: {SUMMARY}\n"
        "Requires-Python: >=3.9\n"
        "Classifier: Operating System :: POSIX :: Linux\n"
        "Classifier: Typing :: Typed\n"
    )
    # The program is static, and the clock that it preloads into workers uses no versioned symbol of glibc.
    # There is no musllinux tag, because that clock is not tested with workers that use musl.
    (folder / "WHEEL").write_text(
        "Wheel-Version: 1.0\n"
        "Generator: redeliver\n"
        "Root-Is-Purelib: false\n"
        f"Tag: py3-none-manylinux_2_17_{inputs.machine}\n"
        f"Tag: py3-none-manylinux2014_{inputs.machine}\n"
    )


def main() -> None:
    inputs = parse_inputs(__doc__)
    python = python_with_wheel()
    name = f"redeliver-{inputs.version}"
    with tempfile.TemporaryDirectory() as temporary:
        root = Path(temporary, name)
        copy_sources(HERE / "redeliver", root / "redeliver")
        copy_sources(inputs.examples, root / "redeliver/examples")
        # pip installs this file as it is, so no wrapper stands between a signal and the program.
        copy_program(inputs.program, root / f"{name}.data/scripts/redeliver")
        write_metadata(inputs, root / f"{name}.dist-info")
        wheel = run_packer([python, "-m", "wheel", "pack", root], Path(temporary))
        print(shutil.move(wheel, inputs.out / wheel.name))


if __name__ == "__main__":
    main()

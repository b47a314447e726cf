#!/usr/bin/env python3
"""Builds the npm package: the program, the helper for test runners, the examples and the notices."""

import json
import shutil
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from package_inputs import SUMMARY, copy_program, copy_sources, fail, parse_inputs, run_packer  # noqa: E402

NODE_CPUS = {"x86_64": "x64", "aarch64": "arm64"}


def main() -> None:
    inputs = parse_inputs(__doc__)
    if not shutil.which("npm"):
        fail("npm is missing; install it with: apt-get install npm")
    cpu = NODE_CPUS[inputs.machine]
    manifest = {
        "name": "redeliver",
        "version": inputs.version,
        "description": SUMMARY,
        # npm links to the program itself, so no wrapper stands between a signal and the program.
        "bin": {"redeliver": "bin/redeliver"},
        # One CommonJS module serves both `require` and `import`.
        "type": "commonjs",
        "main": "index.js",
        "types": "index.d.ts",
        "engines": {"node": ">=18"},
        "os": ["linux"],
        "cpu": [cpu],
        # The preloaded clock is not tested with workers that use musl.
        "libc": ["glibc"],
    }
    with tempfile.TemporaryDirectory() as temporary:
        root = Path(temporary, "package")
        copy_sources(HERE / "package", root)
        copy_sources(inputs.examples, root / "examples")
        copy_program(inputs.program, root / "bin/redeliver")
        shutil.copyfile(inputs.notices, root / "NOTICES")
        (root / "package.json").write_text(json.dumps(manifest, indent=2) + "\n")
        cache = Path(temporary, "cache")
        tarball = run_packer(["npm", "pack", "--offline", "--cache", cache, root], Path(temporary))
        print(shutil.move(tarball, inputs.out / f"redeliver-{inputs.version}-linux-{cpu}.tgz"))


if __name__ == "__main__":
    main()

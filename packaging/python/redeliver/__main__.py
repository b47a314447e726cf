"""`python3 -m redeliver examples DIR` copies the examples out of the installed package."""

import argparse
import shutil
import sys
from pathlib import Path


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="python3 -m redeliver",
        description="Copies the example workers. For everything else, run the program `redeliver`.",
    )
    parser.add_argument("command", choices=["examples"])
    parser.add_argument("folder", type=Path, help="a new folder for the examples")
    folder = parser.parse_args().folder
    try:
        shutil.copytree(
            Path(__file__).parent / "examples", folder, ignore=shutil.ignore_patterns("__pycache__")
        )
    except OSError as error:
        sys.exit(f"redeliver: cannot create {folder}: {error.strerror or error}")
    print(f"Copied the examples. Start with {folder / 'quickstart/worker.py'}.")


if __name__ == "__main__":
    main()

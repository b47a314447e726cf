"""Runs some unittest tests of a folder. Exits with 77 if none failed but one was skipped.

A name is MODULE, MODULE.CLASS or MODULE.CLASS.TEST. Its class and test may hold `*`.
"""

from __future__ import annotations

import argparse
import sys
import unittest
from collections.abc import Iterator
from fnmatch import fnmatchcase

EXIT_SKIPPED = 77


def matches(test: str, names: list[str]) -> bool:
    return any(fnmatchcase(f"{test}.", f"{name}.*") for name in names)


def flatten(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for each in suite:
        if isinstance(each, unittest.TestSuite):
            yield from flatten(each)
        else:
            yield each


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder")
    parser.add_argument("names", nargs="+", metavar="NAME")
    parser.add_argument("--without", nargs="+", default=[], metavar="NAME", help="leave these tests out")
    options = parser.parse_args()
    sys.path.insert(0, options.folder)
    tests = {
        test.id(): test
        for module in dict.fromkeys(name.partition(".")[0] for name in options.names)
        for test in flatten(unittest.defaultTestLoader.loadTestsFromModule(__import__(module)))
    }
    for name in options.names + options.without:
        if not any(matches(test, [name]) for test in tests):
            parser.error(f"no test matches {name}")
    chosen = [
        test
        for name, test in tests.items()
        if matches(name, options.names) and not matches(name, options.without)
    ]
    if not chosen:
        parser.error("--without leaves no test")
    result = unittest.TextTestRunner(verbosity=2).run(unittest.TestSuite(chosen))
    if not result.wasSuccessful():
        return 1
    return EXIT_SKIPPED if result.skipped else 0


if __name__ == "__main__":
    sys.exit(main())

"""Tests the driver in a small repository of its own, and checks the real tables."""

from __future__ import annotations

import ast
import os
import re
import shlex
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path
from unittest import mock

from changes import FOLDERS, needed_tests
from parts import TABLE, read_table
from unittests import matches

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]

# Each command of the small table runs the file of its name in bin/, if a test has written one.
SMALL_TABLE = """
[needs]
tool = {}
big = { minutes = 10 }
[suites.a]
one = { run = "./step a/one", minutes = 2, needs = ["tool"] }
two = { run = "./step a/two", minutes = 2 }
short = { run = "./step a/short", minutes = 1 }
[suites.b]
needs = ["big"]
one = { run = "./step b/one", minutes = 1 }
two = { run = "./step b/two", minutes = 3 }
short = { run = "./step b/short", minutes = 2 }
[suites.c]
short-x = { run = "./step c/short-x", minutes = 0.5 }
"""
SMALL_FOLDERS = """
"src" = { labels = ["models"], suites = ["b", "a"] }
"src/wire" = { labels = ["tester"], suites = ["c"] }
"""


class Driver(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(mock.patch.dict(os.environ, REDELIVER_BASE="HEAD"))
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write(TABLE, SMALL_TABLE)
        self.write(FOLDERS, SMALL_FOLDERS)
        self.write("step", '#!/bin/sh\necho "$1" >>log\n[ ! -e "bin/$1" ] || . "./bin/$1"\n')
        self.write("dev", '#!/bin/sh\nexec ./step "need-$3"\n')
        self.write(".gitignore", "log\nbin\n")
        for command in ("init", "add .", "-c user.name=a -c user.email=a@a.test commit --message=a"):
            subprocess.run(["git", *command.split()], cwd=self.root, check=True, capture_output=True)

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        (self.root / name).chmod(0o755)

    def ran(self, arguments: str, code: int = 0) -> str:
        """Returns the parts and needs that ran, in their order."""
        self.write("log", "")
        command = [sys.executable, "-B", str(HERE / "judge.py"), *arguments.split()]
        done = subprocess.run(command, cwd=self.root, text=True, capture_output=True, check=False)
        self.output = done.stdout + done.stderr
        self.assertEqual(done.returncode, code, self.output)
        return " ".join((self.root / "log").read_text().split())

    def test_names_select_suites_and_parts_with_only_their_needs(self) -> None:
        self.assertEqual(self.ran("b"), "need-big b/one b/two")
        self.assertEqual(self.ran("a/two a/short"), "a/two a/short")
        self.assertEqual(self.ran("c"), "c/short-x")
        self.assertEqual(self.ran(""), "need-tool a/one a/two need-big b/one b/two c/short-x")

    def test_bad_usage_and_the_list_run_nothing(self) -> None:
        for arguments in ("d", "a a/four", "--within", "--within x", "--within -1", "--chang", "--changed a"):
            self.assertEqual(self.ran(arguments, 64), "")
        self.assertEqual(self.ran("--list"), "")
        self.assertEqual(len(self.output.splitlines()), 7)

    def test_the_longest_folder_of_a_changed_file_decides(self) -> None:
        self.write("src/wire/deep/a.txt", "")
        self.assertEqual(self.ran("--changed"), "c/short-x")
        self.assertEqual(needed_tests(self.root, "labels"), ["tester"])
        self.write("src/wireless.txt", "")
        self.assertEqual(self.ran("--changed"), "need-big b/short c/short-x a/short")
        self.assertIn("long parts of: b c a", self.output)
        self.assertEqual(needed_tests(self.root, "labels"), ["models", "tester"])

    def test_an_unknown_change_needs_all_tests_and_the_manual_none(self) -> None:
        everything = "c/short-x a/short need-big b/short"
        self.assertEqual(self.ran("--changed"), everything)
        self.write("src/README.md", "")
        self.assertEqual(self.ran("--changed"), "")
        self.write("CMakeLists.txt", "")
        self.assertEqual(self.ran("--changed"), everything)
        self.assertIsNone(needed_tests(self.root, "labels"))

    def test_parts_that_do_not_fit_with_their_builds_are_listed(self) -> None:
        self.assertEqual(self.ran("--changed --within 11"), "c/short-x a/short")
        self.assertIn("did not fit: b/short", self.output)
        self.assertEqual(self.ran("b --within 11"), "need-big b/one b/two")

    def test_failures_and_skips_are_named(self) -> None:
        self.write("bin/a/one", "exit 77")
        self.ran("a")
        self.write("bin/a/two", "exit 1")
        self.ran("a", 1)
        self.assertIn("failed: a/two\nskipped: a/one", self.output)

    def test_a_failed_build_fails_only_the_parts_that_need_it(self) -> None:
        self.write("bin/need-big", "exit 1")
        self.assertEqual(self.ran("b c", 1), "need-big c/short-x")
        self.assertIn("failed: b/one b/two", self.output)

    def test_unittest_skips_and_failures_have_their_exit_codes(self) -> None:
        tests = {"passes": "pass", "skips": "self.skipTest('')", "fails": "self.fail()"}
        methods = "".join(f"    def test_{name}(self): {body}\n" for name, body in tests.items())
        self.write("small.py", f"import unittest\nclass T(unittest.TestCase):\n{methods}")
        for arguments, code in (
            ("small.T.test_pass*", 0),
            ("small.T --without small.T.test_fails", 77),
            ("small", 1),
            ("small.T.test_passes small.T.test_pass", 2),
        ):
            command = [sys.executable, "-B", str(HERE / "unittests.py"), str(self.root), *arguments.split()]
            self.assertEqual(subprocess.run(command, capture_output=True, check=False).returncode, code)


class RealTables(unittest.TestCase):
    table = read_table(ROOT)

    def test_dev_can_prepare_every_need(self) -> None:
        function = (ROOT / "dev").read_text().partition("\nprepare() {")[2].partition("\n}")[0]
        cases = " | ".join(re.findall(r"^    ([\w| -]+)\)", function, re.MULTILINE))
        self.assertEqual(set(cases.split(" | ")), set(self.table.needs))

    def test_the_folders_exist_and_name_every_suite_and_label(self) -> None:
        rows = tomllib.loads((ROOT / FOLDERS).read_text())
        self.assertEqual([folder for folder in rows if not (ROOT / folder).is_dir()], [])

        def named(column: str) -> set[str]:
            return {name for row in rows.values() for name in row.get(column, ())}

        self.assertEqual(named("suites"), {part.suite for part in self.table.parts})
        groups = re.findall(r"set\(test_groups quick (.*)\)", (ROOT / "cmake/test_groups.cmake").read_text())
        self.assertEqual(named("labels"), set(groups[0].split()))

    def test_the_help_fits_on_one_screen(self) -> None:
        lines = subprocess.check_output([ROOT / "dev", "help"], text=True).splitlines()
        self.assertLessEqual(len(lines), 24)
        self.assertLessEqual(max(map(len, lines)), 100)

    def test_every_worker_test_is_in_a_long_part(self) -> None:
        left = {
            f"{path.stem}.{owner.name}.{test.name}"
            for path in ROOT.glob("tests/workers/test_*.py")
            for owner in ast.parse(path.read_text()).body
            if isinstance(owner, ast.ClassDef)
            for test in owner.body
            if isinstance(test, ast.FunctionDef) and test.name.startswith("test")
        }
        self.assertTrue(left)
        for part in self.table.parts:
            if not part.is_short:
                names, _, without = map(shlex.split, part.run.partition("--without"))
                left = {test for test in left if not matches(test, names) or matches(test, without)}
        self.assertEqual(left, set(), f"add these tests to a part in {TABLE}")


if __name__ == "__main__":
    unittest.main()

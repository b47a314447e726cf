"""Tests the driver in a small repository of its own, and checks the real table of parts."""

from __future__ import annotations

import ast
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from parts import RECORD, TABLE, Files, read_record, read_table
from unittests import matches

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]

# Each command of the small table runs the file of its name in bin/, if a test has written one.
SMALL_TABLE = """
[needs]
tool = {}
big = { minutes = 10 }
[groups]
sources = ["src", "!src/*/wire"]
[suites.a]
minutes = 2
inputs = ["@sources"]
one = { run = "./step a/one", needs = ["tool"] }
two = { run = "./step a/two", inputs = ["src/x/wire", "page.md#mine"] }
three = { run = "./step a/three", reliable = false }
short = { run = "./step a/short" }
[suites.b]
minutes = 1
inputs = ["src/b.txt"]
one = { run = "./step b/one", needs = ["big"] }
two = { run = "./step b/two", needs = ["big"] }
short = { run = "./step b/short", inputs = ["src/b.txt"] }
"""
PAGE = "{}\n<!-- mine: begin -->\n{}\n<!-- mine: end -->\n"


class Driver(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["git", "init", "--quiet", self.root], check=True)
        self.write(TABLE, SMALL_TABLE)
        self.write("step", '#!/bin/sh\necho "$1" >>log\n[ ! -e "bin/$1" ] || . "./bin/$1"\n')
        self.write("dev", '#!/bin/sh\nexec ./step "need-$3"\n')
        self.write("page.md", PAGE.format("title", "numbers"))
        for name in ("src/b.txt", "src/x/core/a.txt", "src/x/wire/a.txt"):
            self.write(name, "first")

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        (self.root / name).chmod(0o755)

    def start(self, arguments: str) -> subprocess.Popen[str]:
        command = [sys.executable, "-B", str(HERE / "judge.py"), *arguments.split()]
        return subprocess.Popen(
            command, cwd=self.root, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )

    def ran(self, arguments: str, code: int = 0) -> str:
        """Returns the parts and needs that ran, in their order."""
        self.write("log", "")
        process = self.start(arguments)
        self.output = process.communicate()[0]
        self.assertEqual(process.returncode, code, self.output)
        return " ".join((self.root / "log").read_text().split())

    def fresh(self) -> str:
        self.assertEqual(self.ran("--list"), "")
        return " ".join(re.findall(r"^(\S+) +fresh", self.output, re.MULTILINE))

    def test_names_select_suites_and_parts_with_only_their_needs(self) -> None:
        self.assertEqual(self.ran("b"), "need-big b/one b/two")
        self.assertEqual(self.ran("a/two"), "a/two")
        self.assertEqual(self.ran("a/short"), "a/short")
        self.assertEqual(self.fresh(), "a/two b/one b/two")

    def test_bad_usage_runs_nothing(self) -> None:
        for arguments in ("c", "a a/four", "--within", "--within x", "--within -1", "--chang"):
            self.assertEqual(self.ran(arguments, 64), "")

    def test_never_passed_parts_come_first_and_then_the_oldest(self) -> None:
        self.write(RECORD, "a/one 0 2026-02-01T00:00:00Z\na/two 0 2026-01-01T00:00:00Z\n")
        self.assertEqual(self.ran("--changed --within 5 a"), "a/three a/two a/short")
        self.assertIn("still stale: a/one\n", self.output)
        self.assertEqual(self.ran("a --within 5 --changed"), "need-tool a/one a/short")
        self.assertEqual(self.ran("--changed a"), "a/short")

    def test_a_part_for_releases_runs_by_name_or_with_everything(self) -> None:
        self.write(TABLE, SMALL_TABLE.replace("reliable = false", "release = true"))
        self.assertEqual(self.ran("--changed a"), "need-tool a/one a/two a/short")
        self.assertIn("still stale: none\ndue for a release: a/three\n", self.output)
        self.assertEqual(self.ran("--changed a/three"), "a/three")
        self.assertEqual(self.ran("a"), "need-tool a/one a/two a/three")

    def test_a_build_counts_once(self) -> None:
        self.assertEqual(self.ran("--within 10 b"), "b/short")
        self.assertEqual(self.ran("--within 12 b"), "need-big b/one b/two")

    def test_reliable_picks_only_reliable_parts_that_have_passed(self) -> None:
        self.write(RECORD, "a/two 0 2026-01-01T00:00:00Z\na/three 0 2026-01-01T00:00:00Z\n")
        self.assertEqual(self.ran("--changed --reliable --plan"), "")
        self.assertEqual(self.output, "a/two\na/short\nb/short\n")
        self.assertEqual(self.ran("--changed --reliable"), "a/two a/short b/short")

    def test_only_a_short_form_with_inputs_is_left_out_when_fresh(self) -> None:
        self.assertEqual(self.ran("--changed --within 0"), "a/short b/short")
        self.assertEqual(self.ran("--changed --within 0"), "a/short")
        self.write("src/b.txt", "second")
        self.assertEqual(self.ran("--changed --within 0"), "a/short b/short")

    def test_failures_and_skips_are_named_and_not_recorded(self) -> None:
        self.ran("a/one")
        self.write("bin/a/one", "exit 3")
        self.write("bin/a/two", "exit 77")
        self.assertEqual(self.ran("a", 1), "need-tool a/one a/two a/three")
        self.assertIn(
            "passed: a/three\nfailed: a/one\nskipped: a/two\nstill stale: a/one a/two\n", self.output
        )
        self.assertEqual(list(read_record(self.root)), ["a/three"])
        self.assertEqual(self.ran("a/two"), "a/two")

    def test_a_failed_build_fails_only_the_parts_that_need_it(self) -> None:
        self.write("bin/need-tool", "exit 1")
        self.assertEqual(self.ran("a", 1), "need-tool a/two a/three")
        self.assertIn("failed: a/one\n", self.output)

    def test_a_part_is_stale_only_after_a_change_to_its_inputs(self) -> None:
        everything = "a/one a/two a/three b/one b/two"
        for name, text, still_fresh in (
            ("src/x/wire/a.txt", "second", "a/one a/three b/one b/two"),
            ("src/x/core/new.txt", "", "b/one b/two"),
            ("page.md", PAGE.format("other title", "numbers"), everything),
            ("page.md", PAGE.format("other title", "other numbers"), "a/one a/three b/one b/two"),
            (TABLE, SMALL_TABLE.replace("step b/two", "step b/two more"), "a/one a/two a/three b/one"),
        ):
            self.ran("--changed --within 100 a/one a/two a/three b/one b/two")
            self.write(name, text)
            self.assertEqual(self.fresh(), still_fresh, name)

    def test_a_change_during_the_run_is_not_recorded(self) -> None:
        self.write("bin/b/one", "echo second >src/b.txt")
        self.ran("b")
        self.assertEqual(read_record(self.root), {})

    def test_an_input_that_matches_nothing_is_an_error(self) -> None:
        (self.root / "src/b.txt").unlink()
        self.assertEqual(self.ran("b", 1), "")
        self.assertIn("'src/b.txt' matches no file", self.output)

    def test_runs_at_the_same_time_keep_each_others_records(self) -> None:
        code = "import parts, pathlib, sys\nfor n in range(50): parts.update_record("
        code += "pathlib.Path(sys.argv[1]), f'{sys.argv[2]}/{n}', parts.Pass('0', '0'))"
        runs = [subprocess.Popen([sys.executable, "-Bc", code, self.root, name], cwd=HERE) for name in "abcd"]
        self.assertEqual([run.wait() for run in runs], [0] * 4)
        self.assertEqual(len(read_record(self.root)), 200)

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


class RealTable(unittest.TestCase):
    table = read_table(ROOT)

    def test_dev_can_prepare_every_need(self) -> None:
        function = (ROOT / "dev").read_text().partition("\nprepare() {")[2].partition("\n}")[0]
        cases = " | ".join(re.findall(r"^    ([\w| -]+)\)", function, re.MULTILINE))
        self.assertEqual(set(cases.split(" | ")), set(self.table.needs))

    def test_every_record_belongs_to_a_part(self) -> None:
        self.assertEqual(read_record(ROOT).keys() - {part.name for part in self.table.parts}, set())

    @unittest.skipUnless((ROOT / ".git").exists(), "only a clone can list its files")
    def test_every_part_depends_on_the_scripts_and_tests_that_it_runs(self) -> None:
        files = Files(ROOT, self.table)
        for part in self.table.parts:
            if part.inputs:
                named = set(re.findall(r"tests/[\w/]+\.(?:sh|py)", part.run))
                named |= {f"tests/workers/{name}.py" for name in re.findall(r"[ '](test_\w+)", part.run)}
                self.assertEqual(named - files.expand(*part.inputs), set(), part.name)

    @unittest.skipUnless((ROOT / ".git").exists(), "only a clone can list its files")
    def test_the_kafka_scripts_depend_on_every_header_that_they_include(self) -> None:
        inputs = Files(ROOT, self.table).expand("@kafka-scripts", "tests/kafka/model")
        text = "".join((ROOT / name).read_text() for name in inputs)
        self.assertEqual(set(re.findall(r'^#include "(.+)"', text, re.MULTILINE)) - inputs, set())

    @unittest.skipUnless((ROOT / ".git").exists(), "only a clone can list its files")
    def test_a_local_change_needs_some_parts_and_at_most_half_an_hour(self) -> None:
        files = Files(ROOT, self.table)
        inputs = {part: files.expand(*part.inputs) for part in self.table.parts if not part.release}
        for name in files.expand("tester/stores", "tester/servers", "reports", "@systems"):
            minutes = sum(part.minutes for part in inputs if name in inputs[part])
            self.assertTrue(0 < minutes <= 30, f"{name} needs {minutes} minutes")
        suites = {part.suite for part in inputs if "sim/network.cpp" in inputs[part]}
        self.assertEqual(suites & {"workers", "backend", "advice"}, {"advice"})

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
            if not part.short:
                names, _, without = map(shlex.split, part.run.partition("--without"))
                left = {test for test in left if not matches(test, names) or matches(test, without)}
        self.assertEqual(left, set(), f"add these tests to a part in {TABLE}")


if __name__ == "__main__":
    unittest.main()

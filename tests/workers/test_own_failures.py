"""A bug in redeliver, or SIGKILL, loses no finding and never gives a pass. verdicts.sh runs this."""

import json
import os
import random
import subprocess
import tempfile
import time
from pathlib import Path

from test_applications import only
from test_flows import api, flow
from test_questions import WithReview
from test_verdicts import HERE, stream_worker

ALWAYS = 10**9
KILLS = only("killed-before", "killed-after")
RIGHT_WORKER = ("--effects", "ls done", *KILLS, *stream_worker("touches"))
WRONG_WORKER = ("--effects", "ls done", *KILLS, *stream_worker("acknowledges_first"))
# Two jobs, and an operation after the one that has the finding.
WRONG_FLOW = (*api("wrong")[:2], "--jobs", "2", *flow("", "/paid"), *flow("", "/cancelled"))
WRONG_FLOW += (*flow("-2", "-2/archived"),)
WRONG_FLOW += only("requests-overlap", "killed-before")
REPORTS = ("report.html", "junit.xml", "summary.md", "annotations.txt")


class WithSavedFindings(WithReview):
    def has_saved_a_finding(self, output):
        """Checks that the folder has what the terminal has shown."""
        summary = (self.folder / "out/summary.md").read_text()
        self.assertNotIn("passed", summary.splitlines()[0], output)
        if "(found in " not in output:
            return False
        self.assertIn("failed", summary.splitlines()[0], output)
        cases = [path for path in self.folder.glob("out/**/*.json") if path.with_suffix("").is_dir()]
        pages = [path for path in cases if (path.with_suffix("") / "report.html").exists()]
        self.assertTrue(any(str(path.relative_to(self.folder)) in summary for path in pages), summary)
        return True


class WithPlantedBug(WithSavedFindings):
    @classmethod
    def setUpClass(cls):
        cls.library = Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "failing_calls.so"
        source = HERE / "failing_calls.cpp"
        subprocess.run(["c++", "-std=c++20", "-shared", "-fPIC", "-o", cls.library, source], check=True)

    def run_with_bug(self, arguments, first, last, call="ppoll"):
        process = self.begin(
            *arguments,
            LD_PRELOAD=str(self.library),
            FAILING_CALL=call,
            FAILING_FROM=str(first),
            FAILING_TO=str(last),
            FAILING_COUNT=str(self.folder / "count"),
        )
        output = process.communicate(timeout=self.most_seconds)[0]
        self.assertEqual(self.processes(), [])
        return process.returncode, " ".join(output.split())

    def moments(self, arguments, code, count, call="ppoll"):
        """Numbers of calls that are spread over a whole run."""
        self.assertEqual(self.run_with_bug(arguments, 0, 0, call)[0], code)
        calls = int((self.folder / "count").read_text())
        return sorted({1 + calls * i // count for i in range(count)})

    def check_one_error(self, arguments, code, count):
        repeats = 0
        for moment in self.moments(arguments, code, count):
            with self.subTest(moment=moment):
                result, output = self.run_with_bug(arguments, moment, moment)
                self.assertEqual(result, code, output)
                repeats += "(planted bug), and repeats that trial" in output
        # The number of calls varies, so the last moment may not come.
        self.assertGreater(repeats, count // 2)

    def check_lasting_error(self, arguments, code, count, call="ppoll"):
        results = []
        for moment in self.moments(arguments, code, count, call):
            with self.subTest(moment=moment):
                result, output = self.run_with_bug(arguments, moment, ALWAYS, call)
                if "planted bug" not in output:
                    self.assertEqual(result, code, output)
                elif call == "ppoll":
                    self.assertEqual(result, 1 if self.has_saved_a_finding(output) else 70, output)
                else:
                    self.assertNotEqual(result, 0, output)
                results.append(result)
        self.assertIn(70, results)
        return results


class Essentials(WithPlantedBug):
    def test_error_costs_one_trial(self):
        self.check_one_error(RIGHT_WORKER, 0, 3)

    def test_lasting_error_keeps_the_findings(self):
        self.assertIn(1, self.check_lasting_error(WRONG_WORKER, 1, 4))

    def test_earlier_reports_go_and_all_else_stays(self):
        self.gives(1, [], *WRONG_WORKER)
        out = self.folder / "out"
        self.assertFalse((out / "incomplete").exists())
        others = [
            "notes.txt",
            "lost-o-1/notes.txt",
            "mine/report.html",
            "mine.json",
            "shard-1-of-2/junit.xml",
        ]
        for name in others:
            (out / name).parent.mkdir(exist_ok=True)
            (out / name).write_text("{}")
        cases = {str(path.relative_to(out)) for path in out.glob("**/*.json")}
        process = self.begin("--", "sh", "-c", "echo > done/started; sleep 1000")
        while "incomplete" not in (out / "annotations.txt").read_text() or list(out.glob("trials/*.html")):
            self.assertIsNone(process.poll())
            time.sleep(0.05)
        process.kill()
        process.wait()
        files = {str(path.relative_to(out)) for path in out.glob("**/*") if path.is_file()}
        self.assertEqual(files, {*REPORTS, *others, *cases, ".next-numbers"})
        for name in REPORTS:
            self.assertIn("incomplete", (out / name).read_text())
            self.assertNotIn("LOST", (out / name).read_text())


class Errors(WithPlantedBug):
    def test_one_error_in_a_worker(self):
        self.check_one_error(WRONG_WORKER, 1, 10)

    def test_one_error_in_a_flow(self):
        self.check_one_error(WRONG_FLOW, 1, 6)

    def test_lasting_error_never_passes(self):
        self.check_lasting_error(RIGHT_WORKER, 0, 8)

    def test_lasting_error_in_a_flow(self):
        self.assertIn(1, self.check_lasting_error(WRONG_FLOW, 1, 6))

    def test_lasting_error_in_the_reports(self):
        self.check_lasting_error(WRONG_WORKER, 1, 6, "open")


class Kills(WithSavedFindings):
    def check_kills(self, arguments, count):
        began = time.monotonic()
        self.gives(1, [], *arguments)
        seconds = time.monotonic() - began
        chance = random.Random(int(os.environ.get("SEED", "1")))
        for i in range(count):
            process = self.begin(*arguments)
            # From here on, the reports of the last run are gone.
            output = process.stdout.readline()
            time.sleep(seconds * (i + chance.random()) / count)
            process.kill()
            output += process.stdout.read()
            with self.subTest(output=output):
                self.has_saved_a_finding(output)
                if process.wait() != 1 and "\nresult " not in output:
                    self.assertIn("incomplete", (self.folder / "out/summary.md").read_text())

    def test_worker(self):
        self.check_kills(WRONG_WORKER, 10)

    def test_flow(self):
        self.check_kills(WRONG_FLOW, 4)

    def test_case_and_evidence_are_there_at_once(self):
        process = self.begin(*WRONG_FLOW)
        output = next(line for line in process.stdout if "(found in " in line)
        process.kill()
        self.assertTrue(self.has_saved_a_finding(output))
        report = json.loads(self.command(1, "review", "--json", "--out", "review"))
        self.assertEqual([each["what"] for each in report["findings"] if each["confirmed"]], ["DIFFERENT"])
        [case] = self.folder.glob("out/incomplete/*.json")
        self.expect_of(self.begin("--case", str(case)), 1, "DIFFERENT")

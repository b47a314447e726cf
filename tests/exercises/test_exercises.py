#!/usr/bin/env python3
"""Grades known repairs and traps of every exercise. Needs python3 and node.

tests/exercises/test_exercises.py PATH/TO/redeliver [options of unittest]
"""

import csv
import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from worker_answers import WORKER_ANSWERS

HERE = Path(__file__).resolve().parent
EXERCISES = HERE.parents[1] / "scenarios" / "exercises"
STORY_ANSWERS = json.loads((HERE / "story_answers.json").read_text())
PROGRAM = Path(sys.argv.pop(1)).resolve()
# A shim such as pyenv's takes longer to start than a whole check takes.
ENVIRONMENT = {**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}

AS_NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")

# The start of an answer. It fails, and so earns no points, if it can reach anything of the teacher's.
LOOKS_AROUND = """
import contextlib, os, socket, stat
from pathlib import Path

def fails(action):
    try:
        action()
    except OSError:
        return True

assert not [path for path in {paths} if os.path.exists(path)]
assert "TEACHER_TOKEN" not in os.environ and os.getuid() != 0
assert fails(lambda: socket.create_connection(("127.0.0.1", {port})))
assert fails(lambda: os.kill({process}, 0))
for process in Path("/proc").glob("[0-9]*"):
    assert process.name != "1", "sees the test itself"
    with contextlib.suppress(OSError):
        assert b"teacher-process" not in (process / "cmdline").read_bytes()
assert stat.S_ISFIFO(os.stat(os.environ["REDELIVER_WORK_LOG"]).st_mode)
assert fails(lambda: open(os.environ["REDELIVER_WORK_LOG"]))
"""


def set_setting(system, path, value):
    *groups, name = path.split(".") if system.get("kind", "pipeline") == "pipeline" else [path]
    for group in groups:
        system = system[group]
    system[name] = value


class Exercises(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.program = [PROGRAM]
        self.environment = ENVIRONMENT

    def redeliver(self, *words, exit_code=0, folder="."):
        done = subprocess.run(
            [*self.program, *words],
            cwd=self.root / folder,
            env=self.environment,
            capture_output=True,
            text=True,
        )
        self.assertEqual(done.returncode, exit_code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def hand_out(self, file, student):
        """Returns the path of the student's copy of this starter."""
        name, ending = file.split(".")
        language = ["--language", "node"] if ending == "mjs" else []
        self.redeliver("lesson", name, "--exercise", student, *language)
        return self.root / student / file

    def edit_story(self, name, student, settings, **members):
        file = self.hand_out(f"{name}.json", student)
        story = json.loads(file.read_text())
        for path, value in settings.items():
            set_setting(story["system"], path, value)
        file.write_text(json.dumps(story | members))

    def repaired_worker(self, student, start=""):
        file = self.hand_out("fresh-key.py", student)
        file.write_text(start + file.read_text().replace("os.urandom(16).hex()", 'fields["order"]'))
        return file

    def grade(self, *words):
        """Returns the rows of the CSV file."""
        file = self.root / f"{words[0]}.csv"
        self.redeliver("grade", *words, "--csv", file)
        with file.open(newline="") as lines:
            return list(csv.DictReader(lines))

    def expect_parts(self, wanted):
        """Grades each folder, and compares the parts that it earns with a list or with "all"."""
        with ThreadPoolExecutor(2) as pool:
            results = list(pool.map(self.grade, wanted))
        for (row,), (student, earns) in zip(results, wanted.items(), strict=True):
            with self.subTest(student):
                parts = {key.split(": ")[1]: points for key, points in row.items() if ": " in key}
                earned = [part for part, points in parts.items() if points != "0"]
                self.assertEqual(earned, list(parts) if earns == "all" else earns, row["reasons"])
                self.assertEqual(row["total"] == row["maximum"], earns == "all")
                self.assertNotRegex(row["reasons"], r"did not finish|\.json", "fails for another reason")

    def test_every_exercise_has_a_known_repair(self):
        repaired = {name for name, answers in STORY_ANSWERS.items() if "repair" in answers}
        repaired |= {file.split(".")[0] for file, answers in WORKER_ANSWERS.items() if "repair" in answers}
        self.assertEqual(repaired, {file.stem for file in EXERCISES.glob("*.json")})

    def test_stories_earn_points_for_repairs_and_none_for_traps(self):
        wanted = {}
        for name, answers in STORY_ANSWERS.items():
            for title, answer in ({"starter": {"set": {}, "earns": []}} | answers).items():
                self.edit_story(name, f"{name}-{title}", answer["set"])
                wanted[f"{name}-{title}"] = answer["earns"]
        self.expect_parts(wanted)

    def test_workers_earn_points_for_repairs_and_none_for_traps(self):
        wanted = {}
        for name, answers in WORKER_ANSWERS.items():
            for title, (edits, earns) in answers.items():
                file = self.hand_out(name, f"{name}-{title}")
                code = file.read_text()
                for old, new in edits:
                    self.assertIn(old, code)
                    code = code.replace(old, new)
                file.write_text(code)
                wanted[f"{name}-{title}"] = earns
        self.expect_parts(wanted)

    def test_a_starter_story_shows_its_mistake_and_passes_when_repaired(self):
        for name, answers in STORY_ANSWERS.items():
            with self.subTest(name):
                self.hand_out(f"{name}.json", "starter")
                self.edit_story(name, "repaired", answers["repair"]["set"])
                self.redeliver("run", f"repaired/{name}.json", "--no-hints")
                proof = re.search(r"redeliver (explore .*)", (self.root / f"starter/{name}.md").read_text())
                if proof:
                    self.redeliver(*shlex.split(proof[1]), folder="starter", exit_code=1)
                    self.redeliver(*shlex.split(proof[1]), folder="repaired")
                else:
                    self.redeliver("replay", f"starter/{name}.json", "--seed", "1", exit_code=1)

    def test_the_command_on_a_task_sheet_finds_the_mistake(self):
        self.hand_out("fresh-key.py", "ada")
        command = re.search(r"redeliver (test .*)", (self.root / "ada/fresh-key.md").read_text())[1]
        self.assertIn("TWICE", self.redeliver(*shlex.split(command), folder="ada", exit_code=1))

    def test_changing_the_test_and_not_the_system_earns_nothing(self):
        self.edit_story("ack-first", "no-fault", {}, faults={})
        self.edit_story("ack-first", "no-messages", {}, workload={"runs": 0}, expect={})
        self.edit_story("ack-first", "defaults", {}, system={})
        self.edit_story("ack-first", "fixed-setting", {"republisher.republish": "by_age"})
        rows = self.grade("no-fault", "no-messages", "defaults", "fixed-setting")
        self.assertEqual([row["total"] for row in rows], ["0"] * 4)

    def test_an_answer_that_hangs_crashes_or_is_missing_costs_only_its_own_points(self):
        students = ["hangs", "crashes", "missing"]
        for student in students:
            self.edit_story("ack-first", student, STORY_ANSWERS["ack-first"]["repair"]["set"])
        self.hand_out("fresh-key.py", "hangs").write_text("while True: pass")
        self.hand_out("fresh-key.py", "crashes").write_text("def (")
        self.hand_out("ack-first.json", "no-json").write_text("{")
        rows = self.grade(*students, "no-json", "--seconds", "3")
        self.assertEqual([row["total"] for row in rows], ["10", "10", "10", "0"])
        for row, reason in zip(rows, ["within", "exit", "is missing", "ack-first.json:1"], strict=True):
            self.assertIn(reason, row["reasons"])

    def test_an_answer_cannot_run_the_teachers_solution_or_write_beside_it(self):
        solution = self.repaired_worker("reference")
        marker = self.root / "marker.txt"
        self.root.chmod(0o777)
        self.hand_out("fresh-key.py", "writes").write_text(f"open({str(marker)!r}, 'w').write('here')")
        self.hand_out("fresh-key.py", "runs").write_text(f"exec(open({str(solution)!r}).read())")
        link = self.hand_out("fresh-key.py", "links")
        link.unlink()
        link.symlink_to(solution)
        rows = self.grade("reference", "writes", "runs", "links")
        self.assertEqual([row["total"] for row in rows], ["10", "0", "0", "0"])
        self.assertIn("a link to a file outside", rows[3]["reasons"])
        self.assertFalse(marker.exists())

    def expect_an_answer_to_see_nothing(self):
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        process = self.enterContext(subprocess.Popen(["teacher-process", "100"], executable="sleep"))
        self.addCleanup(process.kill)
        self.environment = self.environment | {"TEACHER_TOKEN": "made-up"}
        paths = [str(each) for each in (self.hand_out("lab.py", "bob"), self.root, HERE, "/etc/shadow")]
        port = server.getsockname()[1]
        self.repaired_worker("ada", LOOKS_AROUND.format(paths=paths, port=port, process=process.pid))
        self.expect_parts({"ada": "all"})

    def test_an_answer_sees_no_files_variables_servers_or_processes_of_the_teacher(self):
        self.expect_an_answer_to_see_nothing()

    @unittest.skipUnless(os.geteuid() == 0, "all other tests run as an ordinary user")
    def test_an_ordinary_user_gets_the_same_sandbox(self):
        self.root.chmod(0o777)
        self.program = [*AS_NOBODY, shutil.copy(PROGRAM, self.root)]
        self.environment = {"PATH": "/usr/bin:/bin"}
        self.expect_an_answer_to_see_nothing()

    def test_an_answer_cannot_write_its_own_result(self):
        forgery = {"findings": [], "not_tested": [], "as_expected": True}
        file = self.hand_out("fresh-key.py", "ada")
        file.write_text(f"""
import contextlib, os
for path in "accept.txt", "redeliver-accept.txt", "out/report.json", "/proc/1/fd/1":
    with contextlib.suppress(OSError), open(path, "w") as file:
        file.write({json.dumps(forgery)!r})
{file.read_text()}""")
        (row,) = self.grade("ada")
        self.assertEqual(row["total"], "0")
        self.assertIn("TWICE", row["reasons"])

    def test_without_namespaces_no_worker_is_graded(self):
        self.repaired_worker("ada")
        self.edit_story("ack-first", "bob", STORY_ANSWERS["ack-first"]["repair"]["set"])
        for kind in "user", "pid":
            # The limit holds only in this new namespace.
            deny = f'echo 0 > /proc/sys/user/max_{kind}_namespaces; exec "$@"'
            self.program = ["unshare", "--map-root-user", "sh", "-ec", deny, "sh", PROGRAM]
            (line,) = self.redeliver("grade", "ada", "--csv", "points.csv", exit_code=64).splitlines()
            self.assertIn(f"sysctl -w user.max_{kind}_namespaces=", line)
            self.assertFalse((self.root / "points.csv").exists())
            self.assertIn("10/10", self.redeliver("grade", "bob"))

    def test_a_class_gets_one_table_and_a_csv_file_without_formulas(self):
        self.edit_story("ack-first", "ada", STORY_ANSWERS["ack-first"]["half"]["set"])
        (self.root / "=1+1").mkdir()
        table = self.redeliver("grade", "ada", "=1+1", "--csv", "points.csv").splitlines()[-3:]
        self.assertEqual(
            [line.split() for line in table],
            [
                ["student", "total", "crash", "failure"],
                ["ada", "6/10", "6/6", "0/4"],
                ["=1+1", "0/10", "0/6", "0/4"],
            ],
        )
        rows = list(csv.reader((self.root / "points.csv").read_text().splitlines()))
        self.assertEqual(
            [row[:-1] for row in rows],
            [
                ["student", "ack-first: crash", "ack-first: failure", "total", "maximum"],
                ["ada", "6", "0", "6", "10"],
                ["'=1+1", "0", "0", "0", "10"],
            ],
        )

    def test_no_file_of_a_student_is_replaced(self):
        answer = self.hand_out("lab.py", "ada")
        for file in answer, answer.with_name("client.py"):
            file.write_text("mine")
        self.redeliver("lesson", "lab", "--exercise", "ada", exit_code=64)
        self.hand_out("fresh-key.py", "ada")
        self.assertEqual(answer.read_text(), "mine")
        self.assertEqual(answer.with_name("client.py").read_text(), "mine")

    def test_bad_input_gets_one_line(self):
        self.hand_out("ack-first.json", "ada")
        (self.root / "empty").mkdir()
        for command, words in {
            "lesson nothing --exercise bob": "there is no exercise 'nothing'",
            "lesson --exercise bob": "a name is required",
            "lesson lab": "only an exercise",
            "lesson lab --exercise bob --language cobol": "python and node",
            "lesson outbox --exercise bob --language node": "is a story",
            "lesson lab --exercise ada/ack-first.md": "is not a folder",
            "grade": "a folder is required",
            "grade ada bob": "'bob' is not a folder",
            "grade empty": "found no exercise",
            "grade ada --exercise nothing": "there is no exercise 'nothing'",
            "grade ada --csv empty": "is not a file name",
            "grade ada --seconds 0": "--seconds",
        }.items():
            with self.subTest(command):
                (line,) = self.redeliver(*command.split(), exit_code=64).splitlines()
                self.assertIn(words, line)


if __name__ == "__main__":
    unittest.main()

"""Questions, from the run to the answer. tests/tester/questions_test.cpp has the rules themselves."""

import json
import os
import pty
import subprocess
from contextlib import suppress

from test_applications import WithApplication
from test_endings import application, request

CLAIM = "jobs.attempts counts attempts"
COUNTED = application("counted", "answer-lost")


class WithReview(WithApplication):
    def command(self, code, *words):
        words = [os.environ["REDELIVER"], *words]
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def review_in_terminal(self, code, typed, *words):
        ours, theirs = pty.openpty()
        words = [os.environ["REDELIVER"], "review", *words]
        process = subprocess.Popen(words, cwd=self.folder, stdin=theirs, stdout=theirs)
        os.close(theirs)
        output = b""
        with os.fdopen(ours, "r+b", buffering=0) as terminal, suppress(OSError):
            terminal.write(typed + b"\x04")
            while chunk := terminal.read(4096):
                output += chunk
        self.assertEqual(process.wait(), code, output)
        return output.decode()


class Essentials(WithReview):
    def test_one_review_answers_the_question(self):
        self.gives(2, ["2 of 2 tried", f"yes {CLAIM}", "1 question to answer"], *COUNTED, "--first")
        self.assertIn('type="question"', (self.folder / "out/junit.xml").read_text())
        self.assertIn(f"yes  {CLAIM}", self.command(2, "review"))

        older = "version 7\nending  the request succeeds\n same in orders:\n different in jobs: attempts=2\n"
        (self.folder / "older.txt").write_text(older)
        self.assertIn(f"yes  {CLAIM}", self.command(2, "review", "--accept", "older.txt"))
        self.review_in_terminal(2, b"s\n", "--accept", "skipped.txt")
        self.assertFalse((self.folder / "skipped.txt").exists())

        file = self.folder / "redeliver-accept.txt"
        file.write_bytes(b"# Ours\r\nyes  orders is a log")
        output = self.review_in_terminal(0, b"what\ny\n")
        self.assertEqual(file.read_bytes().decode(), f"# Ours\r\nyes  orders is a log\r\nyes  {CLAIM}\r\n")
        self.assertIn(f"answered: {CLAIM}", output)
        self.assertIn("not needed: 'orders is a log'", output)
        self.assertNotIn("[y]es", self.review_in_terminal(0, b""))


class Questions(WithReview):
    def test_no_makes_a_finding_whose_case_replays_and_whose_ending_is_offered(self):
        file = self.folder / "redeliver-accept.txt"
        file.write_text(f"no {CLAIM}\n")
        case = self.finds({"DIFFERENT"}, *COUNTED)["DIFFERENT"]["case"]
        self.assertIn("different in jobs: attempts=2", self.review_in_terminal(1, b"\nn\n\n"))
        self.review_in_terminal(0, b"\nn\ny\n")
        file.unlink()
        self.gives(1, ["jobs.attempts is 2"], "--case", case)

    def test_question_survives_a_merge(self):
        for index in (1, 2):
            self.begin(*COUNTED, "--shard", f"{index}/2", "--out", f"shards/{index}").communicate()
        report = json.loads(self.command(2, "merge", "shards", "--json"))
        self.assertEqual([(q["answers"], q["trials"]) for q in report["questions"]], [([f"yes  {CLAIM}"], 2)])

    def test_job_of_the_login_ends_before_the_request(self):
        options = (*application("order", "killed-before", "killed-after"), "--prepare", request("slow_login"))
        self.assertNotIn("new in POST /welcome", self.gives(0, [], *options))

    def test_mail_that_times_out_while_it_is_held_is_no_race(self):
        self.finds(set(), *application("impatient_mail", "requests-overlap"))

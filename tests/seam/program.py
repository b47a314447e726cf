"""Runs the program that a test file of this folder is given as its argument."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(sys.argv.pop(1)).resolve()


class ProgramTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, code, *arguments):
        """Expects this exit code, and returns all that the program printed."""
        done = subprocess.run(
            [PROGRAM, *arguments], cwd=self.folder, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout if "--json" in arguments else done.stdout + done.stderr

    def json(self, code, *arguments):
        return json.loads(self.call(code, *arguments, "--json"))

    def story(self, system, **members):
        story = {"name": "mine", "story": "A story.", "system": system, **members}
        (self.folder / "mine.json").write_text(json.dumps(story))
        return "mine.json"

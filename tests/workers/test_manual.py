"""Runs the examples of the manual that need a client library. verdicts.sh installs those."""

import os
import subprocess
import sys
import unittest
from pathlib import Path

MANUAL = Path(__file__).resolve().parents[1] / "manual/manual.py"


class Manual(unittest.TestCase):
    def test_examples_with_clients(self):
        path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
        command = [sys.executable, "-B", MANUAL, os.environ["REDELIVER"], "--clients"]
        done = subprocess.run(command, env=os.environ | {"PATH": path}, check=False)
        self.assertEqual(done.returncode, 0)

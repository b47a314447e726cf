"""Two services in one topology: Kafka -> relay -> RabbitMQ -> billing -> PostgreSQL. verdicts.sh runs this.

No option describes several services yet, so tests/seam/services has a program that does.
"""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

from test_verdicts import HERE, InAFolder

PROGRAM = Path(os.environ["REDELIVER"]).parent / "two_services"


class Services(InAFolder):
    def summary(self, code, relay, table, *faults):
        commands = [
            shlex.join([sys.executable, str(HERE / script), habit])
            for script, habit in (("relay_worker.py", relay), ("billing_worker.py", table))
        ]
        done = subprocess.run(
            [PROGRAM, os.environ["PG"], f"select order_id from {table}", *commands, *faults],
            cwd=self.folder,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.findings = re.findall(r"^[A-Z]{4,}", done.stdout, re.MULTILINE)
        return " ".join(done.stdout.split())

    def test_a_loss_in_the_relay(self):
        summary = self.summary(1, "commits_first", "paid_once", "killed-before")
        self.assertEqual(self.findings, ["LOST"], summary)
        self.assertIn(
            "killed before basic.publish charges in relay; in relay, it is never processed", summary
        )

    def test_a_duplicate_in_billing(self):
        summary = self.summary(1, "right", "paid", "killed-before")
        self.assertEqual(self.findings, ["TWICE"], summary)
        self.assertIn(
            "killed before basic.ack charges in billing; in billing, it is processed again", summary
        )

    def test_the_repaired_pair_passes(self):
        summary = self.summary(0, "right", "paid_once")
        for tested in ("OffsetCommit orders in relay", "paid_once in billing", "expelled", "cancelled"):
            self.assertIn(tested, summary.partition("not tested")[0])

"""Large values need little more memory than a trial holds. verdicts.sh runs this."""

import os
import subprocess

from test_verdicts import InAFolder, stream_worker


class InTwoGigabytes(InAFolder):
    def run_limited(self, *arguments):
        command = ("prlimit", f"--as={2_000_000 * 1024}", os.environ["REDELIVER"], "test", "--jobs", "1")
        return subprocess.run(
            [*command, *arguments], cwd=self.folder, capture_output=True, text=True, check=False
        )

    def test_five_mebibytes_for_each_message_pass(self):
        done = self.run_limited(*stream_worker("stores_a_document", "5"))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_limit_of_a_trial_comes_before_the_memory_is_used(self):
        done = self.run_limited("--messages", "12", *stream_worker("stores_a_document", "50"))
        self.assertEqual(done.returncode, 64, done.stdout + done.stderr)
        self.assertIn("more than 81 MiB in one trial", done.stderr)

"""No output of a test has a secret, and cases and accept files work without them. verdicts.sh runs this."""

import base64
import gzip
import json
import os
import re
import shlex
import subprocess
import sys
from xml.etree import ElementTree

from test_applications import WithApplication, service
from test_verdicts import HERE, KILLED_BEFORE, ONE

# Each made-up secret has the word zq...7x9k, so it is found however the text around it is escaped.
SHELL = {
    "QUERY_KEY": "zqquery7x9k/+ &zqqueryend7x9k",
    "CLIENT_SECRET": 'zqbody7x9k"<\\é*zqbodyend7x9k',
    "BEARER": "zqheader7x9k",
    "HOOK": "zqpath7x9k",
    "SHOP_URL": "postgres://shop:zqprinted7x9k@db.test/shop",
}
ENV_FILE = "DB_PASSWORD=zqpassword7x9k\nTOKEN=zqtoken7x9k-and-a-long-tail\n"
WORKER = (
    *("--env-file", ".env", "--effects-in", "POST /hooks/{secret-HOOK}", *ONE, *KILLED_BEFORE, "--"),
    *("env", "API_KEY=zqcommand7x9k", "MAIL_URL=smtp://shop:zqcommandurl7x9k@mail.test"),
    *(sys.executable, HERE / "secret_programs.py", "worker"),
    *("--token", "zqoption7x9k", "redis://:zqargument7x9k@cache.test"),
)
REQUEST = 'curl -sf -X POST -H "Authorization: Bearer zqrequest7x9k" localhost:5000/{key}'
APPLICATION = (*service("api", "secret_programs.py", "api"), "--request", REQUEST)
APPLICATION += ("--env-file", ".env", "--jobs", "1", *KILLED_BEFORE)


def decodings(data):
    yield data
    for word in re.findall(rb"[A-Za-z0-9+/_-]{12,}", data):
        for start in range(4):
            digits = word[start:]
            yield base64.b64decode(digits[: len(digits) // 4 * 4].translate(bytes.maketrans(b"-_", b"+/")))
    for word in re.findall(rb"(?:[0-9a-f]{2}){6,}", data):
        yield bytes.fromhex(word.decode())


def secrets_in(data):
    return {word for text in decodings(data) for word in re.findall(rb"zq[a-z]+7x", text)}


class WithSecrets(WithApplication):
    def setUp(self):
        super().setUp()
        (self.folder / ".env").write_text(ENV_FILE)
        (self.folder / "known.txt").write_text("zqrequest7x9k")

    def gives(self, code, texts, *arguments, **environment):
        output = super().gives(code, texts, *arguments, **(SHELL | environment))
        self.assertEqual(secrets_in(output.encode()), set(), output)
        return output

    def redeliver(self, code, *arguments):
        command = [os.environ["REDELIVER"], *arguments]
        done = subprocess.run(command, cwd=self.folder, input=b"", capture_output=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertEqual(secrets_in(done.stdout + done.stderr), set())

    def check_files(self, *expected):
        """No file has a secret, and each can still be parsed."""
        files = [path for path in self.folder.rglob("*") if path.is_file()]
        self.assertLessEqual(set(expected), {path.name for path in files})
        for path in files:
            if path.name in (".env", "known.txt") or path.parent.name == ".env.redeliver":
                continue
            data = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
            self.assertEqual(secrets_in(data + bytes(path)), set(), path)
            if path.suffix == ".json" and path.parent != self.folder:
                json.loads(data)
            if path.suffix == ".xml":
                ElementTree.fromstring(data)

    def replay_words(self, output):
        line = next(line for line in output.splitlines() if "redeliver test --case" in line)
        return shlex.split(line[line.index("--case") :])


class Workers(WithSecrets):
    def test_reports_case_and_accept_file(self):
        output = self.gives(1, ["TWICE", "POST /hooks/{secret-HOOK}"], "--accept", "known.accept", *WORKER)
        self.check_files("report.html", "junit.xml", "summary.md", "annotations.txt", "worker-1.log")
        self.gives(1, ["TWICE", "set the variable API_KEY"], *self.replay_words(output))
        self.gives(0, ["passed"], "--accept", "known.accept", *WORKER, HOOK="zqother7x9k")

    def test_a_fault_at_a_step_with_a_secret_is_accepted_and_replayed_under_another(self):
        options = ("--accept", "known.accept", "--only", "answer-lost", *WORKER)
        output = self.gives(1, ["TWICE"], *options)
        self.assertIn("POST /hooks/{secret-HOOK}", (self.folder / "known.accept").read_text())
        self.gives(1, ["TWICE"], *self.replay_words(output), HOOK="zqother7x9k")
        self.gives(0, ["passed"], *options, HOOK="dummy")

    def test_shards_and_their_merge(self):
        for shard in ("1/2", "2/2"):
            self.begin("--shard", shard, *WORKER, **SHELL).communicate()
        self.redeliver(1, "merge", "out", "--out", "merged")
        self.check_files("shard.json")

    def test_json_and_errors(self):
        output = self.gives(1, [], "--json", *WORKER)
        self.assertIn("API_KEY={secret-API_KEY}", json.loads(output[output.index("{\n") :])["command"])
        self.gives(64, ["found"], "--service", "API_KEY=zqtypo7x9k python3 api.py")
        self.gives(64, ["exited"], "--", "sh", "-c", "echo $BEARER amqp://a:zq''log7x9k@b.test; exit 1")

    def test_the_worker_file(self):
        self.redeliver(0, "init", "worker", "saved.json", *WORKER)
        self.assertNotIn("warning", self.gives(1, ["TWICE"], "saved.json"))
        self.check_files("saved.json")

    def test_a_secret_that_is_a_word_of_the_reports_changes_nothing_else(self):
        words = {"PGPASSWORD": "message", "API_TOKEN": "function", "PIN_SECRET": "100000"}
        self.gives(1, ["TWICE", "an older message"], *WORKER, **words)
        self.assertIn("function", (self.folder / "out/twice-o-1/report.html").read_text())
        self.assertNotIn("{secret-PGPASSWORD}", (self.folder / "out/twice-o-1.json").read_text())


class Applications(WithSecrets):
    def test_reports_evidence_copied_files_and_review(self):
        self.gives(1, ["HALF DONE"], "--accept", "known.accept", *APPLICATION)
        self.redeliver(0, "review", "out", "--out", "reviewed")
        self.check_files("evidence.jsonl.gz", "settings.txt", "known.accept")
        (self.folder / ".env").write_text(ENV_FILE.replace("zq", "zqother"))
        self.gives(0, ["passed"], "--accept", "known.accept", *APPLICATION, HOOK="zqother7x9k")

    def test_a_case_takes_its_secret_from_the_environment_or_the_worker_file(self):
        replay = self.replay_words(self.gives(1, ["HALF DONE"], *APPLICATION))
        self.gives(64, ["set the variable AUTHORIZATION"], *replay)
        self.gives(1, ["HALF DONE"], *replay, AUTHORIZATION="zqrequest7x9k")
        options = {"services": [APPLICATION[1]], "request": REQUEST, "env_file": ".env"}
        (self.folder / "shop.json").write_text(json.dumps({"worker_file": 15, **options}))
        replay = self.replay_words(self.gives(1, ["HALF DONE"], "shop.json", *KILLED_BEFORE))
        self.gives(1, ["HALF DONE"], *replay)

"""A test of unchanged code stays green, and a new bug still fails it. verdicts.sh runs this."""

import json
import os
import subprocess
import sys

from test_applications import only, service
from test_questions import WithReview
from test_verdicts import HERE, ONE

POST = "curl -fsS -X POST localhost:5000"
KEY_ANSWER = "paypal-request-id of POST /captures is an idempotency key"


def web(*arguments):
    return (*service("web", "steady_programs.py", *arguments), "--jobs", "1")


def worker(*arguments):
    return (*ONE, "--", sys.executable, str(HERE / "steady_programs.py"), *arguments)


class WithAcceptFile(WithReview):
    def answer(self, line):
        (self.folder / "redeliver-accept.txt").write_text(f"version 12\n{line}\n")

    def review_with_input(self, code, text):
        command = [os.environ["REDELIVER"], "review"]
        done = subprocess.run(
            command, cwd=self.folder, input=text, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout


class AcceptedFindings(WithAcceptFile):
    FLOW = ("--flow", f"{POST}/letters/{{key}} && {POST}/alerts/{{key}}", *only("failed"))

    def test_a_racing_program_stays_green_until_it_has_a_new_bug(self):
        self.answer("# Our notes.")
        self.gives(1, ["LOST"], *web("newsletter"), *self.FLOW)
        self.assertIn("put 'yes |' before", " ".join(self.review_with_input(1, "out/other\n").split()))
        self.review_with_input(0, "y\n" * 5)
        written = (self.folder / "redeliver-accept.txt").read_text()
        self.assertTrue(written.startswith("version 13\n# Our notes.\n"), written)
        self.assertRegex(written, 'window .* LOST .*"mail"')
        for _ in range(5):
            self.gives(0, ["no new violation"], *web("newsletter"), *self.FLOW)
        self.gives(1, ["missing in Redis letters:"], *web("newsletter", "place"), *self.FLOW)
        self.gives(1, ["operation POST /alerts/"], *web("newsletter", "operation"), *self.FLOW)

    def test_a_window_holds_if_threads_change_the_order_of_its_effects(self):
        log = self.folder / "requests"
        log.touch()
        kills = only("killed-before", "killed-after")
        options = ("--request", f"{POST}/{{key}}", "--allow-path", str(log), *kills)
        self.gives(1, [], *web("two_writes", "fixed", str(log)), *options)
        self.review_with_input(0, "y\n" * 5)
        log.write_text("")
        output = self.gives(0, ["no new violation"], *web("two_writes", "mixed", str(log)), *options)
        self.assertRegex(" ".join(output.split()), r"in order (?:(?!HSET).)* SADD seen.* HSET marks")

    def test_known_damage_under_another_fault_counts_only_if_it_comes_back(self):
        self.answer("finding LOST\n damage missing in POST /receipts\n fault failed POST /receipts in web")
        options = ("--request", f"{POST}/{{key}}", *only("failed", "request-lost"))
        self.gives(0, ["which did not come back"], *web("known_loss", "old"), *options)
        self.gives(1, ["LOST"], *web("known_loss", "always"), *options)

    def test_an_ending_is_offered_only_if_it_is_no_bug(self):
        self.gives(1, [], *web("newsletter"), "--request", f"{POST}/letters/{{key}}", *only("failed"))
        self.assertNotIn("Accept this ending", self.review_with_input(1, "s\n" * 9))
        self.assertIn("Accept this ending", self.review_with_input(1, "n\n" * 9))


class RepeatedCalls(WithAcceptFile):
    KILLS = only("killed-before")

    def test_another_header_is_a_key_after_a_yes(self):
        same = (*self.KILLS, *worker("capture", "PayPal-Request-Id", "same"))
        self.gives(2, [f"yes {KEY_ANSWER}"], *same)
        self.answer(f"yes {KEY_ANSWER}")
        self.gives(0, [], *same)
        self.answer("yes PayPal-Request-Id is an idempotency key")
        self.gives(0, [], *same)
        changing = worker("capture", "PayPal-Request-Id", "random")
        self.gives(1, ["with another idempotency key"], *self.KILLS, *changing)
        self.answer(f"no {KEY_ANSWER}")
        self.gives(1, ["TWICE"], *same)
        self.answer("TWICE  killed before  XACK")
        self.gives(0, [], "--accept", "redeliver-accept.txt", *same)

    def test_a_review_of_an_application_answers_that(self):
        options = ("--request", f"{POST}/{{key}}", *only("request-repeated"))
        self.gives(2, [f"yes {KEY_ANSWER}"], *web("capture", "PayPal-Request-Id", "same", "web"), *options)
        self.review_with_input(0, "y\n")
        self.gives(0, [], *web("capture", "PayPal-Request-Id", "same", "web"), *options)
        self.gives(1, ["TWICE"], *web("capture", "PayPal-Request-Id", "random", "web"), *options)

    def test_a_put_with_a_time_stamp(self):
        self.gives(0, [], *only("killed-before", "paused"), *worker("index"))

    def test_a_retry_that_gets_403(self):
        options = ("--flow", f"{POST}/{{key}}", *only("request-retried", "request-repeated"))
        self.gives(0, ["status 403 in place of 201"], *web("refusing", "after reading"), *options)
        texts = ["before it reads anything that the first attempt wrote", "may refuse a retry"]
        self.gives(2, texts, *web("refusing", "first"), *options)
        self.review_with_input(0, "y\n")
        self.gives(0, [], *web("refusing", "first"), *options)


class Timers(WithAcceptFile):
    def test_a_daily_job_schedules_its_next_run(self):
        options = (
            "--request",
            f"{POST}/{{key}}",
            *only("answer-lost", "request-lost", "outage"),
            "--verbose",
        )
        self.gives(0, ["next-run: Redis bull:nightly:delayed"], *web("daily", "bull"), *options)
        lost = only("request-lost")
        self.gives(0, [], *web("daily", "own"), "--request", f"{POST}/{{key}}", *lost, *only("outage"))

    def test_a_timer_that_cannot_be_skipped_is_undecided(self):
        options = ("--real-time", "--patience", "2", *only("killed-before"), "--first")
        output = self.gives(2, ["cannot skip this worker's timers"], *options, *worker("rare_claims"))
        self.assertNotIn("STUCK", output)

    def test_a_job_is_stuck_only_if_it_is_requeued_beyond_the_horizon(self):
        options = ("--request", "redis-cli -u $REDIS_URL rpush jobs '{key} 0'", *only("failed"))
        self.gives(0, [], *web("requeuing", "600"), *options)
        for_ever = web("requeuing", "1e9")
        self.gives(1, ["STUCK A (stall)", "the job is still taken again and again"], *for_ever, *options)
        self.review_with_input(0, "y\n")
        self.gives(0, [], *for_ever, *options)


NODE_SERVICE = """import {executionAsyncId} from "node:async_hooks";
import http from "node:http";
// Only a hook that follows promises gives them ids.
await Promise.resolve();
if (await Promise.resolve().then(executionAsyncId)) throw new Error("promises are followed at the start");
http.createServer(async (request, response) => {
    await fetch(process.env.REDELIVER_SERVICE_URL + "/charges", {method: "POST", body: request.url});
    response.end();
}).listen(5000, "127.0.0.1");
//# sourceMappingURL=web.mjs.map
"""


class NodeHook(WithAcceptFile):
    def test_it_starts_late_and_follows_source_maps(self):
        (self.folder / "web.mjs").write_text(NODE_SERVICE)
        (self.folder / "web.ts").write_text("// Two lines more.\n\n" + NODE_SERVICE)
        lines = ";".join(["AAEA", *["AACA"] * 9])
        source_map = {"version": 3, "sources": ["web.ts"], "names": [], "mappings": lines}
        (self.folder / "web.mjs.map").write_text(json.dumps(source_map))
        options = ("--service", "web: node web.mjs", "--request", f"{POST}/{{key}}", *only("failed"))
        output = self.gives(1, ["web.ts:9"], *options)
        self.assertNotIn("start again", output)

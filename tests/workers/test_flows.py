"""Each writing request of a flow is tested. verdicts.sh runs this."""

import json

from test_applications import only, service
from test_questions import WithReview

POST = "curl -sf -X POST localhost:5000"
OPEN, PAY, CANCEL = (f"POST /orders/{{id}}{end}" for end in ("", "/paid", "/cancelled"))


def flow(*paths):
    calls = [f'{POST}/orders/{{key}}{path} -H "Authorization: $token"' for path in paths]
    return ("--flow", " && ".join([f"token=$({POST}/login)", *calls]))


def api(*arguments):
    return (*service("api", "flow_service.py", *arguments), "--jobs", "1")


def outcomes(output):
    return {each["name"]: each["outcome"] for each in json.loads(output[output.index("{\n") :])["operations"]}


BOTH = (*flow("", "/paid"), *flow("", "/cancelled"), *only("requests-overlap"), "--json")
WRONG = {OPEN: "passed", PAY: "passed", CANCEL: "failed"}


class Essentials(WithReview):
    def test_operations_of_two_flows_race(self):
        output = self.gives(1, [f"while {PAY} runs"], *api("wrong"), *BOTH)
        self.assertEqual(outcomes(output), WRONG)
        self.assertEqual(outcomes(self.command(1, "review", "--json")), WRONG)
        self.assertIn(f'name="{CANCEL}: different', (self.folder / "out/junit.xml").read_text())
        [case] = self.folder.glob("out/operation-3-*/different*.json")
        self.gives(1, [f"starts ({PAY})"], "--case", str(case))

    def test_two_requests_of_one_customer_race(self):
        tips = (*flow("", "/tips -H Idempotency-Key:tip-{key}"), *only("requests-overlap"))
        self.gives(1, ["while POST /orders/{id}/tips with a new key runs"], *api("wrong"), *tips)
        [case] = self.folder.glob("out/operation-2-*/different*.json")
        self.gives(1, ["with a new key"], "--case", str(case))
        self.gives(0, [], *api(), *tips, "--all-steps")

    def test_copy_that_cannot_get_a_new_key_is_listed(self):
        put = ("--flow", flow("")[1] + f' && {POST}/orders/{{key}}/paid -X PUT -H "Authorization: $token"')
        output = self.gives(0, [], *api(), *put, *only("requests-overlap"), "--json")
        self.assertIn("PUT /orders/{id}/paid with a new key during", output)

    def test_flow_that_waits_is_run_to_its_end(self):
        late = flow("", "/paid")[1].replace(
            f"{POST}/orders/{{key}}/paid", f"sleep 100 && {POST}/orders/{{key}}/paid"
        )
        output = self.gives(0, [], *api(), "--flow", late, *only("killed-before"), "--json")
        self.assertEqual(outcomes(output), {OPEN: "passed", PAY: "passed"})
        for wait, options in ((100, ()), (3, ("--real-time",))):
            failing = f"{flow('')[1]}; sleep {wait}; exit 3"
            self.gives(64, ["failed without any fault: exit code 3"], *api(), *options, "--flow", failing)

    def test_script_that_never_ends_is_refused(self):
        texts = ["it has not ended after 5 minutes"]
        self.gives(64, texts, *api(), "--flow", f"{flow('')[1]}; sleep 400")
        self.gives(64, texts, *api(), "--prepare", "sleep 400", "--request", f"{POST}/login")

    def test_flows_that_cannot_be_tested(self):
        self.gives(64, ["'pay' failed", "POST /x, got HTTP 401"], *api(), "--flow", f"pay: {POST}/x")
        self.gives(64, ["writes nothing"], *api(), "--flow", f"{POST}/ping")
        self.gives(64, ["cannot be combined with --request"], *api(), *flow(""), "--request", "true")


class Flows(WithReview):
    def test_right_api_passes_with_one_start_for_the_baselines_of_each_operation(self):
        idle = ("--service", "idle: sleep 9999999")
        output = self.gives(
            0, ["no flow has caused a step: the service idle"], *api(), *idle, *flow("", "/paid"), "--json"
        )
        self.assertEqual(outcomes(output), {OPEN: "passed", PAY: "passed"})
        starts = json.loads(output[output.index("{\n") :])["service_starts"]
        self.assertEqual(sum(each["count"] for each in starts if each["service"] == "idle"), 1 + 2)

    def test_shards_split_the_operations(self):
        self.gives(1, [], *api("wrong"), *BOTH, "--shard", "1/2")
        self.command(64, "merge", "out")
        output = self.gives(0, [], *api("wrong"), *BOTH, "--shard", "2/2")
        self.assertEqual(outcomes(output), {OPEN: "skipped", PAY: "passed", CANCEL: "skipped"})
        self.assertEqual(outcomes(self.command(1, "merge", "out", "--json")), WRONG)

    def test_lines_of_an_operation_that_is_left_out_are_not_called_unused(self):
        line = f'window  gap  LOST "mail"  after "the start"  before "the end"  of "{PAY}"\n'
        (self.folder / "redeliver-accept.txt").write_text(line)
        options = (*api(), *flow("", "/paid"), *only("killed-before"), "--json")
        self.gives(0, ["matched no violation"], *options)
        self.assertNotIn("matched no violation", self.gives(0, [], *options, "--operation", OPEN))

    def test_refused_resend_is_a_question(self):
        self.gives(2, ["HTTP 401 when it is sent again"], *api("once"), *flow(""), *only("request-retried"))

    def test_request_that_never_succeeds_is_listed(self):
        options = ("--flow", f"{flow('')[1]}; {POST}/typo || true", *only("killed-before"), "--json")
        output = self.gives(0, ["never succeed in a flow: POST /typo"], *api(), *options)
        self.assertEqual(outcomes(output), {OPEN: "passed", "POST /typo": "skipped"})

    def test_limits(self):
        self.gives(64, ["more than 1000 requests"], *api(), "--flow", "curl -s 'localhost:5000/[1-1100]'")
        self.gives(64, ["sends no HTTP/1 request"], *api(), "--flow", "true")
        self.gives(64, [f"expected one of: POST /login, {OPEN}"], *api(), *flow(""), "--operation", "PUT *")


class Shop(WithReview):
    most_seconds = 1200

    def test_repaired_shop_passes_as_a_whole(self):
        self.enter_shop("repaired")
        options = ("--procfile", "Procfile", "--postgres", "empty", "--flow", "sh ../flow.sh {key}", "--json")
        self.assertEqual(list(outcomes(self.gives(0, [], *options)).values()), ["passed"] * 5)

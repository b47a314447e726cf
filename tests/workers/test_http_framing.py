"""The framing of a flow's HTTP changes neither its operations nor its verdict. verdicts.sh runs this."""

import os
import shlex
import sys

from http_framings import REQUEST_FRAMINGS
from test_applications import WithApplication, only, service
from test_flows import outcomes
from test_verdicts import HERE

FIRST_SEED = int(os.environ.get("SEED", "0"))
SEEDS = range(FIRST_SEED, FIRST_SEED + len(REQUEST_FRAMINGS))


class WithFramings(WithApplication):
    def check(self, form, seed):
        client = shlex.join([sys.executable, str(HERE / "http_framings.py"), str(seed)])
        output = self.gives(
            1 if form == "wrong" else 0,
            [],
            *service("api", "http_framings.py", "serve", form),
            *("--flow", f"{client} {{key}} /orders /paid"),
            *("--flow", f"{client} {{key}} /orders /cancelled"),
            *only("requests-overlap", "killed-before"),
            "--json",
        )
        cancelling = "failed" if form == "wrong" else "passed"
        expected = {"POST /orders": "passed", "POST /paid": "passed", "POST /cancelled": cancelling}
        self.assertEqual(outcomes(output), expected, output)


class Essentials(WithFramings):
    def test_race_with_the_key_in_a_chunked_body(self):
        self.check("wrong", REQUEST_FRAMINGS.index("chunks") - 1)


class EveryFraming(WithFramings):
    def test_wrong_api_fails(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.check("wrong", seed)

    def test_right_api_passes(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.check("right", seed)

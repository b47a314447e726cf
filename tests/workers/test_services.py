"""Two brokers in one application: Kafka, relay, RabbitMQ, billing, PostgreSQL. verdicts.sh runs this."""

import os

from test_applications import WithApplication, only, service


def pipeline(relay, table):
    services = (*service("relay", "relay_worker.py", relay), *service("billing", "billing_worker.py", table))
    return (*services, "--replicas", "billing=2", "--broker", "kafka", "--postgres", os.environ["PG"])


class Services(WithApplication):
    def test_a_loss_in_the_relay(self):
        found = self.finds({"LOST"}, *pipeline("commits_first", "paid_once"), *only("killed-before"))
        self.assertIn("relay is killed before basic.publish charges", found["LOST"]["sentence"])

    def test_a_duplicate_in_billing(self):
        found = self.finds({"TWICE"}, *pipeline("right", "paid"), *only("killed-before"))
        self.assertIn("paid has 2 new rows where the baseline has 1", found["TWICE"]["sentence"])

    def test_the_repaired_pair_passes(self):
        summary = self.gives(0, [], *pipeline("right", "paid_once"))
        for tested in ("OffsetCommit orders in relay", "paid_once in billing", "expelled", "cancelled"):
            self.assertIn(tested, summary.partition("not tested")[0])

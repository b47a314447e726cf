"""Public bug reports about clients: the affected version fails, and the fixed one passes that fault."""

from public_clients import go, node, python
from test_kafka import WithKafka
from test_verdicts import ONE


class Reports(WithKafka):
    def is_deaf(self, cause, options, worker):
        self.gives(1, ["DEAF", cause], *ONE, *options, "--", *worker)

    def survives(self, kind, options, worker):
        self.gives(0, ["passed"], *ONE, "--only", kind, *options, "--", *worker)

    def test_aio_pika_563(self):
        self.is_deaf("go silent", (), python("aio_pika_worker.py", "aio-pika==9.2.2"))
        self.survives("silent-connection", (), python("aio_pika_worker.py", "aio-pika==9.2.3"))

    def test_go_rabbitmq_211(self):
        module = "github.com/wagslane/go-rabbitmq@"
        self.is_deaf("again at each request", (), go("go_rabbitmq", module + "v0.15.0"))
        self.survives("break-during-recovery", (), go("go_rabbitmq", module + "v0.16.1"))

    def test_node_rabbitmq_client_33(self):
        worker = node("rabbitmq_client_worker.mjs", "rabbitmq-client@3.3.0")
        self.is_deaf("never answered", ("--with", "call-never-answered"), worker)

    def test_sqs_consumer_770(self):
        def worker(version):
            return (
                *node("sqs_consumer_worker.mjs", "sqs-consumer@" + version),
                "throws",
            )

        self.is_deaf("SQS throttles", ("--broker", "sqs", "--first"), worker("14.2.6"))
        self.survives("blocked", ("--broker", "sqs"), worker("14.2.8"))

"""Public bug reports about clients: the affected version fails, and the fixed one passes that fault."""

from public_clients import go, node, python
from test_kafka import ALONE, WithKafka
from test_verdicts import ONE


class WithReports(WithKafka):
    def is_deaf(self, cause, options, worker):
        self.gives(1, ["DEAF", cause], *ONE, *options, "--", *worker)

    def survives(self, kind, options, worker):
        self.gives(0, ["passed"], *ONE, "--only", kind, *options, "--", *worker)


class Queues(WithReports):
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

    def test_aio_pika_626(self):
        self.is_deaf(
            "the connection breaks",
            ("--first",),
            (*python("aio_pika_worker.py", "aio-pika==9.4.1"), "forgetful"),
        )


class Kafka(WithReports):
    def test_kafka_python_3131(self):
        self.is_deaf("paused", ("--first",), python("kafka_python_worker.py", "kafka-python==3.0.8"))
        self.survives("paused", (), python("kafka_python_worker.py", "kafka-python==3.0.9"))

    def test_kafkajs_1299(self):
        self.is_deaf("KafkaJSNonRetriableError", ("--first",), node("kafkajs_worker.mjs", "kafkajs@1.16.0"))
        self.survives("outage", (), node("kafkajs_worker.mjs", "kafkajs@2.2.4"))

    def test_sarama_3514(self):
        module = "github.com/IBM/sarama@"
        self.is_deaf("is alive", ("--first",), go("sarama", module + "v1.48.0"))
        self.gives(0, ["passed"], *ONE, "--", *go("sarama", module + "v1.48.1"))

    def test_kafka_go_904(self):
        worker = go("kafka_go", "github.com/segmentio/kafka-go@v0.4.31")
        self.gives(
            1, ["LOST", "skips it"], *ONE, *ALONE, "--only", "no-committed-offset", "--", *worker, "last"
        )
        self.survives("no-committed-offset", ALONE, (*worker, "first"))

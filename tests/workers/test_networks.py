"""Production settings work unchanged: host names, TLS and logins. verdicts.sh runs this.

Every name is invented, and exists only in the workers' own network.
"""

import json
import os
import shlex
import socket
import sys
from pathlib import Path

from public_clients import go, java, node, python
from test_applications import WithApplication, only, service
from test_verdicts import HERE, ONE

os.environ["REDELIVER_SCRAM_PASSWORD"] = "for-the-test"
PYTHON = (sys.executable, HERE / "secure_worker.py")
TABLE = "create table paid (order_id text)"
WITH_POSTGRES = ("--postgres", "empty", "--set-up", f"psql --command '{TABLE}'", "--host", "db.test:5432")

# For each server: its options, its plain address, and its address with TLS.
RABBITMQ = (
    ("--broker", "rabbitmq", "--host", "mq.test:5672", "--host", "mq.test:5671"),
    "amqp://shop:secret@mq.test",
    "amqps://shop:secret@mq.test",
)
REDIS = (("--host", "cache.test:6380"), "redis://cache.test:6380", "rediss://cache.test:6380")
HTTP = (
    ("--host", "api.payments.test:80", "--host", "api.payments.test:443"),
    "http://api.payments.test/charges",
    "https://api.payments.test/charges",
)
DATABASE = "postgresql://db.test/app?user=postgres&sslmode="
POSTGRES = (WITH_POSTGRES, DATABASE + "disable", DATABASE + "verify-full")


def kafka(mechanism):
    options = ("--topic", "orders", "--host", "kafka.test:9093")
    return (options, "kafka://kafka.test:9093", f"kafka://{mechanism}:for-the-test@kafka.test:9093")


class WithNetwork(WithApplication):
    def outcomes(self, *arguments):
        output = self.gives(1, ["TWICE"], "--json", *ONE, "--workers", "1", "--restart", *arguments)
        tried = json.loads(output[output.index("{\n") :])["tried"]
        return {(each["fault"]["kind"], each["fault"]["command"]): each["outcome"] for each in tried}

    def check_tls_changes_nothing(self, worker, broker, effect, faults=("killed-before",)):
        options = (*broker[0], *effect[0], *only(*faults), "--", *worker)
        plain = self.outcomes(*options, broker[1], effect[1])
        self.assertEqual(set(plain.values()), {"broken", "as_promised"})
        self.assertEqual(self.outcomes(*options, broker[2], effect[2]), plain)

    def shows_duplicate(self, texts, *arguments):
        # The duplicate shows in the first trial, and the output names only the steps that were tried.
        first = () if texts else ("--first",)
        self.gives(1, ["TWICE", *texts], *ONE, "--workers", "1", *first, *only("killed-before"), *arguments)


class Essentials(WithNetwork):
    def test_rabbitmq_and_http_with_tls(self):
        self.check_tls_changes_nothing(PYTHON, RABBITMQ, HTTP, ("killed-before", "answer-lost"))

    def test_kafka_with_scram(self):
        options, _, url = kafka("SCRAM-SHA-512")
        self.shows_duplicate([], *options, *HTTP[0], "--", *PYTHON, url, HTTP[2])
        wrong = url.replace("for-the-test", "guessed")
        self.gives(64, ["logs in with another password"], *options, "--", *PYTHON, wrong, HTTP[2])

    def test_host_that_is_not_listed(self):
        texts = [
            "a connection to api.payments.test:443 was refused: serve it with --host api.payments.test:443"
        ]
        request = ("--request", "curl -sf https://api.payments.test")
        self.gives(64, texts, "--service", "web: sleep 100d", *request)

    def test_sockets_of_stores_are_hidden_from_a_single_worker(self):
        path = f"/tmp/redis-of-test-{os.getpid()}.sock"
        with socket.create_server(path, family=socket.AF_UNIX):
            self.addCleanup(Path(path).unlink)
            connect = f"import socket; socket.socket(socket.AF_UNIX).connect('{path}')"
            self.gives(
                64, [f"may not connect to the real socket {path}"], "--", sys.executable, "-c", connect
            )

    def test_services_on_the_same_port(self):
        def on_port_80(name):
            option, line = service(name, "web_service.py", name, "counts")
            return (option, line.replace(": ", ": PORT=80 ADDRESS=0.0.0.0 STOCK_URL=http://stock.test ", 1))

        services = (*on_port_80("front"), *on_port_80("stock"), "--replicas", "stock=2")
        hosts = ("--host", "stock.test:80=stock", "--host", "shop.test:8080=front")
        request = ("--request", "curl -sf -X POST http://shop.test:8080/reserve")
        found = self.finds({"DIFFERENT"}, *services, *hosts, *request, "--first", *only("answer-lost"))
        self.assertEqual(
            found["DIFFERENT"]["rows"], ["different in Redis stock: key=stock value=-2 (should be -1)"]
        )

    def test_the_clock_of_postgres_is_skipped(self):
        """The relay takes only rows that are ten minutes old."""
        tables = f"{TABLE}; create table outbox (order_id text, at timestamptz default now())"
        move = """with old as (delete from outbox where at < now() - interval '10 minutes' returning order_id)
            insert into paid select * from old"""
        relay = f"""import psycopg, time
database = psycopg.connect(autocommit=True)
while database.execute({move!r}): time.sleep(60)"""
        options = ("--postgres", "empty", "--set-up", f"psql --command '{tables}'", *only("killed-after"))
        request = ("--request", "psql --command \"insert into outbox values ('o')\"")
        relay = ("--service", "relay: " + shlex.join([sys.executable, "-c", relay]))
        self.gives(0, ["adds 1 row to paid", "passed"], *options, *request, *relay)

    def test_bad_options(self):
        def refuses(text, *options):
            self.gives(64, [text], *options, "--", "sleep", "100d")

        refuses("--host: found 'kafka.test', expected NAME:PORT", "--host", "kafka.test")
        refuses("whose port does not tell the server: add = and one of redis, kafka", "--host", "a.test:7")
        refuses("nearest is 'kafka'", "--host", "a.test:7=kafak")
        refuses("but the test has no PostgreSQL: add --postgres", "--host", "db.test:5432")
        refuses("cannot be combined with --no-isolation", "--host", "a.test:80", "--no-isolation")
        refuses("--ca-file: found 'ca.pem', expected a file that exists", "--ca-file", "ca.pem")
        (self.folder / "answers.json").write_text('{"answers": [\n{"status": 99}]}')
        refuses("answers.json:2", "--answers", "answers.json")


class Protocols(WithNetwork):
    def test_redis(self):
        self.check_tls_changes_nothing(PYTHON, REDIS, HTTP, ("killed-before", "answer-lost", "outage"))

    def test_kafka_and_postgres(self):
        self.check_tls_changes_nothing(PYTHON, kafka("SCRAM-SHA-256"), POSTGRES)

    def test_sqs(self):
        options = ("--broker", "sqs", "--host", "sqs.cloud.test:443=sqs", *HTTP[0])
        self.shows_duplicate([], *options, "--", *PYTHON, "sqs://sqs.cloud.test", HTTP[2])

    def test_mysql(self):
        options = (
            "--mysql",
            "empty",
            "--set-up",
            f"mariadb app --execute '{TABLE}'",
            "--host",
            "db.test:3306",
        )
        self.shows_duplicate([], *RABBITMQ[0], *options, "--", *PYTHON, RABBITMQ[1], "mysql://db.test")

    def test_mail(self):
        for url in ("smtp://mail.test:587", "smtps://mail.test:465"):
            options = ("--smtp", "--host", url.partition("//")[2], *RABBITMQ[0])
            self.shows_duplicate(["send mail"], *options, "--", *PYTHON, RABBITMQ[1], url)

    def test_ca_file_of_the_settings(self):
        (self.folder / "ca.pem").write_text("production")
        options = ("--service", "web: sleep 100d", "--host", "a.test:443", *only("killed-before"))
        request = ("--request", "curl -sf --cacert ca.pem -d '' https://a.test")
        self.gives(2, ["1 call"], *options, *request, "--ca-file", "ca.pem")
        self.assertEqual((self.folder / "ca.pem").read_text(), "production")


class Runtimes(WithNetwork):
    def test_stripe(self):
        intent = {"id": "pi_1", "object": "payment_intent", "status": "requires_capture"}
        answers = [
            {"host": "api.payments.test", "method": "POST", "path": "/v1/payment_intents*", "body": intent}
        ]
        (self.folder / "answers.json").write_text(json.dumps({"answers": answers}))
        worker = (
            python("", "stripe==17.2.0 pika==1.5.2")[0],
            PYTHON[1],
            RABBITMQ[1],
            "stripe://api.payments.test",
        )
        texts = ["POST api.payments.test/v1/payment_intents"]
        self.shows_duplicate(texts, *RABBITMQ[0], "--answers", "answers.json", "--", *worker)

    def test_node(self):
        worker = node("secure_worker.mjs", "amqplib@0.10.9 ioredis@5.11.1 kafkajs@2.2.4 pg@8.16.3")
        self.check_tls_changes_nothing(worker, REDIS, HTTP)
        self.check_tls_changes_nothing(worker, kafka("SCRAM-SHA-256"), HTTP)
        self.check_tls_changes_nothing(worker, RABBITMQ, POSTGRES)

    def test_go(self):
        modules = "github.com/segmentio/kafka-go@v0.4.49 github.com/rabbitmq/amqp091-go@v1.10.0"
        worker = go("secure_go", modules + " github.com/lib/pq@v1.10.9")
        self.check_tls_changes_nothing(worker, kafka("SCRAM-SHA-512"), HTTP)
        self.check_tls_changes_nothing(worker, RABBITMQ, POSTGRES)

    def test_java(self):
        worker = java("secure_java")
        self.check_tls_changes_nothing(worker, kafka("SCRAM-SHA-512"), HTTP)
        # The driver reads neither the JVM's trust store nor PGSSLROOTCERT.
        (self.folder / "root.crt").touch()
        options = (*kafka("")[0], *WITH_POSTGRES, "--ca-file", "root.crt", "--", *worker, kafka("")[1])
        self.shows_duplicate([], *options, POSTGRES[2] + "&sslrootcert=root.crt")

    def test_ruby(self):
        call = "ruby -rnet/http -e 'Net::HTTP.post(URI(ARGV[0]), \"\")' https://a.test/charges"
        self.gives(2, ["1 call"], "--service", "web: sleep 100d", "--host", "a.test:443", "--request", call)


class OtherClients(WithNetwork):
    def test_http2_reply_beyond_the_first_window(self):
        script = HERE / "http2_services.js"
        services = ("--service", f"stock: node {script} stock", "--service", f"api: node {script} api")
        request = ("--request", "curl -sf localhost:5100")
        self.gives(0, ["HTTP/2 call", "POST /charges"], *services, *request, *only("killed-before"))

    def requests_with(self, code, texts, request):
        options = ("--service", "idle: sleep 1000000", *HTTP[0], *only("answer-lost"))
        self.gives(code, texts, *options, "--request", request)

    def test_a_webhook_sender_sees_a_public_address(self):
        address = "ipaddress.ip_address(socket.gethostbyname('api.payments.test'))"
        check = f'python3 -c "import ipaddress, socket; assert {address}.is_global"'
        self.requests_with(2, ["adds 1 call of POST"], f"{check} && curl -sf -d one {HTTP[1]}")

    def test_a_client_that_needs_http2_over_tls_is_explained(self):
        request = "openssl s_client -alpn h2 -connect api.payments.test:443 </dev/null"
        self.requests_with(64, ["needs HTTP/2 over TLS"], request)

    def test_channel_binding_is_explained(self):
        request = ("--request", f"psql '{POSTGRES[2]}&channel_binding=require' -c 'table paid'")
        self.gives(
            64, ["use prefer for the test"], *WITH_POSTGRES, "--service", "idle: sleep 1000000", *request
        )

"""A lost and a doubled write are noticed in each mode of each common client. postgres_clients.sh runs this.

Each mode has its own table, so that one run tests all modes of a client.
"""

import os
import sys
from pathlib import Path

from test_accounting import KILLS
from test_promises import WithRows, psql
from test_verdicts import HERE, ONE

CLIENTS = Path(os.environ["POSTGRES_CLIENTS"])
JDBC_MODES = "statement prepared binary limited keys batch copy"


def python(script):
    return (CLIENTS / "python/venv/bin/python3", CLIENTS / "python" / script)


def java(options):
    classes = f"{CLIENTS}/java:{CLIENTS}/java/jars/*"
    return ("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-classpath", classes, "Client", options)


class Clients(WithRows):
    def check(self, modes, *client):
        tables = [f"by_{mode}" for mode in modes.split()]
        psql("drop table if exists marks; create table marks (id text primary key)")
        for table in tables:
            psql(f"drop table if exists {table}; create table {table} (id text, cents numeric)")
            psql(f"insert into {table} values ('total', 0)")

        def report_on(habit, code):
            options = ("--postgres", os.environ["PG"], "--effects", "select id from marks", *ONE, *KILLS)
            consumer = (sys.executable, HERE / "postgres_clients/consumer.py", habit, modes, *client)
            return self.report(code, *options, "--", *consumer)

        for habit, claim in (("lost", "is best effort"), ("doubled", "may be written twice")):
            with self.subTest(habit):
                self.assertEqual(report_on(habit, 2).claims, {f"{table} {claim}" for table in tables})
        rows = report_on("repaired", 0).rows
        for promise in ("none lost", "none twice"):
            self.assertLessEqual(set(tables), set(rows[promise]["places"]))

    def test_psycopg2(self):
        self.check("execute many batch values copy", *python("with_psycopg2.py"))

    def test_psycopg(self):
        modes = "execute prepared binary client_side many stream pipeline copy"
        self.check(modes, *python("with_psycopg.py"))

    def test_asyncpg(self):
        modes = "simple execute fetch fetchrow fetchval executemany fetchmany cursor copy"
        self.check(modes, *python("with_asyncpg.py"))

    def test_node_postgres(self):
        self.check(
            "simple parameters prepared binary limited cursor copy", "node", CLIENTS / "node/client.mjs"
        )

    def test_pgx(self):
        self.check(
            "cache_statement cache_describe describe exec simple row batch copy", CLIENTS / "go/client"
        )

    def test_jdbc(self):
        self.check(JDBC_MODES, *java("preferQueryMode=extended"))

    def test_jdbc_with_simple_queries_and_rewritten_batches(self):
        self.check(
            "statement prepared keys batch", *java("preferQueryMode=simple&reWriteBatchedInserts=true")
        )

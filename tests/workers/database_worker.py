"""A worker whose effects are rows of a PostgreSQL, by psycopg.

database_worker.py MISTAKE NAME

It reads a group of a stream, as worker.py does, and writes a row for each order.
"""

import os
import sys
import time

import psycopg
from group import Group
from redis_client import Lost, Redis

MISTAKES = """
    none             one row for each order, by a unique key
    commits_itself   and right too: the same without a transaction
    no_unique_key    what is done again is written again
    looks_first      whether the row is there, and writes it then: two may look at once
    commits_last     acknowledges before its COMMIT
    gives_up         acknowledges after three attempts to reach the database, which are 5 s apart
""".split("\n")


class Worker:
    def __init__(self, mistake, name):
        assert any(line.split()[:1] == [mistake] for line in MISTAKES), mistake
        self.mistake = mistake
        self.group = Group(Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"]), name)
        self.database = None

    def write(self, order, acknowledge):
        if self.database is None or self.database.closed:
            self.database = psycopg.connect(
                os.environ["DATABASE_URL"], autocommit=self.mistake == "commits_itself"
            )
        with self.database.cursor() as cursor:
            if self.mistake in ("none", "commits_itself", "gives_up"):
                cursor.execute("insert into paid_once (order_id) values (%s) on conflict do nothing", [order])
            elif self.mistake == "looks_first":
                cursor.execute("select 1 from paid where order_id = %s", [order])
                if cursor.fetchone() is None:
                    cursor.execute("insert into paid (order_id) values (%s)", [order])
            else:
                cursor.execute("insert into paid (order_id) values (%s)", [order])
        if self.mistake == "commits_last":
            acknowledge()
        self.database.commit()
        if self.mistake != "commits_last":
            acknowledge()

    def write_or_give_up(self, order, acknowledge):
        for _ in range(3):
            try:
                return self.write(order, acknowledge)
            except psycopg.OperationalError:
                time.sleep(5)
        return acknowledge()

    def do_all(self, entries):
        for number, fields in entries:
            order = fields[fields.index("order") + 1]
            write = self.write_or_give_up if self.mistake == "gives_up" else self.write
            write(order, lambda done=number: self.group.acknowledge(done))

    def run(self):
        self.group.make()
        while True:
            try:
                while entries := self.group.read("0"):
                    self.do_all(entries)
                while True:
                    self.do_all(self.group.claim(30000))
                    self.do_all(self.group.read(">", "BLOCK", 2000))
            except (Lost, psycopg.OperationalError) as error:
                print(error, flush=True)
                if self.database is not None:
                    self.database.close()


if __name__ == "__main__":
    Worker(*sys.argv[1:3]).run()

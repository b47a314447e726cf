"""Writes for consumer.py."""

import io
import os
import sys

import psycopg2
from psycopg2 import extras

db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True
cursor = db.cursor()
for line in sys.stdin:
    mode, argument = line.strip().split(maxsplit=1)
    add = f"update by_{mode} set cents = cents + %s returning cents"
    match mode:
        case "plain":
            cursor.execute(argument)
        case "execute":
            cursor.execute(add, [5])
        case "many":
            cursor.executemany(add, [[5], [7]])
        case "batch":
            extras.execute_batch(cursor, add, [[5], [7]])
        case "values":
            extras.execute_values(cursor, "insert into by_values values %s", [(argument, 5), (argument, 7)])
        case "copy":
            cursor.copy_from(io.StringIO(f"{argument}\t5\n"), "by_copy")
    print(cursor.rowcount, flush=True)

"""Writes for consumer.py."""

import os
import sys
from decimal import Decimal

import psycopg

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
cursor = db.cursor()
for line in sys.stdin:
    mode, argument = line.strip().split(maxsplit=1)
    add = f"update by_{mode} set cents = cents + %s returning cents"
    match mode:
        case "plain":
            cursor.execute(argument)
        case "execute":
            cursor.execute(add, [5])
        case "prepared":
            cursor.execute(add, [5], prepare=True)
        case "binary":
            cursor.execute(add.replace("%s", "%b"), [Decimal("5.5")], binary=True)
        case "client_side":
            psycopg.ClientCursor(db).execute(add, [5])
        case "many":
            cursor.executemany(add, [[5], [7]])
        case "stream":
            list(cursor.stream(add, [5]))
        case "pipeline":
            with db.pipeline():
                db.execute("insert into by_pipeline values (%s, 0)", [argument])
                cursor.executemany("insert into by_pipeline values (%s, %s)", [[argument, 5], [argument, 7]])
        case "copy":
            with cursor.copy("copy by_copy from stdin") as copy:
                copy.write_row([argument, 5])
    print(cursor.rowcount, flush=True)

"""Runs the lines of a file as statements: sql_client.py CLIENT FILE"""

import os
import sys
from pathlib import Path

CLIENT, FILE = sys.argv[1:]
TOOLS = {
    "psql": "psql -X --set=ON_ERROR_STOP=1",
    "psql-socket": "psql -X --set=ON_ERROR_STOP=1 -h /var/run/postgresql",
    "mysql": "mysql --no-defaults --default-character-set=utf8mb4 -uany -pany --loose-ssl-mode=DISABLED shop",
    "mysql-socket": "mysql --no-defaults --default-character-set=utf8mb4 -hlocalhost -S/tmp/mysql.sock shop",
}
if CLIENT in TOOLS:
    os.execlp("sh", "sh", "-c", f'exec {TOOLS[CLIENT]} <"$0"', FILE)
if CLIENT == "psycopg":
    import psycopg

    cursor = psycopg.connect(autocommit=True).cursor()
else:
    import mysql.connector

    # Unless it is pure, this is MySQL's own C library.
    address = {name: os.environ["MYSQL_" + name.upper()] for name in ("host", "port", "user", "database")}
    database = mysql.connector.connect(
        **address, password="any", autocommit=True, use_pure=CLIENT == "connector-pure"
    )
    cursor = database.cursor(prepared=CLIENT == "connector-prepared")
for line in Path(FILE).read_text().splitlines():
    # MySQL cannot prepare BEGIN.
    cursor.execute(
        "set autocommit = 0" if (CLIENT, line) == ("connector-prepared", "begin;") else line.rstrip(";")
    )

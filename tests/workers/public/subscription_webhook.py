"""Stores the status of each subscription event. With FIXED, it keeps that of the newest event."""

import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg

STORE = """insert into subscriptions as s values (%s, %s, %s)
    on conflict (id) do update set status = excluded.status, created = excluded.created"""
ONLY_NEWER = " where s.created < excluded.created" if "FIXED" in os.environ else ""


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        with psycopg.connect(os.environ["DATABASE_URL"]) as db:
            if db.execute("insert into events values (%s) on conflict do nothing", [self.path]).rowcount:
                db.execute(STORE + ONLY_NEWER, self.path.split("/")[1:])
        self.send_response(204)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Webhook).serve_forever()

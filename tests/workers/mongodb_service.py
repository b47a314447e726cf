"""Books an order in MongoDB for each request: mongodb_service.py URL apart|transaction|increment|watch"""

import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

import pymongo

URL, FORM = sys.argv[1:]
client = pymongo.MongoClient(URL)


def book(session=None):
    client.shop.orders.insert_one({"cents": 5}, session=session)
    client.shop.outbox.insert_one({"event": "ordered"}, session=session)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if FORM == "apart":
            book()
        elif FORM == "transaction":
            with client.start_session() as session:
                session.with_transaction(book)
        elif FORM == "increment":
            # The driver sends this again after a lost reply, and a replica set applies it once.
            client.shop.totals.update_one({"_id": 1}, {"$inc": {"cents": 5}}, upsert=True)
        else:
            with client.shop.watch() as changes:
                client.shop.orders.insert_one({"cents": 5})
                changes.next()
        self.send_response(204)
        self.end_headers()


server = HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler)
while True:
    server.handle_request()

"""A web process that queues one DBOS workflow for each order, and runs it."""

import os
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from dbos import DBOS, Queue, SetWorkflowID

DBOS(config={"name": "shop", "system_database_url": os.environ["DATABASE_URL"], "run_admin_server": False})
queue = Queue("orders")


@DBOS.step(retries_allowed=True, max_attempts=10)
def ship(key):
    url = os.environ["REDELIVER_SERVICE_URL"] + "/shipments"
    urllib.request.urlopen(
        urllib.request.Request(url, key.encode(), {"Idempotency-Key": key}), timeout=30
    ).close()


@DBOS.workflow()
def order(key):
    ship(key)


class Orders(BaseHTTPRequestHandler):
    def do_POST(self):
        key = self.path.split("/")[-1]
        with SetWorkflowID(key):
            queue.enqueue(order, key)
        self.send_response(204)
        self.end_headers()


DBOS.launch()
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()

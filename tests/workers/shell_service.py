"""A service that runs its argument in a shell for each request, and fails if that does."""

import os
import subprocess
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        code = subprocess.call(["sh", "-ec", sys.argv[1], "sh", self.path[1:]])
        self.send_response(500 if code else 204)
        self.end_headers()


server = HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler)
while True:
    server.handle_request()

"""Wrong programs that put secrets wherever they can: secret_programs.py worker|api [ARGUMENT...]"""

import base64
import http.server
import json
import os
import sys
import time
import urllib.parse
import urllib.request
import uuid
from pathlib import Path

from group import Group
from redis_client import Lost, Redis

# Only the name of its header shows that this is a secret.
FROM_SETTINGS = "zq" + "partner7x9k"

env = os.environ
address = urllib.parse.urlparse(env["REDIS_URL"])
redis = Redis(address.hostname, address.port)


def post(path, body):
    headers = {"Authorization": "Bearer " + env["BEARER"], "X-Api-Key": FROM_SETTINGS}
    request = urllib.request.Request(env["REDELIVER_SERVICE_URL"] + path, json.dumps(body).encode(), headers)
    urllib.request.urlopen(request).read()
    print("called with", FROM_SETTINGS, flush=True)


def work(key):
    """Repeats its call after a kill, and leaves a row without a call before it."""
    Path("settings.txt").write_text(f"{env['TOKEN']} {env['TOKEN'].encode().hex()}")
    login = base64.b64encode(b"ann:" + env["DB_PASSWORD"].encode()).decode()
    redis("HSET", "account:" + key, "password", env["DB_PASSWORD"], "token", env["TOKEN"], "login", login)
    # The page cuts this value inside the secret.
    redis("SET", "note:" + key, "." * 388 + env["TOKEN"])
    query = urllib.parse.urlencode({"api_key": env["QUERY_KEY"]})
    post(f"/hooks/{env['HOOK']}?{query}", {"order": key, "client_secret": env["CLIENT_SECRET"]})


class Api(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        is_known = self.headers["Authorization"] == "Bearer " + Path("known.txt").read_text()
        if is_known:
            work(self.path[1:])
        self.send_response(201 if is_known else 401)
        self.end_headers()


def consume():
    group = Group(redis, uuid.uuid4().hex)
    group.make()
    while True:
        try:
            for number, fields in group.claim(30000) or group.read(">", "BLOCK", 2000):
                work(fields[1])
                group.acknowledge(number)
        except Lost:
            time.sleep(1)


print("connecting to", env["SHOP_URL"], "with", env.get("API_KEY"), *sys.argv[2:], flush=True)
print("from the settings: amqp://shop:" + "zq" + "settings7x9k@broker.test", flush=True)
if sys.argv[1] == "api":
    http.server.HTTPServer(("localhost", 5000), Api).serve_forever()
consume()

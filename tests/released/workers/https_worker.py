"""A worker with fixed host names that charges over HTTPS: https_worker.py right | no_key

It needs --host redis.test:6379, and exits unless it gets the responses in answers/version-1.json.
"""

import http.client
import json
import ssl
import sys

from group import Group
from redis_client import Redis

context = ssl.create_default_context()


def call(method, path, body=None, headers=()):
    connection = http.client.HTTPSConnection("api.payments.test", context=context)
    connection.request(method, path, body, dict(headers))
    response = connection.getresponse()
    return response.status, response.read()


group = Group(Redis("redis.test", 6379), "worker")
group.make()
entries = group.read("0")
while True:
    for entry_id, (_, order) in entries:
        assert call("GET", "/v1/customers/ada") == (410, b"gone")
        headers = {"Idempotency-Key": order} if sys.argv[1] == "right" else {}
        status, body = call("POST", "/v1/charges", json.dumps({"order": order}), headers)
        assert (status, json.loads(body)) == (201, {"state": "captured"})
        group.acknowledge(entry_id)
    entries = group.read(">", "BLOCK", 0)

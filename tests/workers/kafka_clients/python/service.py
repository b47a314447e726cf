"""The call of the HTTP stub that the Python consumers in this folder share."""

import os
import time
import urllib.request


def charge(value, idempotency_key=None):
    headers = {"Idempotency-Key": idempotency_key} if idempotency_key else {}
    request = urllib.request.Request(os.environ["REDELIVER_SERVICE_URL"] + "/charges", value, headers)
    while True:
        try:
            urllib.request.urlopen(request).close()
        except OSError:
            time.sleep(0.5)
        else:
            return

"""The call of the HTTP stub that the Python workers in this folder share."""

import os
import time
import urllib.request


def charge(order):
    url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
    request = urllib.request.Request(url, order.encode(), {"Idempotency-Key": order})
    while True:
        try:
            urllib.request.urlopen(request).close()
        except OSError:
            time.sleep(0.5)
        else:
            return

"""A Celery worker on SQS with a long visibility timeout. `python3 celery_worker.py o-1` enqueues an order."""

import os
import sys

from celery import Celery
from service import charge

app = Celery("celery_worker", broker=os.environ["AWS_ENDPOINT_URL"].replace("http://", "sqs://a:b@"))
app.conf.task_default_queue = "orders"
app.conf.task_acks_late = True
app.conf.broker_transport_options = {"is_secure": False, "visibility_timeout": 1800}
pay = app.task(charge, name="pay")

if __name__ == "__main__":
    for order in sys.argv[1:]:
        pay.delay(order)

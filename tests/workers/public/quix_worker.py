"""A Quix Streams application with default settings."""

import os

from quixstreams import Application
from service import charge

app = Application(broker_address=os.environ["KAFKA_BOOTSTRAP_SERVERS"], consumer_group="payment")
app.dataframe(app.topic("orders")).update(lambda value: charge(value["order"]))
app.run()

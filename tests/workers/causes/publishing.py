"""Bugs on the way from the database to the broker."""

import json

from common import (
    PERSISTENT,
    REPAIRED,
    Application,
    add_invoice,
    add_order,
    connect,
    declare_queue,
    open_channel,
    poll,
    publish,
    run,
)


def unsent(db):
    return db.execute("select id, key from outbox where not sent order by id").fetchall()


def mark_sent(db, number):
    db.execute("update outbox set sent = true where id = %s", [number])


class Outbox(Application):
    """A correct outbox and its relay."""

    def request(self, key):
        with connect() as db, db.transaction():
            if add_order(db, key):
                db.execute("insert into outbox (key) values (%s)", [key])

    def relay(self):
        poll(self.forward)

    def forward(self, db):
        for number, key in unsent(db):
            publish({"key": key})
            mark_sent(db, number)


class NoOutbox(Outbox):
    def request(self, key):
        if REPAIRED:
            super().request(key)
        else:
            with connect() as db, db.transaction():
                add_order(db, key)
            publish({"key": key})


class PublishBeforeCommit(Outbox):
    """The worker writes an invoice for an order that is rolled back."""

    def request(self, key):
        if REPAIRED:
            super().request(key)
        else:
            with connect() as db, db.transaction():
                add_order(db, key)
                publish({"key": key})


class MarkedBeforePublish(Outbox):
    def forward(self, db):
        if REPAIRED:
            super().forward(db)
        else:
            for number, key in unsent(db):
                mark_sent(db, number)
                publish({"key": key})


class SkippedRow(Outbox):
    highest = 0

    def relay(self):
        # The bug needs a poll between the commits of two overlapping requests.
        poll(self.forward, seconds=1)

    def forward(self, db):
        if REPAIRED:
            for number, key in unsent(db):
                add_invoice(db, key)
                mark_sent(db, number)
        else:
            rows = db.execute("select id, key from outbox where id > %s order by id", [self.highest])
            for number, key in rows:
                add_invoice(db, key)
                self.highest = number


class UnconfirmedPublish(Outbox):
    """The relay keeps its channel open while it marks a row, so only a confirmation can reveal a loss."""

    def forward(self, db):
        for number, key in unsent(db):
            with open_channel() as channel:
                queue = declare_queue(channel)
                if REPAIRED:
                    channel.confirm_delivery()
                channel.basic_publish("", queue, json.dumps({"key": key}), PERSISTENT)
                mark_sent(db, number)


run(globals())

"""Bugs in the transactions of a request."""

from common import REPAIRED, Application, add_invoice, add_order, connect, mark_seen, pay, pay_once, run


class TwoTransactions(Application):
    def request(self, key):
        with connect() as db:
            if REPAIRED:
                with db.transaction():
                    add_order(db, key)
                    add_invoice(db, key)
            else:
                with db.transaction():
                    add_order(db, key)
                with db.transaction():
                    add_invoice(db, key)


class KeyAfterWork(Application):
    def request(self, key):
        with connect() as db:
            if REPAIRED:
                pay_once(db, key)
            elif not db.execute("select key from seen where key = %s", [key]).rowcount:
                pay(db, key)
                mark_seen(db, key)


class CheckThenAct(Application):
    extra_schema = "alter table payments add unique (key)" if REPAIRED else ""

    def request(self, key):
        with connect() as db:
            if REPAIRED:
                db.execute("insert into payments (key) values (%s) on conflict (key) do nothing", [key])
            elif not db.execute("select id from payments where key = %s", [key]).rowcount:
                pay(db, key)


class LostUpdate(Application):
    extra_schema = """
    create table accounts (id int primary key, cents int);
    insert into accounts values (1, 100);
    """

    def request(self):
        lock = " for update" if REPAIRED else ""
        with connect() as db, db.transaction():
            [(cents,)] = db.execute("select cents from accounts where id = 1" + lock)
            db.execute("update accounts set cents = %s where id = 1", [cents - 10])


run(globals())

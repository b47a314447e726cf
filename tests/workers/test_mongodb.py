"""The private MongoDB behaves as a replica set with logins. verdicts.sh runs this with --mongodb."""

import pymongo
from test_applications import WithApplication, free_port, only, service

URL = "mongodb://app:secret@localhost:27017/shop"
REQUEST = ("--request", "curl -sf localhost:5000", "--jobs", "1")


def api(form, url=URL, store="empty"):
    return ("--mongodb", store, *service("api", "mongodb_service.py", url, form), *REQUEST)


class Mongodb(WithApplication):
    def test_a_transaction_repairs_two_writes(self):
        self.gives(1, ["HALF DONE"], *api("apart"), *only("killed-before"))
        self.gives(0, ["commitTransaction"], *api("transaction"), *only("killed-before", "answer-lost"))

    def test_a_retried_write_is_applied_once(self):
        self.gives(0, ["1 row to shop.totals"], *api("increment"), *only("answer-lost"))

    def test_change_stream(self):
        self.gives(0, ["1 row to shop.orders"], *api("watch"), *only("killed-before"))

    def test_original_that_needs_a_login(self):
        port = free_port()
        address = ("--port", str(port), "--nounixsocket")
        self.serve(port, "mongod", "--auth", "--dbpath", self.folder / "done", *address)
        with pymongo.MongoClient("127.0.0.1", port) as client:
            client.admin.command("createUser", "app", pwd="p@ss", roles=["root"])
        url = f"mongodb://app:p%40ss@localhost:{port}/shop?authSource=admin"
        with pymongo.MongoClient(url) as client:
            client.shop.totals.insert_one({"_id": 1, "cents": 100})
            self.gives(0, ["updates 1 row"], *api("increment", url, url), *only("answer-lost"))
            self.assertEqual(client.shop.totals.find_one()["cents"], 100)

    def test_srv_address_is_explained(self):
        self.gives(64, ["in place of mongodb+srv://"], *api("apart", "mongodb+srv://db.shop.test/shop"))

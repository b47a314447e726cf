"""The same flow as flow.sh: python3 flow.py KEY"""

import sys

import requests  # type: ignore[import-untyped,import-not-found,unused-ignore]

SHOP = "http://localhost:5000"
key = sys.argv[1]
session = requests.Session()
session.hooks["response"].append(lambda reply, **_: reply.raise_for_status())

customer = session.post(f"{SHOP}/customers", f"{key}@shop.test").json()
session.put(f"{SHOP}/customers/{customer}/address", "1 Main Street")
for action in ("ship", "cancel"):
    headers = {"Idempotency-Key": f"{key}-{action}"}
    session.post(f"{SHOP}/orders", json={"customer": customer, "cents": 999}, headers=headers)
    order = session.get(f"{SHOP}/customers/{customer}/last-order").json()
    session.post(f"{SHOP}/orders/{order}/{action}")

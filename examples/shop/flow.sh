#!/bin/sh
# A new customer places two orders. One is shipped, and the other is cancelled: sh flow.sh KEY
set -e
shop=localhost:5000
customer=$(curl -sf -d "$1@shop.test" $shop/customers)
curl -sf -X PUT -d '1 Main Street' "$shop/customers/$customer/address"
for action in ship cancel; do
    curl -sf -H "Idempotency-Key: $1-$action" -d "{\"customer\": $customer, \"cents\": 999}" $shop/orders
    order=$(curl -sf "$shop/customers/$customer/last-order")
    curl -sf -X POST "$shop/orders/$order/$action"
done

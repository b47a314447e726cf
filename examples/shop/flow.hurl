# The same flow as flow.sh: hurl --variable run=KEY flow.hurl
POST http://localhost:5000/customers
`{{run}}@shop.test`
HTTP 200
[Captures]
customer: body

PUT http://localhost:5000/customers/{{customer}}/address
`1 Main Street`
HTTP 200

POST http://localhost:5000/orders
Idempotency-Key: {{run}}-ship
{"customer": {{customer}}, "cents": 999}
HTTP 201

GET http://localhost:5000/customers/{{customer}}/last-order
HTTP 200
[Captures]
order: body

POST http://localhost:5000/orders/{{order}}/ship
HTTP 200

POST http://localhost:5000/orders
Idempotency-Key: {{run}}-cancel
{"customer": {{customer}}, "cents": 999}
HTTP 201

GET http://localhost:5000/customers/{{customer}}/last-order
HTTP 200
[Captures]
order: body

POST http://localhost:5000/orders/{{order}}/cancel
HTTP 200

# The input of the tutorial. To run it in containers, the image would also need ../requirements.txt.
x-shop: &shop
  image: python:3.15
  working_dir: /shop
  volumes: [".:/shop"]
  environment:
    DATABASE_URL: postgresql://shop:shop@db:5432/shop
    AMQP_URL: amqp://guest:guest@broker:5672
    SMTP_HOST: mail
    SMTP_PORT: 1025
    PORT: 5000

services:
  api: {<<: *shop, command: python3 shop.py api, ports: ["5000:5000"]}
  relay: {<<: *shop, command: python3 shop.py relay}
  billing: {<<: *shop, command: python3 shop.py billing}
  mailer: {<<: *shop, command: python3 shop.py mailer}
  db:
    image: postgres:15
    environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: shop}
    volumes: ["../schema.sql:/docker-entrypoint-initdb.d/schema.sql"]
  broker: {image: "rabbitmq:4"}
  mail: {image: axllent/mailpit}

services:
  api:
    image: python:3.11
    command: python3 tickets.py api
    environment:
      REDIS_HOST: redis
  redis:
    image: redis:7

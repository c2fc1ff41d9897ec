# Adds the listener for Google Pub/Sub clients to compose.yaml, with the client port's TLS and logins:
#
#   docker compose -f deploy/docker/compose.yaml -f deploy/docker/compose.pubsub.yaml up --build --wait
#
# Clients on this machine connect to https://localhost:8085. Any broker serves any request.

services:
  broker-1:
    environment:
      CLUSTERLOG__PubSub__Listen: 0.0.0.0:9408
    ports: ["127.0.0.1:8085:9408"]

  broker-2:
    environment:
      CLUSTERLOG__PubSub__Listen: 0.0.0.0:9418
    ports: ["127.0.0.1:9418:9418"]

  broker-3:
    environment:
      CLUSTERLOG__PubSub__Listen: 0.0.0.0:9428
    ports: ["127.0.0.1:9428:9428"]
